import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { afterAll, describe, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { describeLaws } from "./laws/describe-laws.ts";
import { otherLaws } from "./laws/laws.ts";

const tutti = createContext({ threads: 0 });
afterAll(() => tutti.close());

describeLaws(tutti, "long");

describe.for(scaledSeeds(2))("with seed %i", (seed) => {
  test.for(Object.entries(otherLaws))("%s", ([, law]) => law(tutti, createPrng(seed)));
});
