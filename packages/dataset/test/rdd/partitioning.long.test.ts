import { scaledSeeds } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { createContext, type Context, type Rdd } from "../../src/index.ts";
import { generatePipeline, observe } from "./keyed-pipelines.ts";
import { createContextOnWorkers } from "./on-workers.ts";

const add = (a: number, b: number) => a + b;
const countStages = async (rdd: Pick<Rdd<unknown>, "toDebugString">) =>
  (await rdd.toDebugString()).match(/^stage/gm)!.length;

function closing(tutti: Context = createContext()): Context {
  onTestFinished(() => tutti.close());
  return tutti;
}

test.each([
  ["in process", () => createContext(), 40],
  ["on threads", () => createContext({ threads: 2 }), 12],
  ["on workers", createContextOnWorkers, 4],
] as const)(
  "%s, a plan without needless shuffles gives the partitions of the plan with them",
  async (_, open, count) => {
    const tutti = closing(await open());
    const plain = closing();
    let savedStages = 0;
    for (const seed of scaledSeeds(count)) {
      const { name, rows } = generatePipeline(tutti, seed);
      // A map hides the partitioning.
      const shuffled = generatePipeline(plain, seed, (pairs) => pairs.map((pair) => pair)).rows;
      savedStages += (await countStages(shuffled)) - (await countStages(rows));
      expect(await observe(rows, seed), name).toEqual(await observe(shuffled, seed));
    }
    expect(savedStages).toBeGreaterThan(0);
  },
);

test("two rounds of PageRank over cached links have three stages", async () => {
  const links = closing()
    .range(100, { partitionCount: 4 })
    .keyBy((n) => n % 10)
    .groupByKey()
    .cache();
  await links.count();
  let ranks = links.mapValues(() => 1);
  for (let round = 0; round < 2; round += 1) {
    ranks = links
      .join(ranks)
      .values()
      .flatMap(([targets, rank]) => targets.map((target) => [target % 7, rank / targets.length] as const))
      .reduceByKey(add)
      .mapValues((sum) => 0.15 + 0.85 * sum);
  }
  expect(await countStages(ranks)).toBe(3);
  expect(await ranks.count()).toBe(7);
});

test("a partitioned input of several joins is computed once", async () => {
  const tutti = closing();
  const drawn = tutti
    .range(20)
    .keyBy((n) => n)
    .partitionBy(3)
    .mapValues(() => Math.random());
  const rows = await drawn.join(drawn).join(drawn).values().collect();
  expect(rows.filter(([[one, two], three]) => one === two && two === three)).toHaveLength(20);
});

test("a partitioned input that exceeds the budget of its task keeps the order of each key", async () => {
  const tutti = closing(createContext({ threads: 1, memoryBytesMax: 4096 }));
  const groups = tutti
    .range(20_000)
    .keyBy((n) => n % 5)
    .partitionBy(2)
    .mapValues((n) => -n)
    .groupByKey();
  expect(await countStages(groups)).toBe(2);
  expect(await groups.lookup(1)).toEqual([Array.from({ length: 4000 }, (_, index) => -1 - 5 * index)]);
});
