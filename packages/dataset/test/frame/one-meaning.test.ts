import { readdir } from "node:fs/promises";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { col, createContext, expr, hash, interval, lit, month, struct, t, type DataFrame } from "../../src/index.ts";

const tutti = createContext({ timeZone: "America/New_York" });
const duck = createContext({ sqlDialect: "duckdb" });
afterAll(() => Promise.all([tutti.close(), duck.close()]));

async function valuesOf(frame: Pick<DataFrame, "collect">): Promise<unknown[]> {
  return (await frame.collect()).flatMap((row) => Object.values(row));
}

const users = [{ mail: "ada@example.org" }];

test("a text is Spark SQL, unless the context chooses DuckDB's", async () => {
  const part = "split(mail, '@')[1] as part";
  expect(await valuesOf(tutti.createDataFrame(users).selectExpr(part))).toEqual(["example.org"]);
  expect(await valuesOf(duck.createDataFrame(users).selectExpr(part))).toEqual(["ada"]);
});

test.each<[string, (files: DataFrame) => DataFrame]>([
  ["syntax", () => tutti.sql`select [1, 2] as list`],
  ["a function", (files) => files.selectExpr("strftime(now(), '%Y')")],
  ["a type in a filter", (files) => files.filter("id::hugeint > 0")],
  ["a column", (files) => tutti.sql`select rowid from ${files}`],
])("the error for %s of DuckDB names the option", async (_, query) => {
  const directory = path.join(scratchFolder(), "ids");
  await tutti.rangeFrame(1).write.parquet(directory);
  await expect(async () => await query(tutti.read.parquet(directory)).collect()).rejects.toThrow(
    'sqlDialect: "duckdb"',
  );
});

test("hash has Spark's value in columns, expr and texts", async () => {
  const frame = tutti.rangeFrame(1).select(hash(lit("Spark")).as("a"), expr("hash('Spark')").as("b"));
  expect(await valuesOf(frame.selectExpr("*", "hash('Spark') as c"))).toEqual([228_093_765, 228_093_765, 228_093_765]);
});

test("a template keeps the backslash of a pattern", async () => {
  // oxlint-disable-next-line no-useless-escape -- The escape is the subject.
  expect(await valuesOf(tutti.sql`select regexp_extract('a12', r'(\d+)', 1), '\x41\u{42}\\\\'`)).toEqual([
    "12",
    "AB\\",
  ]);
});

test("a returned date is a date when it comes back, also from a thread", async () => {
  await using threaded = createContext({ threads: 1, timeZone: "America/New_York" });
  const days = threaded.sql<{ day: Date }>`select explode(array(date '2024-03-01', date '1960-03-01')) as day`;
  const rows = await days.collect();
  expect(rows[0]).toStrictEqual({ day: new Date("2024-03-01") });
  const moved = await threaded
    .parallelize(rows)
    .map((row) => row)
    .collect();
  for (const { day } of [...rows, ...moved]) expect(await valuesOf(days.limit(1).select(month(lit(day))))).toEqual([3]);
  expect(await threaded.createDataFrame(moved).join(days, "day").count()).toBe(2);
  expect(await valuesOf(days.limit(1).select(month(lit(new Date("2024-03-01")))))).toEqual([2]);
});

test("a filter with a subquery keeps a sort, also after new columns and a limit", async () => {
  for (const context of [tutti, duck]) {
    const players: DataFrame = context.sparkSql`select id, id * 17 % 41 as score from range(40)`;
    const ranked = players.orderBy(col("score").desc()).limit(30).withColumn("bonus", expr("score * 2"));
    const members = ranked.filter("id in (select * from range(200000))");
    expect(await valuesOf(members.limit(3).select("score"))).toEqual([40n, 39n, 38n]);
  }
});

