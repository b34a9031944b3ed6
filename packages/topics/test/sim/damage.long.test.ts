import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { simulateDamage } from "./simulate-damage.ts";

const seeds = scaledSeeds(200);

test("a flipped bit is reported or harmless, and a repair loses only its batch", async () => {
  const outcomes = new Set<string>();
  for (const seed of seeds) {
    const outcome = await simulateDamage(seed).catch((cause: unknown) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
    outcomes.add(outcome);
  }
  expect(outcomes.size).toBe(seeds.length === 1 ? 1 : 3);
});
