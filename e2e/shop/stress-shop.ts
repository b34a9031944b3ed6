// Runs examples/shop from the tarballs under load and faults: npm run test:stress -- shop [--minutes N] [--seed S] [--only kill,pause]
// Each fault happens at least once. The last third has none, so that the processes grow old enough to show leaks.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createPrng } from "@tutti/stdx";
import { chooseNames, createTally, eventually, mountSmallDisk, runWithOwnMounts, type SmallDisk } from "@tutti/testkit";
import { Customers } from "./customers.ts";
import { faults, type Scene } from "./faults.ts";
import { installShop, startShop, streamingInstance, writeLogs, type Instance, type Shop } from "./shop-processes.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "5" },
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    disks: { type: "string" },
  },
});
const thirdMs = Number(values.minutes) * 20_000;
const seed = Number(values.seed);
const tally = createTally();

/** Waits until all instances are healthy and in sync. Returns the one that runs the streams. */
async function untilWhole(shop: Shop): Promise<Instance> {
  for (const instance of shop.instances) {
    await instance.untilHealthy();
    await eventually(async () => assert.match(await instance.read("/metrics"), /^tutti_topics_members_in_sync 3$/m));
  }
  await eventually(async () =>
    assert.match(
      (await Promise.all(shop.instances.map((one) => one.read("/metrics")))).join(""),
      /^\w*synced_followers 2$/m,
    ),
  );
  return await streamingInstance(shop);
}

async function operate(
  scene: Pick<Scene, "shop" | "customers" | "lakeDisk">,
  disks: readonly SmallDisk[],
): Promise<void> {
  const { shop } = scene;
  const random = createPrng(seed);
  const names = chooseNames(Object.keys(faults), values.only);
  const endMs = performance.now() + 2 * thirdMs;
  for (let count = 0, left: string[] = []; count < names.length || performance.now() < endMs; count += 1) {
    if (left.length === 0) left = [...names];
    const [name = ""] = left.splice(random.nextBelow(left.length), 1);
    const leader = await untilWhole(shop);
    const victim = shop.instances[random.nextBelow(6)] ?? leader;
    const index = shop.instances.indexOf(victim);
    console.log(
      `${new Date().toISOString()} ${name}: instance ${index + 1}${victim === leader ? ", which runs the streams" : ""}`,
    );
    await faults[name]?.({ ...scene, victim, disk: disks[index] as SmallDisk, holdMs: random.nextBelow(15_000) });
    tally.record(name, undefined);
  }
  await untilWhole(shop);
}

const median = (numbers: readonly number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? NaN;

/** Returns the medians of a period, by name. */
async function measure({ instances, lake }: Shop, { latencies }: Customers): Promise<Readonly<Record<string, number>>> {
  for (const list of Object.values(latencies)) list.length = 0;
  const samples: Record<string, number[]> = { "order ms": latencies.order, "query ms": latencies.query };
  for (const endMs = performance.now() + thirdMs / 4; performance.now() < endMs; await sleep(1000))
    for (const [index, instance] of instances.entries()) {
      const { megabytes, handleCount } = instance.usage();
      (samples[`${index + 1}: MB`] ??= []).push(megabytes);
      (samples[`${index + 1}: handles`] ??= []).push(handleCount);
    }
  // The streams remove directories meanwhile.
  samples["files"] = [await eventually(() => readdirSync(lake, { recursive: true }).length)];
  return Object.fromEntries(Object.entries(samples).map(([name, list]) => [name, Math.round(median(list))]));
}

/** Returns the limit for each unit. In a short run, heaps and retentions have not yet reached their size. */
function limitsAfter(before: number): Readonly<Record<string, number>> {
  const isLong = thirdMs >= 300_000;
  return {
    ms: 2 * before + 20,
    MB: isLong ? 1.1 * before + 10 : 1.15 * before + 40,
    handles: before + 10,
    files: (isLong ? 1.25 : 2) * before,
  };
}

async function checkLevel(shop: Shop, customers: Customers): Promise<void> {
  const periods: Readonly<Record<string, number>>[] = [];
  // The first period warms up.
  periods.push(await measure(shop, customers));
  customers.failures.length = 0;
  while (periods.length < 4) periods.push(await measure(shop, customers));
  console.table(periods);
  assert.deepEqual(customers.failures, []);
  for (const [name, before] of Object.entries(periods[1] ?? {})) {
    const most = limitsAfter(before)[name.split(" ").at(-1) ?? ""] ?? NaN;
    assert.ok((periods[3]?.[name] ?? NaN) <= most, `${name} has grown from ${before} to ${periods[3]?.[name]}`);
  }
}

if (values.disks === undefined) process.exit(runWithOwnMounts());
const disks = [1, 2, 3].map((id) => mountSmallDisk(`${values.disks}/${id}`, 256));
const lakeDisk = mountSmallDisk(`${values.disks}/lake`, 256);
const shop = await startShop(installShop(), {
  directories: disks.map(({ directory }) => directory),
  lake: lakeDisk.directory,
  // V8 shrinks and grows its young generation by up to 100 MB, which would hide or feign a leak.
  env: { SHOP_RETENTION: "1 minute", NODE_OPTIONS: "--max-semi-space-size=4" },
});
await tally.check("the shop recovers from each fault", async () => {
  await untilWhole(shop);
  const customers = new Customers(shop, seed);
  await operate({ shop, customers, lakeDisk }, disks);
  await tally.check("memory, handles and latency level off", () => checkLevel(shop, customers));
  await tally.check("each acknowledged order is in the table and the report once", async () =>
    console.log(`${await customers.settle()} orders`),
  );
  await tally.check("no instance ends by itself", () =>
    assert.deepEqual(
      shop.instances.map((one) => one.crashCount),
      [0, 0, 0],
    ),
  );
  await tally.check("all instances shut down together", () =>
    Promise.all(shop.instances.map((one) => one.stop("SIGTERM"))),
  );
});
writeLogs(shop);
process.exit(tally.finish());
