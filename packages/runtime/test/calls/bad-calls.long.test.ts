import { expect, test } from "vitest";
import { createExecutor, type Executor } from "../../src/index.ts";

const block = (): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
const count = (runs: Int32Array, index: number): number => Atomics.add(runs, index, 1);
function fillHeap(): never {
  for (const kept: number[][] = []; ;) kept.push(new Array<number>(10_000).fill(0.5));
}

/** Submits a bad call in the middle of a full batch. Each other call must run exactly once. */
async function runAround(executor: Executor, submitBad: () => Promise<unknown>): Promise<{ bad: Promise<unknown> }> {
  await executor.map(new Array<number>(3_000).fill(0), (x) => x);
  const runs = new Int32Array(new SharedArrayBuffer(4 * 100));
  const submit = (index: number): Promise<number> =>
    executor.withOptions({ attemptsMax: 1 }).submit(count, runs, index);
  const before = [...runs.keys()].slice(0, 3).map(submit);
  const bad = submitBad().catch((thrown: unknown) => thrown);
  await Promise.all([...before, ...[...runs.keys()].slice(3).map(submit)]);
  expect(new Set(runs)).toEqual(new Set([1]));
  return { bad };
}

test.for([
  ["blocks its thread", 1, block, "timeout"],
  ["never settles in process", 0, () => new Promise(() => undefined), "timeout"],
  ["exits", 1, () => process.exit(1), "worker-lost"],
  ["runs out of memory", 1, fillHeap, "task-failed"],
] as const)("a call that %s fails alone", async ([, threads, fn, code]) => {
  await using executor = createExecutor({ threads, heapBytesMax: 64 * 2 ** 20 });
  const limited = executor.withOptions({ attemptsMax: 1, timeoutMs: code === "timeout" ? 200 : undefined });
  const { bad } = await runAround(executor, () => limited.submit(fn));
  expect(await bad).toMatchObject({ code });
});

test("a call that hangs without a time limit holds only its own thread", async () => {
  await using executor = createExecutor({ threads: 2 });
  const { bad } = await runAround(executor, () => executor.submit(block));
  await executor.close();
  expect(await bad).toMatchObject({ code: "executor-closed" });
});
