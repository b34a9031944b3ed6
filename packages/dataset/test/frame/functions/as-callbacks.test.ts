import { expect, expectTypeOf, test } from "vitest";
import { arraySort, col, type Column, round, toJson, transform } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti } = await openWithFolder();
const frame = tutti.createDataFrame([{ a: [["y", "x"]] }]);

test("arraySort does not take the index of transform for a comparator", async () => {
  const sorted = frame.select((c) => transform(c.a, arraySort));
  expect(await sorted.collect()).toEqual([{ "transform(a, (x0_0) -> array_sort(x0_0))": [["x", "y"]] }]);
});

test("arraySort rejects a comparator that is not a function", () => {
  expect(() => arraySort(col("a"), false as never)).toThrow(
    "[invalid-argument] arraySort: the comparator must be a function, got false",
  );
});

test("toJson does not take the index of transform for options", async () => {
  expect(await frame.select((c) => transform(c.a, toJson).as("a")).collect()).toEqual([{ a: ['["y","x"]'] }]);
});

test("the results keep the types of their elements", async () => {
  const [row] = await frame
    .select(
      (c) => transform(c.a, arraySort).as("sorted"),
      (c) => transform(c.a, toJson).as("json"),
    )
    .collect();
  expectTypeOf(row?.sorted?.[0]?.[0]).toEqualTypeOf<string | undefined>();
  expectTypeOf(row?.json?.[0]).toEqualTypeOf<string | undefined>();
});

test("toJson rejects a column in place of its options", () => {
  expect(() => toJson(col<readonly object[]>("a"), col("b"))).toThrow(
    "toJson: the options must be an object, got a column",
  );
});

test("a function does not take the index of an array's map for an argument", async () => {
  const numbers = tutti.createDataFrame([{ x: 1.26, y: 2.26 }]);
  const rounded = ["x", "y"].map(round as (name: string) => Column<number>);
  expect((await numbers.select(...rounded).collect()).map(Object.values)).toEqual([[1, 2]]);
});
