// The law of all sources: a filtered read equals the unfiltered read with the same filter afterward.
import { deepStrictEqual, ok } from "node:assert";
import { inspect } from "node:util";
import {
  col,
  createContext,
  expr,
  lit,
  type AnyTableSource,
  type Column,
  type Context,
  type DataFrame,
  type Field,
  type Row,
} from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";
import type { Tally } from "@tutti/testkit";
import fc from "fast-check";

/** Strings that differ only in case, accents or padding, and some that sort around those. */
export const similarStrings: readonly string[] = [
  "ab",
  "AB",
  "ab ",
  "áb",
  "ab  ",
  "Ab",
  "ab\t",
  "a",
  "b",
  "ß",
  "ss",
  "a%",
];

/** Returns 60 rows with a column of each scalar type. The times surround the gap of summer time in Berlin. */
export function variedRows(tutti: Context): DataFrame {
  const stringAt = (index: string): string =>
    `array(${similarStrings.map((one) => `'${one}'`).join(", ")})[(${index}) % ${similarStrings.length}]`;
  const minutes = "interval 40 minutes * (id % 9) + interval 1 day * (id % 4) * (id % 4)";
  const values = {
    flag: "id % 3 = 0",
    tiny: "tinyint(id % 5 - 2)",
    small: "smallint(id % 7 * 1000)",
    units: "int(id % 4 + 3)",
    big: "9007199254740990 + id % 6",
    single: "float(id % 8 / 10)",
    ratio: "double(id % 9 / 7 - 0.5)",
    price: "cast(id % 10 / 3 as decimal(10, 2))",
    word: stringAt("id"),
    code: stringAt("id * 5 + id div 12"),
    bytes: `binary(${stringAt("id * 7")})`,
    day: "date '2026-03-27' + int(id % 6)",
    moment: `timestamp '2026-03-28 22:30:00Z' + ${minutes}`,
    clock: `timestamp_ntz '2026-03-28 23:50:00' + ${minutes}`,
  };
  const items = Object.entries(values).map(
    ([name, sql], index) => `if((id + ${index}) % 13 = 0, null, ${sql}) as ${name}`,
  );
  return tutti.sparkSql(`select id, ${items.join(", ")} from range(60)`);
}

export interface FilterLaw {
  /** Creates tables, views and queries, by names that describe them. */
  readonly createShapes: (tutti: Context) => Promise<Readonly<Record<string, AnyTableSource>>>;
  /** The number of conditions for all shapes together. Default: 1,000. */
  readonly conditionCount?: number;
  /** Default: 1. */
  readonly seed?: number;
}

export async function checkFilterLaw(
  { check }: Pick<Tally, "check">,
  { createShapes, conditionCount = 1000, seed = 1 }: FilterLaw,
): Promise<void> {
  await using tutti = createContext({ timeZone: "Europe/Berlin" });
  const shapes = Object.entries(await createShapes(tutti));
  const numRuns = Math.ceil(conditionCount / shapes.length);
  for (const [name, source] of shapes) {
    await check(`${numRuns} filters select among the unfiltered rows of ${name}`, async () => {
      const table = tutti.read.from(source);
      // No filter passes a cache.
      const whole = table.alias("cached").cache();
      const rows = await whole.collect();
      ok(rows.length > 1, "the shape has too few rows");
      for (const { text, column } of fc.sample(conditionsOn(await table.schema(), rows), { numRuns, seed })) {
        const [pushed, afterward] = await Promise.all([table, whole].map((frame) => linesOf(frame.filter(column))));
        deepStrictEqual({ text, rows: pushed }, { text, rows: afterward });
      }
    });
  }
}

async function linesOf(frame: DataFrame): Promise<readonly string[]> {
  return (await frame.collect()).map((row) => inspect(row, { breakLength: Infinity, compact: true })).sort();
}

/** An expression, with a description for failures. */
interface Drawn<Value = boolean> {
  readonly text: string;
  readonly column: Column<Value>;
}

