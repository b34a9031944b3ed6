import { scaledSeeds } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { createContext, type Context } from "../../src/index.ts";
import { countStages } from "./count-stages.ts";
import { generatePipeline, observe } from "./keyed-pipelines.ts";
import { createContextOnWorkers } from "./on-workers.ts";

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
