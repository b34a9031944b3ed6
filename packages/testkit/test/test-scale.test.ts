import { expect, test, vi } from "vitest";
import { scaled, scaledSample, scaledSeeds } from "../src/index.ts";

const cases = [0, 1, 2, 3, 4, 5];

test.each([
  ["", [3, 3, 2, [1, 5]]],
  ["2", [6, 6, 4, [1, 3, 5]]],
  ["10", [30, 7, 20, cases]],
])("the scale %j sets counts, seeds and samples", (scale, expected) => {
  vi.stubEnv("TUTTI_SCALE", scale).stubEnv("SEED", undefined);
  expect([scaled(3), scaled(3, 7), scaledSeeds(2).length, scaledSample(cases, { stride: 4, offset: 1 })]).toEqual(
    expected,
  );
});

test.each(["0", "0.5", "ten"])("the scale %j is rejected, because tests would check nothing", (scale) => {
  vi.stubEnv("TUTTI_SCALE", scale);
  expect(() => scaled(1)).toThrow("TUTTI_SCALE must be an integer");
});
