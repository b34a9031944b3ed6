// Runs examples/shop from the tarballs under load, without faults and with V8's default limits: npm run test:stress -- soak [--minutes N]
// It prints the resources of the instances at ten moments. The instance with the streams comes first in each cell.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createTally, eventually } from "@tutti/testkit";
import { Customers } from "./customers.ts";
import { installShop, type Instance, startShop, streamingInstance, writeLogs } from "./shop-processes.ts";

type Sample = Readonly<Record<"heap" | "external" | "resident" | "handles" | "queued" | "cpuMs", number>>;

async function sampleOf(instance: Instance): Promise<Sample> {
  const { megabytes: resident, handleCount: handles } = instance.usage();
  const from = instance.log.length;
  instance.signal("SIGUSR2");
  const line = await eventually(
    () => instance.log.slice(from).find((one) => one.startsWith("usage ")) ?? assert.fail("no usage in the log"),
  );
  const [, heap = NaN, external = NaN, cpuMicros = NaN, queued = NaN] = line.split(" ").map(Number);
  return { heap: heap / 2 ** 20, external: external / 2 ** 20, resident, handles, queued, cpuMs: cpuMicros / 1000 };
}

const minutes = Number(parseArgs({ options: { minutes: { type: "string", default: "100" } } }).values.minutes);
const project = installShop();
const shop = await startShop(project, {
  directories: [1, 2, 3].map((id) => path.join(project.folder, `data-${id}`)),
  env: { SHOP_RETENTION: "1 minute", NODE_OPTIONS: `--import=${import.meta.resolve("./report-usage.ts")}` },
});
const instances = [...new Set([await streamingInstance(shop), ...shop.instances])];
for (const instance of instances) await instance.untilHealthy();
const customers = new Customers(shop, 1);

console.log(
  "| minute | orders | heap, MiB | buffers, MiB | resident, MiB | handles | eviction queues | files | CPU ms for each order |",
);
const moments: (readonly Sample[])[] = [];
for (let before = { cpuMs: 0, count: 0 }; moments.length < 10;) {
  await sleep(minutes * 6000);
  const samples = await Promise.all(instances.map(sampleOf));
  moments.push(samples);
  const now = { cpuMs: samples.reduce((sum, { cpuMs }) => sum + cpuMs, 0), count: customers.orders.length };
  const cells = [
    (minutes * moments.length) / 10,
    now.count,
    ...(["heap", "external", "resident", "handles", "queued"] as const).map((name) =>
      samples.map((one) => Number(one[name].toFixed(1))).join(", "),
    ),
    // The streams remove directories meanwhile.
    await eventually(() => readdirSync(shop.lake, { recursive: true }).length),
    ((now.cpuMs - before.cpuMs) / (now.count - before.count)).toFixed(1),
  ];
  console.log(`| ${cells.join(" | ")} |`);
  before = now;
}

const tally = createTally();
await tally.check("heaps and handles level off", () => {
  for (const name of ["heap", "handles"] as const)
    for (const index of instances.keys()) {
      const values = moments.map((samples) => samples[index]?.[name] ?? NaN);
      // The log in memory grows until its next snapshot, so compare the lowest values.
      const early = Math.min(...values.slice(2, 6));
      const late = Math.min(...values.slice(6));
      assert.ok(late <= 1.1 * early + 5, `${name} has grown from ${early} to ${late}`);
    }
});
await tally.check("the first instance still runs the streams", async () =>
  assert.ok((await streamingInstance(shop)) === instances[0]),
);
await tally.check("each acknowledged order is in the table and the report once", () => customers.settle());
await tally.check("no instance ends by itself", () => assert.ok(instances.every((one) => one.crashCount === 0)));
await Promise.all(instances.map((one) => one.stop("SIGTERM")));
writeLogs(shop);
process.exit(tally.finish());
