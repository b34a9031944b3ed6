import { expect, test, vi } from "vitest";
import { createKeyedTable } from "../../../src/rdd/shuffle/keyed-table.ts";
import { meterTable } from "../../../src/rdd/shuffle/table-meter.ts";
import { taskWithBudget } from "../tasks/budget.ts";

function openTable(bytesMax: number) {
  const table = createKeyedTable();
  const put = (keys: Iterable<unknown>, value: unknown) => {
    for (const key of keys) table.add(key, value, { create: undefined, merge: (_, added) => added });
  };
  return { table, put, isFull: meterTable(table, taskWithBudget(bytesMax).context.memory!) };
}

test.each([1, 2, 3])("the samples of a table with the step %i have each pair once", (step) => {
  const { table, put } = openTable(0);
  put(["a", "b", "c", "d", 1, 2, [1], [2], [3]], 0);
  const samples = Array.from({ length: step }, (_, first) => table.sample(first, step));
  expect(table.size()).toBe(9);
  const pairs = table.drain();
  expect(samples).toEqual(samples.map((_, first) => pairs.filter((__, position) => position % step === first)));
  expect(table.size()).toBe(0);
});

test("a table is full once its keys exceed the budget", () => {
  const { put, isFull } = openTable(3200);
  expect([0, 100, 101].map((count) => (put(Array(count).keys(), 0), isFull()))).toEqual([false, false, true]);
});

test.each([0, 1])("a value that grows without new keys fills a table within a few batches (key %i)", (key) => {
  const { put, isFull } = openTable(2_000_000);
  put(Array(128).keys(), "");
  expect(isFull()).toBe(false);
  put([key], "x".repeat(3_000_000));
  expect(Array.from({ length: 4 }, isFull)).toContain(true);
});

test("a table with much room is measured again only when its keys have doubled", () => {
  const { table, put, isFull } = openTable(100_000_000);
  const sample = vi.spyOn(table, "sample");
  const counts = [10, 10, 19, 20].map((count) => (put(Array(count).keys(), 0), isFull(), sample.mock.calls.length));
  expect(counts).toEqual([1, 1, 1, 2]);
});
