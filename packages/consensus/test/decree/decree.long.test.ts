import { scaled } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { decreeFaults, simulateDecree } from "../../src/sim/index.ts";

const seedsMax = 30_000;

describe("with lost, repeated and reordered messages and crashes", () => {
  test("at most one value is chosen, and usually one is", () => {
    let decided = 0;
    for (let seed = 1; seed <= scaled(500); seed += 1) {
      const chosen = simulateDecree(seed, undefined);
      expect(chosen.size, `SEED=${seed}`).toBeLessThanOrEqual(1);
      decided += chosen.size;
    }
    expect(decided).toBeGreaterThan(scaled(250));
  });

  test.each(decreeFaults)("$name: two values are chosen", (fault) => {
    let seed = 1;
    while (seed <= seedsMax && simulateDecree(seed, fault).size < 2) seed += 1;
    expect(seed).toBeLessThanOrEqual(seedsMax);
  });
});