test("a month is not 30 days in a product or a correlated subquery", async () => {
  const ends = [new Date("2021-04-13"), new Date("2021-04-12")];
  const Start = struct({ start: t.date });
  const [starts, ofDuck] = [tutti, duck].map(
    (one) => one.createDataFrame([{ start: new Date("2021-03-13") }], Start) as DataFrame,
  ) as [DataFrame, DataFrame];
  expect(
    await valuesOf(starts.selectExpr("start + make_interval(0, 1) a", "start + make_interval(0, 0, 0, 2 * 15) b")),
  ).toEqual(ends);
  expect(
    await valuesOf(
      starts.selectExpr("start + make_interval(0, 1) a", "start + make_interval(0, 0, 0, length(repeat('x', 30))) b"),
    ),
  ).toEqual(ends);
  expect(
    await valuesOf(
      starts.selectExpr(
        "date(timestamp(start) + interval 1 month) a",
        "date(timestamp(start) + 30 * interval 1 day) b",
      ),
    ),
  ).toEqual(ends);
  expect(
    await valuesOf(ofDuck.selectExpr("(start + interval 1 month)::date a", "(start + 30 * interval 1 day)::date b")),
  ).toEqual(ends);
  const terms = [
    { id: 1, term: interval({ months: 1 }) },
    { id: 2, term: interval({ days: 30 }) },
  ];
  const plans = tutti.createDataFrame(terms);
  expect(
    await valuesOf(tutti.sql`select (select max(start + p.term) from ${starts}) from ${plans} p order by id`),
  ).toEqual(ends);
});

test("the integers of objects are printed without a point", async () => {
  const rows = tutti.createDataFrame([{ id: -7, year: 2024, cents: 12_345_678 }]);
  const directory = path.join(scratchFolder(), "years");
  await rows.write.partitionBy("year").csv(directory);
  expect(await readdir(directory)).toContain("year=2024");
  expect(String(await rows.write.toBuffer("csv"))).toBe("id,year,cents\n-7,2024,12345678\n");
  expect(await valuesOf(rows.selectExpr("concat(year, '')", "string(id / 2)"))).toEqual(["2024", "-3.5"]);
});

test("three forms of PySpark work", async () => {
  const users: DataFrame = tutti.sql`select 1 as user_id, 'a' as name, null as note`;
  expect(await users.na.drop({ subset: ["name"] }).count()).toBe(1);
  const joined = users.alias("a").join(users.select("user_id").alias("b"), col("a.user_id").eq(col("b.user_id")));
  expect(await joined.drop("b.user_id").first()).toEqual({ user_id: 1, name: "a", note: null });
  expect(await users.selectExpr("stack(2, 'x', 1, 'y', 2) as (a, b)").collect()).toEqual([
    { a: "x", b: 1 },
    { a: "y", b: 2 },
  ]);
});

test("two quotes in a string are one quote", async () => {
  const people = tutti.createDataFrame([{ name: "O'Brien" }, { name: "OBrien" }]);
  expect(await valuesOf(people.filter("name = 'O''Brien'"))).toEqual(["O'Brien"]);
  expect(await valuesOf(people.limit(1).selectExpr("'''' as quote"))).toEqual(["'"]);
  const strings = tutti.sql`select 'it''s' a, "a""b" b, 'a""b' c, '' d, 'a' 'b' e, r'a''b' f`;
  expect(await valuesOf(strings)).toEqual(["it's", 'a"b', 'a""b', "", "ab", "ab"]);
});

test.each([
  ["NULL keys", "select a from values (cast(null as int)) as t(a) group by a"],
  ["no keys", "select max(a) as a from values (cast(null as int)) as t(a)"],
  ["the same positions", "select a from values (cast(null as int)) as t(a)"],
])("the unmatched rows of a full join of sides with %s get different ids", async (_, side) => {
  const ids = await valuesOf(tutti.sql(`select uuid() as id from (${side}) x full join (${side}) y on x.a = y.a`));
  expect(new Set(ids).size).toBe(2);
});