function conditionsOn(schema: readonly Field[], rows: readonly Row[]): fc.Arbitrary<Drawn> {
  const atom = fc.constantFrom(...schema).chain((field) => {
    const values = rows.map((row) => row[field.name]).filter((value) => value !== null);
    return atomsOn(field, values);
  });
  const negated = (one: Drawn): Drawn => ({ text: `not (${one.text})`, column: one.column.not() });
  const pair = fc.tuple(atom, fc.constantFrom("and", "or"), atom).map(([left, word, right]): Drawn => ({
    text: `${left.text} ${word} ${right.text}`,
    column: left.column[word](right.column),
  }));
  return fc.oneof(atom, atom, atom, atom.map(negated), pair, pair.map(negated));
}

const operators = ["eq", "eq", "ne", "lt", "le", "gt", "ge", "eqNullSafe"] as const;

function atomsOn(field: Field, values: readonly unknown[]): fc.Arbitrary<Drawn> {
  const { name, type } = field;
  const own = col<string>(name);
  const isNull = fc.constant<Drawn>({ text: `${name} is null`, column: own.isNull() });
  if (values.length === 0 || ["array", "map", "struct", "interval"].includes(type.kind)) return isNull;
  const constant = fc.constantFrom(...values).chain((value) => fc.constantFrom(...constantsNear(value, field)));
  const compared = (operand: Drawn<string>): fc.Arbitrary<Drawn> =>
    fc.tuple(fc.constantFrom(...operators), constant, fc.boolean()).map(([operator, other, isMirrored]) => {
      const [left, right] = isMirrored ? [other, operand] : [operand, other];
      return {
        text: `${left.text} ${operator} ${right.text}`,
        column: left.column[operator](right.column) as Column<boolean>,
      };
    });
  const listed = fc.array(constant, { minLength: 1, maxLength: 3 }).map((list): Drawn => ({
    text: `${name} in (${list.map(({ text }) => text).join(", ")})`,
    column: own.isIn(list.map(({ column }) => column)) as Column<boolean>,
  }));
  const prefixed = constant.map(({ text, column }): Drawn => ({
    text: `${name} starts with ${text}`,
    column: own.startsWith(column) as Column<boolean>,
  }));
  return fc.oneof(
    { weight: 6, arbitrary: compared({ text: name, column: own }) },
    { weight: 2, arbitrary: listed },
    isNull,
    ...(type.kind === "string" ? [prefixed] : []),
    ...(type.kind.startsWith("timestamp") ? [compared(parsed(`cast(${name} as date)`))] : []),
  );
}

function parsed(text: string): Drawn<string> {
  return { text, column: expr<string>(text) };
}

/** Returns a stored value, and constants that a store may take for it. */
function constantsNear(value: unknown, { type }: Field): readonly Drawn<string>[] {
  const literal = (one: unknown): Drawn<string> => ({ text: inspect(one), column: lit(one as string) });
  const cast = (to: string): Drawn<string> => ({
    text: `${inspect(value)} as ${to}`,
    column: lit(value as string).cast(to as "string"),
  });
  switch (type.kind) {
    case "string": {
      const text = value as string;
      return [text, text, text.toUpperCase(), text.trimEnd(), `${text} `, text.replace("a", "á")].map(literal);
    }
    case "date":
    case "timestamp":
    case "timestampNtz": {
      const day = value instanceof Date ? value.toISOString().slice(0, 10) : String(value).slice(0, 10);
      const near = [`date '${day}'`, `timestamp '${day} 03:20:00'`, `timestamp_ntz '${day} 02:30:00'`];
      const ofClock = ["current_date() - 7", "now() - interval 1 day"];
      return [literal(value), cast(typeText(type)), ...[...near, ...ofClock].map(parsed)];
    }
    case "boolean":
    case "binary":
      return [literal(value)];
    default:
      return [literal(value), cast(typeText(type)), cast("double")];
  }
}
