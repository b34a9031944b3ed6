import { scaledSample } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext, expr, type DataFrame, type Struct } from "../../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

/** Expressions of one number, `#`. None gives 0 for 11. */
const operators = [
  ...["+", "-", "*", "/", "%"].flatMap((sign) => [`# ${sign} 3`, `47 ${sign} #`, `y ${sign} #`, `# ${sign} y`]),
  ...["try_add", "try_subtract", "try_multiply", "try_divide", "try_mod", "pmod", "nullif", "greatest"].flatMap(
    (name) => [`${name}(#, 3)`, `${name}(47, #)`],
  ),
  ...["-#", "abs(#)", "round(#, 1)", "bround(#)", "floor(#)", "sign(#)", "cast(# as int)", "cast(# as decimal(20,2))"],
  ...["cast(# as int) div 3", "cast(# as int) | 8", "~cast(# as int)", "shiftleft(cast(# as int), 1)"],
  ...["length(cast(# as string))", "array_position(array(7, #), #)", "if(# > 5, 2, 3)", "if(# is null, 2, 3)"],
].map((text) => text.replaceAll("#", "(#)"));

const stringsOf = async (frame: DataFrame, expressions: readonly string[]): Promise<Record<string, unknown>> => {
  const row = await frame
    .select(...expressions.map((text, index) => expr(`cast(${text} as string)`).as(`c${index}`)))
    .first();
  return Object.fromEntries(operators.map((text, index) => [text, row?.[`c${index}`]]));
};

const types = ["int", "double", "decimal(6,2)"];

test.each(types)("an operator on %s gives the same inside another one as in a column of its own", async (type) => {
  const input = tutti.sparkSql(
    `select cast(x as ${type}) as x, cast(y as ${type}) as y from values (11, 7) given(x, y)`,
  );
  for (const operator of scaledSample(operators, { stride: 7, offset: 2 * types.indexOf(type) })) {
    const inner = operator.replaceAll("#", "x");
    const step = input.select(expr(inner).as("z"), "y");
    const stored = tutti.createDataFrame(await step.collect(), { schema: await step.schema() } as Struct<never>);
    const [nested, staged] = [inner, "z"].map((value) => operators.map((outer) => outer.replaceAll("#", value)));
    expect(await stringsOf(input, nested ?? []), inner).toEqual(await stringsOf(stored as never, staged ?? []));
  }
});
