import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { createExecutor, reportProgress, type RuntimeError } from "../../src/index.ts";

test("a rejection that one item leaves behind fails at most one item", async () => {
  await using executor = createExecutor({ threads: 1, logger: { ...console, warn: () => undefined } });
  const items = Array.from({ length: 4000 }, (_, index) => index);
  const failed: number[] = [];
  const outcomes = executor.mapEach(items, (item) => {
    if (item % 1000 === 500) void Promise.reject(new Error("stray"));
    return item;
  });
  for await (const { status, index } of outcomes) if (status === "rejected") failed.push(index);
  expect(failed.length).toBeLessThanOrEqual(4);
});

test("a map reads few large items ahead, also after many small and quick ones", async () => {
  await using executor = createExecutor({ threads: 1 });
  let readCount = 0;
  let aheadMax = 0;
  function* items(): Generator<Uint8Array | number> {
    for (; readCount < 30_250; readCount += 1) yield readCount < 30_000 ? 0 : new Uint8Array(1_000_000);
  }
  let doneCount = 0;
  for await (const _ of executor.mapEach(items(), (item) => typeof item)) {
    doneCount += 1;
    aheadMax = Math.max(aheadMax, readCount - Math.max(doneCount, 30_000));
  }
  expect(aheadMax).toBeLessThanOrEqual(130);
});

test("an item that blocks after its onTaskProgress has failed does not hold up its neighbor", async () => {
  await using executor = createExecutor({ threads: 1 });
  const hasBlocked = new Int32Array(new SharedArrayBuffer(4));
  const work = async (word: Int32Array, index: number): Promise<string> => {
    if (index === 1) {
      reportProgress("blocks");
      Atomics.store(word, 0, 1);
      Atomics.wait(word, 0, 1);
    }
    while (Atomics.load(word, 0) === 0) await setTimeout(1);
    return "done";
  };
  const onTaskProgress = (): never => {
    throw new Error("the client has left");
  };
  const ends: string[] = [];
  for await (const one of executor.mapEach([hasBlocked, hasBlocked], work, { concurrency: 2, onTaskProgress }))
    ends[one.index] = one.status === "fulfilled" ? one.value : (one.reason as RuntimeError).code;
  expect(ends).toEqual(["done", "canceled"]);
});
