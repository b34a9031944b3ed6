import type * as dataset from "../../src/index.ts";

/** The exports of `@tutti/dataset`, of a release or of today. */
export type Api = typeof dataset;

/** Its clocks change on 2026-03-08, between the timestamps of the first row. */
export const timeZone = "America/New_York";

/** Three values of each column. The records depend on them, so add columns instead of changing these. */
const columns: Readonly<Record<string, readonly [string, string, string]>> = {
  tiny: ["5Y", "-2Y", "100Y"],
  small: ["11S", "300S", "-4S"],
  n: ["7", "-1", "20"],
  big: ["3L", "5000000000L", "-8L"],
  safe: ["4L", "9L", "-6L"],
  real: ["1.1F", "-0.5F", "8F"],
  x: ["0.75D", "-2.5D", "10.125D"],
  price: ["cast(12.35 as decimal(10,2))", "-0.05", "7.50"],
  wide: ["cast(-2.5 as decimal(38,18))", "0.125", "40.0"],
  digits: ["'12'", "'3'", "'-40'"],
  word: ["' Här,b r'", "''", "'c'"],
  stamp: ["'2026-03-09 04:05:06'", "'2024-02-29'", "'1969-12-31 23:59:59'"],
  yes: ["true", "false", "null"],
  bytes: ["X'3132'", "X''", "X'41'"],
  d: ["date'2026-03-07'", "date'2024-02-29'", "date'1969-12-31'"],
  plain: ["date'2026-01-31'", "date'2026-03-10'", "date'2000-01-01'"],
  ts: ["timestamp'2026-03-08 22:14:15.5'", "timestamp'2024-02-29'", "timestamp'2026-07-01 12:00:00'"],
  ntz: ["timestamp_ntz'2026-03-07 12:02:03'", "timestamp_ntz'2024-02-29'", "timestamp_ntz'2026-07-01'"],
  span: ["interval 26 hours", "interval 1 hour", "interval -3 hours"],
  term: ["interval 14 months", "interval 1 month", "interval -3 months"],
  ints: ["array(7, 2, 7)", "array(1)", "array(3, 4)"],
  prices: ["array(1.5, null, 2.0)", "array(0.5)", "array(7.0)"],
  words: ["array('12', 'b', 'r')", "array('')", "array('c')"],
  dates: ["array(date'2026-03-07')", "array(date'2024-02-29')", "array(date'1969-12-31')"],
  counts: ["map('12', 1, 'harbour', 2)", "map('a', 3)", "map('b', 4)"],
  rates: ["map(7, 2.5D)", "map(1, 0D)", "map(2, 1D)"],
  pair: ["struct(1 as a, 'x' as b)", "struct(2 as a, 'y' as b)", "struct(0 as a, 'z' as b)"],
  pairs: ["array(struct(1 as a, 'x' as b))", "array(struct(2 as a, 'y' as b))", "null"],
  doc: [`'{"k":3}'`, "'1.5'", "'null'"],
  no_int: ["cast(null as int)", "null", "null"],
};

export const columnNames: readonly string[] = Object.keys(columns);

/** Returns five rows, which `i` numbers: the three values, NULL, and the second value again. */
export function inputRows({ col, parseJson, t }: Api, tutti: dataset.Context): dataset.DataFrame {
  const rows = [0, 1, 2, 3, 1].map(
    (index, i) =>
      `(${i}, ${Object.values(columns)
        .map((values) => values[index] ?? "null")
        .join(", ")})`,
  );
  return tutti
    .sparkSql(`select * from values ${rows.join(", ")} as t(i, ${columnNames.join(", ")})`)
    .withColumns(() => ({
      safe: col("safe").cast(t.long.asNumber()),
      plain: col("plain").cast(t.plainDate),
      doc: parseJson(col<string>("doc")),
    })) as unknown as dataset.DataFrame;
}

/** Literals in SQL, and the values that a program passes for them. */
const literals: Readonly<Record<string, (api: Api) => unknown>> = {
  "-5L": () => -5n,
  "2.5D": () => 2.5,
  "1.5": (api) => api.decimal("1.5"),
  "date'2026-03-07'": () => new Date("2026-03-07"),
  "interval 1 day": (api) => api.interval({ days: 1 }),
};

/** A column of each type, and literals. */
export const operands: readonly string[] = [...columnNames, ...Object.keys(literals), "0", "2", "'2'", "true", "null"];

/** Returns the argument of a column function for an operand in SQL. */
export function argumentOf(api: Api, operand: string): unknown {
  if (operand in columns) return api.col(operand);
  if (/^(-?\d+|true|false|null)$/.test(operand)) return JSON.parse(operand);
  return literals[operand]?.(api) ?? /^'([^'\\]*)'$/.exec(operand)?.[1] ?? api.expr(operand);
}
