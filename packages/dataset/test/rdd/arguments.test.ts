import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { refusal } from "./bad-input.ts";
import { drain } from "./drain.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const numbers = tutti.range(4, { partitionCount: 2 });
const pairs = numbers.keyBy((n) => n % 2);
const first = (value: unknown) => value;
const both = { add: first, merge: first };

/** Calls a method without the help of types, as JavaScript does. */
function call(rdd: object, method: string, ...args: unknown[]): unknown {
  return (Reflect.get(rdd, method) as (...all: unknown[]) => unknown).apply(rdd, args);
}

/** Returns the rows of a table for methods that get the same arguments. */
const each = (methods: string, ...args: unknown[]) =>
  methods.split(" ").map((method): [string, unknown[]] => [method, args]);

test.each([
  ...each("map filter flatMap mapPartitions mapPartitionsWithIndex keyBy sortBy groupBy mapValues flatMapValues", 7),
  ...each("reduceByKey reduce treeReduce foreach foreachPartition", 7),
  ...each("union intersection subtract cartesian zip cogroup join subtractByKey pipe", [1]),
  ...each("foldByKey top takeOrdered", 1, 7),
  ...each("aggregate treeAggregate aggregateByKey", 0, { add: first }),
  ...each("aggregate treeAggregate aggregateByKey", 0, { merge: first }),
  ...each("aggregate treeAggregate aggregateByKey", new WeakMap(), both),
  ...[first, Symbol("zero")].flatMap((zero) => each("foldByKey", zero, first)),
  ...each("combineByKey", both),
  ...each("take top takeOrdered takeSample sample", -1),
  ...each("coalesce repartition partitionBy repartitionAndSortWithinPartitions histogram", 0),
  ...each("coalesce repartition partitionBy"),
  ...each("sortBy groupBy reduceByKey", first, { partitionCount: 0 }),
  ...each("partitionBy", 2, { partitioner: 7 }),
  ...each("sample", 1.5),
  ...each("sample", 1, { seed: NaN }),
  ...each("takeSample", 1, NaN),
  ...each("randomSplit", [1], NaN),
  ...[
    [0, 0],
    [2, -1],
  ].flatMap((weights) => each("randomSplit", weights)),
  ...[[1], [1, 1], [0, 2, 1], [NaN, 1], [0, "1"]].flatMap((bounds) => each("histogram", bounds)),
  ...each("pipe", ""),
])("%s rejects the arguments %j, and names itself", async (method, args) => {
  const { code, message } = await refusal(() => call(numbers, method, ...args));
  expect([code, message]).toEqual(["invalid-argument", expect.stringContaining(method)]);
});

test.each([
  ...each("collect first count isEmpty countByValue countApproxDistinct min max sum mean variance stdev stats"),
  ...each("countByKey collectAsMap"),
  ...each("take lookup histogram", 1),
  ...each("histogram", [0, 1]),
  ...each("takeSample", 1, 1),
  ...each("top takeOrdered fold", 1, first),
  ...each("reduce treeReduce foreach foreachPartition reduceByKeyLocally", first),
  ...each("aggregate treeAggregate", 0, both),
  ...each("saveAsTextFile saveAsJson saveAsObjectFile checkpoint", `${scratchFolder()}/out`),
])("%s obeys its signal", async (method, args) => {
  const run = () => call(pairs, method, ...args, { signal: AbortSignal.abort(), timeoutMs: 600_000 });
  expect(await collectWarnings(() => expect(run()).rejects.toMatchObject({ code: "canceled" }))).toEqual([]);
});

test("an iterator obeys its signal between partitions", async () => {
  const abort = new AbortController();
  const rows = numbers.toLocalIterator({ signal: abort.signal });
  await rows.next();
  abort.abort();
  expect(await refusal(() => drain(rows))).toMatchObject({ code: "canceled" });
});

test.each([
  ...each("distinct groupByKey sortByKey"),
  ...each("sortBy groupBy reduceByKey", first),
  ...each("intersection subtract cogroup join leftOuterJoin rightOuterJoin fullOuterJoin subtractByKey", pairs),
  ...each("foldByKey", 0, first),
  ...each("aggregateByKey", 0, both),
  ...each("combineByKey", { ...both, create: first }),
])("%s has the partitions of its input, or as many as partitionCount says", async (method, args) => {
  const result = (options?: object) => call(pairs, method, ...args, options) as typeof pairs;
  expect(await result({ partitionCount: 5 }).getNumPartitions()).toBe(5);
  const unchanged = result();
  expect(await unchanged.union(unchanged).getNumPartitions()).toBe(4);
});

test.each<[string, unknown[], RegExp]>([
  ["distinct", [{ numSlices: 2 }], /use partitionCount/],
  ["distinct", [2], /\{ partitionCount/],
  ["sortByKey", [{ numPartitions: 2 }], /use partitionCount/],
  ["sortByKey", [2], /\{ partitionCount/],
  ["sortByKey", [1], /\{ ascending/],
  ["sortByKey", [false], /\{ ascending/],
  ["sortByKey", [{ descending: true }], /use ascending: false/],
  ["sortByKey", [{ reverse: true }], /use ascending: false/],
  ["sortByKey", [{ ascending: "yes" }], /ascending must be/],
  ["sortByKey", [{}, 2], /use sortByKey\(\{/],
  ["sample", [1, true], /\{ withReplacement/],
  ["sample", [1, 7], /\{ seed/],
  ["sample", [1, { withReplacement: "yes" }], /withReplacement must be/],
  ["partitionBy", [2, first], /\{ partitioner/],
  ["partitionBy", [2, { partitionFunc: first }], /use partitioner/],
  ["collect", [9], /\{ rowsMax/],
  ["saveAsJson", [`${scratchFolder()}/out`, { codec: "gzip" }], /use compression/],
  ["coalesce", [1, true], /use repartition/],
  ["union", [pairs, pairs], /chain the calls/],
  ["top", [1, first, {}, 1], /top/],
])("%s rejects arguments that it would misread (%#)", async (method, args, advice) => {
  await expect(async () => call(pairs, method, ...args)).rejects.toThrow(advice);
});

test.each([
  ...each("randomSplit", [1], 1),
  ...each("pipe", "cat", []),
  ...each("sortByKey", { ascending: false }),
  ...each("partitionBy", 1, { partitioner: first }),
  ...each("sample", 1, { seed: 1, withReplacement: true }),
  ...each("mapPartitionsWithIndex", async () => await Promise.resolve([])),
])("%s accepts its optional forms without a warning", async (method, args) => {
  expect(await collectWarnings(() => call(pairs, method, ...args))).toEqual([]);
});

test.each([
  [0, Infinity, 1],
  [Infinity, 0, 1],
  [0, 1, 0],
])("a range from %d to %d with the step %d is rejected", (start, end, step) => {
  expect(() => tutti.range(start, end, { step })).toThrow("[invalid-argument]");
});
