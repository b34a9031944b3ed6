import fc from "fast-check";
import { expect, test } from "vitest";

test("a property without a seed gets the same values in each run", () => {
  const run = (): readonly number[] => {
    const values: number[] = [];
    fc.assert(fc.property(fc.integer(), (value) => void values.push(value)));
    return values;
  };
  expect(run()).toEqual(run());
});
