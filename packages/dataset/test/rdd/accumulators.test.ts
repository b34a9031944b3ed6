import { createExecutor } from "@tutti/runtime";
import { collectWarnings } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

const executor = createExecutor({ threads: 1 });
const inProcess = createContext({ threads: 0 });
const onThread = createContext({ executor });
afterAll(() => Promise.all([inProcess.close(), onThread.close()]));
const places = [
  ["in process", inProcess],
  ["on a thread", onThread],
] as const;

const addInto = (sums: number[], more: number[]): number[] => (more.forEach((x, at) => (sums[at]! += x)), sums);

test.each(places)("an accumulator that adds in place changes no added value, %s", async (_, tutti) => {
  const [sums, counts] = [tutti.accumulator([100], addInto), tutti.accumulator([0], addInto)];
  const constant = [1];
  const rows = tutti.range(4, { partitionCount: 2 }).map((n) => [n]);
  expect(await rows.map((row) => (sums.add(row), counts.add(constant), row)).collect()).toEqual([[0], [1], [2], [3]]);
  expect([sums.value(), counts.value(), constant]).toEqual([[106], [4], [1]]);
});

test("in process, an instance of an unregistered class keeps its class and its fields", async () => {
  class Tally {
    count = 1;
    take(other: Tally): this {
      this.count += other.count;
      return this;
    }
  }
  await using tutti = createContext();
  const [total, single] = [tutti.accumulator(new Tally(), (left, right) => left.take(right)), new Tally()];
  await tutti.range(4, { partitionCount: 1 }).foreach(() => total.add(single));
  expect([total.value().count, single.count]).toEqual([5, 1]);
});

test("in process, an accumulator that changes nothing collects the program's own objects", async () => {
  await using tutti = createContext();
  const item = { id: 1 };
  const all = tutti.accumulator<readonly object[]>([], (left, right) => left.concat(right));
  const largest = tutti.accumulator({ id: 0 }, (left, right) => (right.id > left.id ? right : left));
  await tutti.range(1).foreach(() => (all.add([item]), largest.add(item)));
  expect(all.value()[0]).toBe(item);
  expect(largest.value()).toBe(item);
});

test("a function may reuse the list that it has added", async () => {
  await using tutti = createContext();
  const sums = tutti.accumulator([0], (left, right) => left.map((sum, at) => sum + right[at]!));
  await tutti.range(1, 4, { partitionCount: 1 }).foreachPartition((numbers) => {
    const scratch = [0];
    for (const n of numbers) sums.add(scratch.fill(n));
    scratch.fill(0);
  });
  expect(sums.value()).toEqual([6]);
});

test.each(places)("an accumulator recognizes its zero among the added values, %s", async (_, tutti) => {
  const none = { n: -1 };
  const first = tutti.accumulator(none, (left, right) => (left === none ? right : left));
  await tutti.range(3, { partitionCount: 1 }).foreach((n) => first.add(n === 0 ? none : { n }));
  expect(first.value()).toEqual({ n: 1 });
});

test("in process, an accumulator that adds in place keeps the objects that are keys", async () => {
  await using tutti = createContext();
  const rule = { name: "late" };
  const seen = tutti.accumulator(new Set<object>(), (all, more) => (more.forEach((one) => all.add(one)), all));
  const counts = tutti.accumulator(new Map<object, number>(), (all, more) => {
    for (const [key, count] of more) all.set(key, (all.get(key) ?? 0) + count);
    return all;
  });
  await tutti.range(4, { partitionCount: 2 }).foreach(() => {
    seen.add(new Set([rule]));
    counts.add(new Map([[rule, 1]]));
  });
  expect([seen.value().size, counts.value().get(rule)]).toEqual([1, 4]);
});

test.each(places)("a sum fails if a task adds a string to it, %s", async (_, tutti) => {
  const sum = tutti.accumulator(0);
  const text = tutti.accumulator<unknown>(0, (left, right) => [left, right].join());
  const fields = tutti.parallelize(["1", "2"]);
  expect(await collectWarnings(() => fields.foreach((field) => (text.add(field), sum.add(+field))))).toEqual([]);
  await expect(fields.foreach((field) => sum.add(field as never))).rejects.toThrow("Number(");
});

test("a sum of bigints fails if a task adds a string to it", async () => {
  await using tutti = createContext();
  const sum = tutti.accumulator(0n as never);
  await expect(tutti.parallelize(["1"]).foreach((field) => sum.add(field as never))).rejects.toThrow(
    "must get a bigint",
  );
});

test("an accumulator without merge must start with a number", async () => {
  await using tutti = createContext();
  expect(() => tutti.accumulator([] as never)).toThrow("merge must be given");
});

test("an accumulator counts in a job of another context, and fails in a call on a thread", async () => {
  await using other = createContext();
  const sum = other.accumulator(0);
  await onThread.range(4).foreach((n) => sum.add(n));
  await expect(executor.submit(() => sum.add(1))).rejects.toThrow("accumulator counts only");
  expect(sum.value()).toBe(6);
});
