// Generates pipelines over pairs.
import { createPrng } from "../../../stdx/src/prng.ts";
import type { Context, Key, Rdd } from "../../src/index.ts";

export type Pairs = Rdd<readonly [Key, { n: number }]>;
type Step = (rows: Pairs, other: Pairs, count: number) => Pairs;

/** The result depends on the order of the values. */
const mix = (left: { n: number } = { n: 1 }, right: { n: number } = { n: 2 }) => ({
  n: (left.n * 31 + right.n) % 1009,
});

const steps: Readonly<Record<string, Step>> = {
  reduceByKey: (rows) => rows.reduceByKey(mix),
  reduceInto: (rows, _, partitionCount) => rows.reduceByKey(mix, { partitionCount }),
  aggregateByKey: (rows) => rows.aggregateByKey({ n: 7 }, { add: mix, merge: (left, right) => mix(right, left) }),
  groupByKey: (rows) => rows.groupByKey().flatMapValues((values) => values.slice(0, 3)),
  partitionBy: (rows, _, count) => rows.partitionBy(count),
  partitioner: (rows, _, count) =>
    rows.partitionBy(count, { partitioner: (key) => JSON.stringify(key).length % count }),
  join: (rows, other) => rows.join(other.reduceByKey(mix)).mapValues(([left, right]) => mix(left, right)),
  fullOuterJoin: (rows, other) =>
    rows
      .reduceByKey(mix)
      .fullOuterJoin(other)
      .mapValues(([left, right]) => mix(left, right)),
  cogroup: (rows, other) => rows.cogroup(other).mapValues(([left, right]) => mix(left.at(-1), right[0])),
  subtractByKey: (rows, other) => rows.subtractByKey(other.filter(([, { n }]) => n % 7 === 0)),
  mapValues: (rows) => rows.mapValues(({ n }) => ({ n: n + 1 })),
  changeShared: (rows) =>
    rows
      .flatMapValues((value) => [value, value])
      .groupByKey()
      .mapValues((values) => {
        for (const value of values) value.n += 1;
        return mix(values[0], values[1]);
      }),
  filter: (rows) => rows.filter(([, { n }]) => n % 5 !== 0),
  changeKeyInFilter: (rows) => rows.filter((pair) => Reflect.set(pair, 0, pair[1].n % 6)),
  map: (rows) => rows.map(([, value]) => [value.n % 9, value]),
  union: (rows, other) => rows.union(other),
  coalesce: (rows, _, count) => rows.coalesce(count),
  sortBy: (rows) => rows.sortBy(([, { n }]) => String(n)),
  zipWithIndex: (rows) => rows.zipWithIndex().map(([[key], n]) => [key, { n }]),
  persist: (rows) => rows.mapValues((value) => value).persist(),
};

/** `between` is applied to the result of each step. */
export function generatePipeline(
  tutti: Context,
  seed: number,
  between = (rows: Pairs) => rows,
): { name: string; rows: Pairs } {
  const prng = createPrng(seed);
  const pick = <T>(all: readonly T[]): T => all[prng.nextBelow(all.length)]!;
  const keys = [0, 1, 2, 3, 2.5, "a", "b", "1", null, [1, "a"], { id: 1 }];
  const source = (): Pairs =>
    tutti.parallelize(
      Array.from({ length: 24 }, (_, n) => [pick(keys), { n }] as const),
      { partitionCount: 3 },
    );
  const made = [source(), between(source().partitionBy(3))];
  const names = Array.from({ length: 2 + (seed % 5) }, () => pick(Object.keys(steps)));
  for (const name of names) made.push(between(steps[name]!(made.at(-1)!, pick(made), pick([2, 3, 3]))));
  return { name: `${seed}: ${names.join(".")}`, rows: made.at(-1)! };
}

async function iterate(rows: Pairs): Promise<unknown[]> {
  const all: unknown[] = [];
  for await (const row of rows.toLocalIterator()) all.push(row);
  return all;
}

/** Runs several actions at once. */
export async function observe(rows: Pairs, seed: number): Promise<unknown[]> {
  const summaries = [
    () => rows.top(3, ([, { n }]) => n % 4),
    () => rows.takeSample(2, seed),
    () => rows.values().treeAggregate({ n: 0 }, { add: mix, merge: mix }),
  ];
  return await Promise.all([iterate(rows), rows.glom().collect(), summaries[seed % summaries.length]!()]);
}
