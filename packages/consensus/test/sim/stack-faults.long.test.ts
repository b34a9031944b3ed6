import { describe, expect, test } from "vitest";
import { simulateStack, stackFaults } from "../../src/sim/index.ts";

/**
 * The seeds that found each mistake most recently, tried first to save time. An outdated seed only makes the search
 * longer.
 */
const lastSeen: Readonly<Record<string, number>> = {
  "directory-not-synced": 2,
  "sync-error-ignored": 15,
  "write-error-ignored": 10,
  "tail-not-written-again": 18,
  "damage-taken-for-torn": 3,
  "orphan-kept": 43,
};
const names = [
  "sync-does-nothing",
  "new-file-not-synced",
  "directory-not-synced",
  "sync-error-ignored",
  "write-error-ignored",
  "tail-not-written-again",
  "damage-taken-for-torn",
  "state-diverges",
  "ack-before-persist",
  "orphan-kept",
];

describe("random seeds find a planted mistake in a complete replica", () => {
  test.each(names)("%s", async (name) => {
    const plant = stackFaults.find((fault) => fault.name === name);
    if (plant === undefined) return expect.fail("unknown mistake");
    for (let step = 0; step <= 100; step += 1) {
      const seed = step === 0 ? (lastSeen[name] ?? 1) : step;
      if ((await simulateStack({ seed, plant, durationMs: 1500 })).violation === undefined) continue;
      // The same run passes without the mistake, so the mistake is the cause.
      expect((await simulateStack({ seed, durationMs: 1500 })).violation).toBeUndefined();
      return;
    }
    expect.fail(`${plant.name} (${plant.source}) was not found`);
  });
});
