// Runs many short programs on one standing cluster, and checks that the memory of its master and workers stays level:
// `npm run test:stress -- many-drivers [--drivers N]`. Each driver runs ten jobs.
import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import { connectCluster } from "@tutti/runtime/cluster";
import { createTally } from "@tutti/testkit";
import { startMembers, type Member } from "../../../../runtime/test/cluster/member-processes.ts";
import { createContext, struct, t } from "../../../src/index.ts";
import { packageFolder } from "../on-workers.ts";

const { values } = parseArgs({ options: { drivers: { type: "string", default: "500" } } });
const driverCount = Number(values.drivers);
const sessionTimeoutMs = 60_000;
const growthMax = 1.1;

/** Ten jobs with caches, shuffles, a broadcast, a frame and a failure. The driver leaves its cache behind. */
async function runDriver(coord: string, index: number): Promise<void> {
  const tutti = createContext({ executor: await connectCluster(coord, { sessionTimeoutMs, silenceMs: 30_000 }) });
  const names = tutti.broadcast(Array.from({ length: 1000 }, (_, key) => `name ${index} ${key}`));
  const pairs = tutti
    .range(2000, { partitionCount: 3 })
    .map((number) => [names.value[number % 1000] ?? "", number + index] as const)
    .cache();
  assert.equal(await pairs.count(), 2000);
  assert.equal(await pairs.reduceByKey((a, b) => a + b).count(), 1000);
  assert.equal(await pairs.groupByKey().count(), 1000);
  assert.equal(await pairs.join(pairs).count(), 4000);
  assert.equal(await pairs.keys().distinct().count(), 1000);
  assert.equal((await pairs.sortBy(([, value]) => -value).first())?.[1], 1999 + index);
  assert.equal((await pairs.take(5)).length, 5);
  assert.equal(await pairs.filter(([, value]) => value === index).count(), 1);
  const rows = pairs.map(([name, value]) => ({ name, value }));
  assert.equal(await rows.toDF(struct({ name: t.string, value: t.int })).count(), 2000);
  await assert.rejects(pairs.map(() => JSON.parse("{") as unknown).count());
  await tutti.close();
}

function residentMiBOf({ process: { pid } }: Member): number {
  return Number(execFileSync("ps", ["-o", "rss=", "-p", String(pid)], { encoding: "utf8" })) / 1024;
}

const medianOf = (samples: readonly number[]): number => samples.toSorted((a, b) => a - b)[samples.length >> 1] ?? 0;

/** With its defaults, V8 grows and shrinks each heap by over 100 MB as the load changes, which would hide a leak. */
const nodeFlags = ["--max-semi-space-size=2", "--heap-growing-percent=10"];

const tally = createTally();
const cluster = await startMembers({ masterCount: 1, workerCount: 2, sessionTimeoutMs, cwd: packageFolder, nodeFlags });
const members = [...cluster.masters, ...cluster.workers].map((member, index) => ({
  name: index === 0 ? "the master" : `worker ${index}`,
  member,
  samples: [] as number[],
}));
for (let index = 1; index <= driverCount; index += 1) {
  await runDriver(cluster.coord, index);
  for (const { member, samples } of members) samples.push(residentMiBOf(member));
  if (index % 25 === 0)
    console.log(
      `${index} drivers: ${members.map(({ samples }) => medianOf(samples.slice(-25)).toFixed(0)).join(", ")} MiB`,
    );
}
await cluster.close();
const tenth = Math.ceil(driverCount / 10);
for (const { name, samples } of members) {
  const middle = medianOf(samples.slice(4 * tenth, 5 * tenth));
  const end = medianOf(samples.slice(-tenth));
  await tally.check(`${name} has ${middle.toFixed(0)} MiB in the middle, and ${end.toFixed(0)} at the end`, () =>
    assert.ok(end <= growthMax * middle),
  );
}
process.exitCode = tally.finish();
