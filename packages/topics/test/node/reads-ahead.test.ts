import { expect, test } from "vitest";
import { ReadsAhead } from "../../src/node/reads-ahead.ts";

const file = {};
const rangeAt = (position: number) => ({ file, position, length: 2 ** 20 });

test("a read goes to one reader of exactly its range", async () => {
  const reads = new ReadsAhead({ monotonicMs: () => 0 });
  reads.begin(rangeAt(5), async () => Uint8Array.of(1));
  for (const other of [{ file: {} }, { position: 6 }, { length: 9 }]) {
    expect(reads.take({ ...rangeAt(5), ...other })).toBeUndefined();
  }
  expect(await reads.take(rangeAt(5))).toEqual(Uint8Array.of(1));
  expect(reads.take(rangeAt(5))).toBeUndefined();
});

test("reads take 2 MiB at most, and those of readers that left give way", async () => {
  let nowMs = 0;
  const reads = new ReadsAhead({ monotonicMs: () => nowMs });
  const done = Promise.resolve(Uint8Array.of(1));
  for (const position of [1, 2, 3]) reads.begin(rangeAt(position), () => done);
  expect(reads.take(rangeAt(3))).toBeUndefined();
  await done;
  nowMs += 1000;
  reads.begin(rangeAt(4), () => done);
  expect([1, 2, 4].filter((position) => reads.take(rangeAt(position)) !== undefined)).toEqual([4]);
});

test("the failure of a read concerns only a reader that takes it", async () => {
  const reads = new ReadsAhead({ monotonicMs: () => 0 });
  for (const position of [1, 2]) reads.begin(rangeAt(position), () => Promise.reject(new Error("EIO")));
  await expect(reads.take(rangeAt(1))).rejects.toThrow("EIO");
  await reads.drop(file);
  expect(reads.take(rangeAt(2))).toBeUndefined();
});
