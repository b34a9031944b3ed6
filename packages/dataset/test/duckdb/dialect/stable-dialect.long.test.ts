import { afterAll, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";

const tutti = createContext({ sqlDialect: "duckdb" });
afterAll(() => tutti.close());

// The results are those of DuckDB 1.5.
test.each([
  ["select list_transform([1, 2], x -> x + 1) as v", { v: [2, 3] }],
  ["select 5 % 0 as a, 5 // 0 as b, 7 // 2 as c", { a: null, b: null, c: 3 }],
  ["select 'abc' ~ 'b' as a, 'abc' ~ 'a.c' as b, 'abc' !~ 'b' as c", { a: false, b: true, c: true }],
  ["select avg(try(sqrt(x))) as a, count(try(ln(x))) as b from (values (0), (4), (-1)) t(x)", { a: 1, b: 1n }],
  [
    "select sqrt(4), log(100), log(2, 8), acos('nan'::double) as n",
    { "sqrt(4)": 2, "log(100)": 2, "log(2, 8)": 3, n: Number.NaN },
  ],
  ["select round_even(2.5, 0) as a, roundbankers(25, -1) as b, 1 / 0 as c", { a: 2, b: 20, c: Infinity }],
  ["from range(1) t", { range: 0n }],
  ["select t from RANGE(1) as t", { t: { range: 0n } }],
  [
    "select 'größe' as ü, * from generate_series(1, 1) /* ä */ \"a b\", unnest([2]) u",
    { ü: "größe", generate_series: 1n, unnest: 2 },
  ],
  ["from range(1) a natural join range(1) b", { range: 0n }],
  ["from unnest([5]) with ordinality u", { unnest: 5, ordinality: 1n }],
  ["from range(1) t tablesample 100%", { range: 0n }],
  ["from range(1) t(n)", { n: 0n }],
  ["from t: range(1)", { range: 0n }],
  ["select 'from range(1) t' as v, range(1) t", { v: "from range(1) t", t: [0n] }],
])("%s keeps its result", async (text, row) => {
  expect(await tutti.sql(text, {}).collect()).toEqual([row]);
});

test("a table function keeps its column's name between frames and values", async () => {
  const frame = tutti.createDataFrame([{ word: "ä" }]);
  const query = tutti.sql`select * from ${frame}, range(${1}) a, generate_series(${2}, ${2}) b`;
  expect(await query.collect()).toEqual([{ word: "ä", range: 0n, generate_series: 2n }]);
});

test.each(["sqrt(-1)", "ln(0)", "log(-1)", "log(1, 5)", "log2(0)", "gamma(0)", "cot(0)", "sin(inf)"])(
  "%s is an error",
  async (call) => {
    const query = tutti.sql(`select ${call.replace("inf", "'inf'::double")} as v`, {});
    await expect(query.collect()).rejects.toThrow(/^\[overflow\] \w+ is undefined for [\w ,]+$/);
  },
);

test("an untyped NULL is an integer", async () => {
  expect(await tutti.sql`select null as v`.schema()).toMatchObject([{ type: { kind: "int" } }]);
});

test.each([
  "copy (select 1) to 'written.csv'",
  "insert into t values (1) returning *",
  "delete from t returning *",
  "update t set a = 1 returning *",
])("a WITH clause that writes is rejected: %s", async (statement) => {
  await expect(tutti.sql(`with w as (${statement}) select 1`, {}).collect()).rejects.toThrow(
    /\[invalid-argument\].*read-only query/,
  );
});

test("no cast of a column or an inserted value drops PM", async () => {
  const text = "2026-03-02 03:04:05 PM";
  const frame = tutti.createDataFrame([{ text }]);
  const local = frame.selectExpr("timestamp '2026-03-02 10:00:00' as t");
  for (const query of [
    frame.selectExpr("max(text)::timestamp"),
    tutti.sql`select ${text}::timestamp`,
    local.filter(`t > '${text}'`),
    tutti.sql`select l.t from ${local} l where t = ${text}`,
  ])
    await expect(query.collect()).rejects.toThrow(/\[invalid-cast\].*use strptime/);
});

test("a rewritten expression keeps its generated name, also in a subquery and with an inserted value", async () => {
  expect(await tutti.sql`select "stddev(x)" from (select stddev(x) from unnest([1e0, 3, 5]) t(x))`.first()).toEqual({
    "stddev(x)": 2,
  });
  const [value, list] = await tutti.sql`select ${"a"}, apply([1], x -> ${"a"})`.schema();
  expect(list?.name).toBe(`apply(list_value(1), (x -> ${value?.name}))`);
});

test("a standard deviation that overflows is an error, and that of NaN is NaN", async () => {
  const of = (x: number) => tutti.createDataFrame([{ x }, { x: 1 }]);
  await expect(of(1e300).selectExpr("stddev(x)").first()).rejects.toThrow("[overflow]");
  await expect(tutti.sql`select stddev(x * ${2}) from ${of(1e300)}`.first()).rejects.toThrow("[overflow]");
  expect(await of(Number.NaN).selectExpr("stddev(x) as v").first()).toEqual({ v: Number.NaN });
});

test("a constant with PM fails if DuckDB may convert it implicitly, unless the other operand is a string", async () => {
  const compare = (operand: string) =>
    tutti.sql(
      `select ${operand} = '2026-03-02 03:04:05 PM' as v from unnest([timestamp '2026-03-02 03:04:05']) t(x)`,
      {},
    );
  await expect(compare("x").collect()).rejects.toThrow(/invalid-argument.*AM and PM/);
  expect(await compare("x::varchar").collect()).toEqual([{ v: false }]);
});
