import { collectWarnings, scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { judgeConsumer, useFakeTimers } from "./late-work.ts";

test("a late record fails alone, and never runs beside itself, in many cases", { timeout: 600_000 }, async () => {
  useFakeTimers();
  await collectWarnings(async () => {
    for (const seed of scaledSeeds(50)) expect(await judgeConsumer(seed), `seed ${seed}`).toEqual([]);
  });
});
