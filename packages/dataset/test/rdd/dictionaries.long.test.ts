import { collectWarnings } from "@tutti/testkit";
import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

type Counts = Record<string, number>;

const empty = (): Counts => Object.create(null) as Counts;
const count = (counts: Counts, word: string): Counts => ((counts[word] = (counts[word] ?? 0) + 1), counts);
const merge = (left: Counts, right: Counts): Counts => {
  for (const [word, more] of Object.entries(right)) left[word] = (left[word] ?? 0) + more;
  return left;
};
const words = ["the", "a", "constructor", "constructor"];

describe.each([0, 1])("with %i threads", (threads) => {
  const tutti = createContext({ threads });
  afterAll(() => tutti.close());
  const rdd = tutti.parallelize(words, { partitionCount: 2 });

  test("a dictionary that is a zero value counts the word constructor, also after a shuffle", async () => {
    const byKey = rdd.keyBy(() => 0).aggregateByKey(empty(), { add: count, merge });
    const results = [
      await rdd.aggregate(empty(), { add: count, merge }),
      await rdd.treeAggregate(empty(), { add: count, merge }),
      await byKey.values().first(),
    ];
    expect(results.map((counts) => counts["constructor"])).toEqual([2, 2, 2]);
  });

  test("the copies of a zero value have neither its symbols nor its hidden properties", async () => {
    const zero = Object.defineProperty({ [Symbol.for("mark")]: true } as Counts, "hidden", { value: 1 });
    const counts = await rdd.aggregate(zero, { add: (all) => count(all, "n"), merge });
    expect([Reflect.ownKeys(counts), counts["n"]]).toEqual([["n"], 4]);
  });

  test("rows and broadcasts gain no prototype", async () => {
    const word = "constructor";
    const made = rdd.map((one) => Object.assign(empty(), { [one]: 1 }));
    const [cached, onDisk, given] = [
      made.cache(),
      made.map((row) => row).persist("DISK_ONLY"),
      tutti.parallelize([empty()]),
    ];
    const shared = tutti.broadcast(empty());
    for (const rows of [cached, onDisk]) expect(await rows.filter((row) => Object.hasOwn(row, word)).count()).toBe(2);
    expect(await rdd.filter((one) => Object.hasOwn(shared.value, one) || one[0] === "a").count()).toBe(1);
    const outcomes = [cached, onDisk, given].map((rows) => rows.filter((row) => word in row).count());
    outcomes.push(rdd.filter((one) => shared.value[one] !== undefined).count());
    expect(await Promise.all(outcomes)).toEqual([2, 2, 0, 0]);
  });
});

test("a zero value keeps the lists and buffers that it holds twice, and shares nothing with its copies", async () => {
  await using tutti = createContext();
  const [sums, all] = [[0.5, 0], new Float64Array(2)];
  const zero = { sums, byName: new Map([["sums", sums]]), all, tail: all.subarray(1) };
  const add = (sum: typeof zero): typeof zero => ((sum.sums[1]! += 1), (sum.tail[0]! += 1), sum);
  const warnings = await collectWarnings(async () => {
    const result = await tutti.range(3, { partitionCount: 1 }).aggregate(zero, { add, merge: (_, right) => right });
    expect([result.byName.get("sums"), [...result.all]]).toEqual([
      [0.5, 3],
      [0, 3],
    ]);
  });
  expect([warnings, sums, [...all]]).toEqual([[], [0.5, 0], [0, 0]]);
});

test("a zero value with a function inside is rejected", async () => {
  await using tutti = createContext();
  await expect(tutti.parallelize<unknown[]>([]).fold([() => 1], (left) => left)).rejects.toThrow("must be plain data");
});
