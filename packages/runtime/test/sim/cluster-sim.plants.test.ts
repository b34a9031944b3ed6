import { expect, test } from "vitest";
import { plants, textWith } from "./plants.ts";
import { runSeeds } from "./run-seeds.ts";

/** Each mistake runs in its own process, so this test tries only mistakes that need few seeds. */
const seedCount = 120;

test("seeds find planted mistakes", async () => {
  const soonFound = plants.filter(({ foundBy }) => foundBy <= seedCount).values();
  const missed: string[] = [];
  const work = async (): Promise<void> => {
    for (const { name } of soonFound) if ((await runSeeds(seedCount, name)) === undefined) missed.push(name);
  };
  await Promise.all([work(), work()]);
  expect(missed).toEqual([]);
});

test.each(plants.filter((plant) => plant.kind === "source"))(
  "the planted mistake applies to the code: $name",
  (plant) => {
    expect(textWith(plant)).toContain(plant.to);
  },
);
