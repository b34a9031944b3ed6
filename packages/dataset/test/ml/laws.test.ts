// `TUTTI_SCALE=28` draws 500 seeds.
import { createPrng } from "@tutti/stdx";
import { collectWarnings, scaledSeeds } from "@tutti/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { drawTrial, laws, otherLaws, predict } from "./laws/laws.ts";
import { subjects, type Subject } from "./laws/subjects.ts";

const tutti = createContext({ threads: 0 });
afterAll(() => tutti.close());

describe.for(
  scaledSeeds(subjects.length).map((seed) => [(subjects[seed % subjects.length] as Subject).name, seed] as const),
)("%s with seed %i", ([, seed]) => {
  const draw = () => drawTrial(tutti, subjects[seed % subjects.length] as Subject, seed);
  let clean: readonly number[] = [];
  beforeAll(async () => {
    expect(await collectWarnings(async () => (clean = await predict(draw())))).toEqual([]);
  });

  test.for(Object.entries(laws))("%s", async ([, law]) => {
    expect(await collectWarnings(() => law({ ...draw(), clean }))).toEqual([]);
  });
});

describe.for(scaledSeeds(2))("with seed %i", (seed) => {
  test.for(Object.entries(otherLaws))("%s", ([, law]) => law(tutti, createPrng(seed)));
});
