import { existsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, expect, test } from "vitest";
import type { JobGraph } from "../../src/index.ts";
import { startTestCluster } from "./worker-processes.ts";

const cluster = await startTestCluster({ workerCount: 1, slots: 2 });
afterAll(() => cluster.close());

const partitionCount = 600;
const module = { specifier: "tasks", url: new URL("../executor/tasks.ts", import.meta.url).href };

/** Each task passes the number of its partition to the function. */
function jobOf(fn: (partition: number) => number): JobGraph {
  const inputs = [{ kind: "rows", partitions: Array.from({ length: partitionCount }, (_, index) => [index]) }] as const;
  const stage = { id: 0, name: "short", module, exportName: "mapRows", args: undefined, closures: [fn] };
  return { name: "short", stages: [{ ...stage, partitionCount, inputs }] };
}

test("short tasks that share messages all have their result, also if one of them ends its thread", async () => {
  const mark = path.join(cluster.directory, "ended");
  const job = jobOf((partition) => {
    if (partition !== 403 || existsSync(mark)) return partition;
    writeFileSync(mark, "");
    return process.exit(1);
  });
  const { partitions } = await cluster.executor.run(job);
  expect(partitions.flat()).toEqual(Array.from({ length: partitionCount }, (_, index) => index));
  expect(existsSync(mark)).toBe(true);
});

test("only the short task that ends its thread is charged an attempt", async () => {
  const failed: number[] = [];
  cluster.executor.events.on("taskFailed", ({ partition }) => failed.push(partition));
  for (const fatal of [403, 405]) {
    const mark = path.join(cluster.directory, `ended-${fatal}`);
    const job = jobOf((partition) => {
      if (partition !== fatal || existsSync(mark)) return partition;
      writeFileSync(mark, "");
      return process.exit(1);
    });
    await cluster.executor.run(job);
  }
  expect(failed).toEqual([403, 405]);
});

test("a long task among short ones does not hold back the task after it", async () => {
  const { directory } = cluster;
  // Two of three neighbours are in the same message.
  for (const long of [403, 404, 405]) {
    const mark = path.join(directory, `after-${long}`);
    const job = jobOf((partition) => {
      if (partition === long + 1) writeFileSync(mark, "");
      const deadlineMs = Date.now() + 5_000;
      while (partition === long && !existsSync(mark)) {
        if (Date.now() > deadlineMs) return -1;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
      }
      return partition;
    });
    const { partitions } = await cluster.executor.run(job);
    expect(partitions.flat()).toEqual(Array.from({ length: partitionCount }, (_, index) => index));
  }
});

test("the error of a short task names its own partition", async () => {
  const job = jobOf((partition) => {
    if (partition === 403) throw new Error("no luck");
    return partition;
  });
  await expect(cluster.executor.run(job)).rejects.toThrow(/403.*no luck/s);
});
