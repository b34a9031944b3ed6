// `TUTTI_SCALE=28` draws 500 seeds.
import { collectWarnings, scaledSeeds } from "@tutti/testkit";
import { beforeAll, describe, expect, test } from "vitest";
import type { Context } from "../../../src/index.ts";
import { drawTrial, laws, predict } from "./laws.ts";
import { subjects, type Subject } from "./subjects.ts";

/** Tests each law on each subject. The quick part has one law for each seed, in turns, and the long part has the others. */
export function describeLaws(tutti: Context, part: "quick" | "long"): void {
  const all = Object.entries(laws);
  const subjectOf = (seed: number) => subjects[seed % subjects.length] as Subject;
  const trials = scaledSeeds(subjects.length).map((seed) => [subjectOf(seed).name, seed] as const);

  describe.for(trials)("%s with seed %i", ([, seed]) => {
    const draw = () => drawTrial(tutti, subjectOf(seed), seed);
    let clean: readonly number[] = [];
    beforeAll(async () => {
      expect(await collectWarnings(async () => (clean = await predict(draw())))).toEqual([]);
    });

    const chosen = all.filter((_, index) => (index === seed % all.length ? "quick" : "long") === part);
    test.for(chosen)("%s", async ([, law]) => {
      expect(await collectWarnings(() => law({ ...draw(), clean }))).toEqual([]);
    });
  });
}
