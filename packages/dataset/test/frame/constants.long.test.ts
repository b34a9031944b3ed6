import { afterAll, expect, test } from "vitest";
import { coalesce, col, concat, createContext, lit, upper, type Column } from "../../src/index.ts";
import { collectWarnings } from "../collect-warnings.ts";

const tutti = createContext();
afterAll(() => tutti.close());
const people = tutti.createDataFrame([{ first: "A", last: "L", nick: "a", title: "Dr", home: { city: "Graz" } }]);

test.each<[string, Column<unknown>, readonly string[]]>([
  ["beside lit", concat("first", lit(" "), "last"), ["first", "last"]],
  ["before a column", coalesce("nick", col<string>("first")), ["nick"]],
  ["of a field", upper("home.city"), ["home.city"]],
  ["with an alias", upper("p.title"), ["p.title"]],
  ["but not after a column", concat(col<string>("first"), "title"), []],
  ["but not of an unknown field", upper("home.page"), []],
])("a constant that is a name warns: %s", async (_, column, names) => {
  const { warnings } = await collectWarnings(() => people.alias("p").select(column.as("x")).collect());
  expect(warnings.map((warning) => /"(.*?)" is a constant/.exec(warning)?.[1])).toEqual(names);
});

test.each([{ first: "max" }, { "*": "count" }, { first: "mean" }])("agg rejects %o", (names) => {
  expect(() => people.groupBy("last").agg(names as never)).toThrow("the aggregates must be columns");
});

test.each(["never", "always"] as const)(
  "agg of constants has one row, with partitionedPlans %s",
  async (partitionedPlans) => {
    await using context = createContext({ partitionedPlans, partitionCount: 2 });
    for (const end of [0, 5])
      expect(
        await context
          .rangeFrame(0, end)
          .agg(() => ({ one: lit(1) }))
          .collect(),
      ).toEqual([{ one: 1 }]);
  },
);

test("isIn takes more values than a call has arguments, and names a faster way", async () => {
  const ids = Array.from({ length: 200_000 }, (_, index) => index);
  const { warnings } = await collectWarnings(async () => void col<number>("id").isIn(ids));
  expect(warnings).toEqual([expect.stringContaining("pass them as a frame")]);
});

test("withColumn and withColumns warn of a constant that is a name", async () => {
  const pay = tutti.createDataFrame([{ sal: 1, bonus: 2, tax: 3 }]);
  // The types reject a string here, so this is what untyped JavaScript passes.
  const untyped = (name: string): Column<string> => name as never;
  const wider = pay
    .withColumn("x", untyped("sal"))
    .withColumns(() => ({ y: untyped("bonus"), z: lit("tax"), w: untyped("other") }));
  const { warnings } = await collectWarnings(async () => {
    expect(await wider.collect()).toMatchObject([{ x: "sal", y: "bonus", z: "tax", w: "other" }]);
  });
  expect(warnings.map((warning) => /"(.*?)" is a constant/.exec(warning)?.[1])).toEqual(["sal", "bonus"]);
});
