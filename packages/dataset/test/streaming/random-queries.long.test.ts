import { scaledSeeds } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { runSeed } from "./random/run-seed.ts";

const tutti = createContext();
afterAll(() => tutti.close());

test.each(scaledSeeds(8))(
  "a stream ends with the rows of a single run over the rows in time: seed %i",
  async (seed) => {
    const { description, problem } = await runSeed(tutti, seed);
    expect(problem, description).toBeUndefined();
  },
);
