import { expect, test } from "vitest";
import { simulateDamage } from "./simulate-damage.ts";

/** `SEED=13` replays one run, `SEEDS=5000` runs more. */
const first = Number(process.env["SEED"] ?? 1);
const count = Number(process.env["SEEDS"] ?? (process.env["SEED"] === undefined ? 500 : 1));

test("a flipped bit is reported or harmless, and a repair loses only its batch", async () => {
  const outcomes = new Set<string>();
  for (let seed = first; seed < first + count; seed += 1) {
    const outcome = await simulateDamage(seed).catch((cause: unknown) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
    outcomes.add(outcome);
  }
  expect(outcomes.size).toBe(count === 1 ? 1 : 3);
}, 600_000);
