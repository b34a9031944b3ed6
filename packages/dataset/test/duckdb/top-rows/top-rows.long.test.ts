import { createPrng } from "@tutti/stdx";
import { scaledSeeds, scratchFolder } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { unrepeatableName } from "../../../src/duckdb/top-rows/select-syntax.ts";
import { col, createContext, expr, t, udf, type DataFrame } from "../../../src/index.ts";
import { engineRows } from "../../plan/engine/engine-settings.ts";

const tutti = createContext({ sqlDialect: "duckdb" });
const directory = `${scratchFolder()}/orders`;
const rows: DataFrame = tutti.sparkSql`
  select id, id % 3 as shop, nullif(id, 7) as at, md5(string(id)) as note from range(250000)`;
const cache = rows.alias("cached").cache();
beforeAll(() => rows.write.parquet(directory));
afterAll(() => tutti.close());

const orders = (): DataFrame => tutti.read.parquet(directory);
const idsOf = async (frame: DataFrame): Promise<number[]> => (await frame.collect()).map(({ id }) => Number(id));

async function scanCountOf(frame: DataFrame): Promise<number> {
  return (await frame.explain({ sql: true })).split("read_parquet(").length - 1;
}

const newest = [249_999, 249_998];
const lastOfShops = [249_997, 249_998, 249_999];
const latest = 'row_number() over (partition by shop order by "at" desc)';

const numbered = (table: DataFrame): DataFrame => tutti.sql(`select *, ${latest} as n from :table`, { table });

const queries: [string, (table: DataFrame) => DataFrame, number[]][] = [
  ["methods", (table) => table.orderBy(col("at").desc()).limit(2), newest],
  ["NULL first", (table) => table.orderBy("at").limit(2), [7, 0]],
  ["a filter in the engine's SQL", (table) => table.filter("shop = 1").orderBy(col("at").desc()).limit(1), [249_997]],
  ["fewer rows than the limit", (table) => table.filter("id in (7, 8)").orderBy(col("at").desc()).limit(5), [8, 7]],
  [
    "a text",
    (table) => tutti.sql`select * from ${table} o where o.shop < ${2} order by id desc limit 2`,
    [249_999, 249_997],
  ],
  ["a position", (table) => tutti.sql`select note, shop, id from ${table} order by 3 desc limit 2`, newest],
  ["an alias", (table) => tutti.sql`select id, note, "at" as shop from ${table} order by shop desc limit 2`, newest],
  ["an alias beside a star", (table) => tutti.sql`select *, id as n from ${table} order by n desc limit 2`, newest],
  ["a later page", (table) => table.orderBy(col("id").desc()).offset(3000).limit(2), [246_999, 246_998]],
  ["a page behind NULL", (table) => table.orderBy("at").offset(60).limit(2), [60, 61]],
  ["a page behind the end", (table) => table.filter("id < 70").orderBy("at").offset(80).limit(2), []],
  ["two columns", (table) => table.select("id", "note").orderBy(col("id").desc()).limit(2), newest],
  ["a filter after the sort", (table) => table.orderBy(col("id").desc()).filter(col("shop").eq(1)).limit(1), [249_997]],
  [
    "an inserted limit and offset",
    (table) => tutti.sql`select * from ${table} order by id desc limit ${2} offset ${60n}`,
    [249_939, 249_938],
  ],
  ["a limit after a sorted text", (table) => tutti.sql`select * from ${table} order by id desc`.limit(2), newest],
  ["FETCH", (table) => tutti.sql`select o.* from ${table} o order by o.id desc fetch first 2 rows only`, newest],
  [
    "a subquery",
    (table) => tutti.sql`from (select *, upper(note) from ${table} where shop = 1) s order by s.id desc limit 1`,
    [249_997],
  ],
  [
    "a chain of WITH",
    (table) =>
      tutti.sql`with a as (from ${table} where shop = 1), b as (select id, note from a) from b order by id desc`.limit(
        1,
      ),
    [249_997],
  ],
  [
    "an inserted bound of QUALIFY",
    (table) =>
      tutti.sql`from ${table} where shop = 0 qualify row_number() over (partition by shop order by id) <= ${1}`,
    [0],
  ],
  ["a key with ties", (table) => table.orderBy(col("shop").desc()).limit(2).selectExpr("shop as id", "note"), [2, 2]],
  ["two keys", (table) => table.orderBy("shop", col("at").desc()).limit(2), [249_999, 249_996]],
  ["two keys with NULL", (table) => table.filter("shop > 0").orderBy("shop", "at").limit(2), [7, 1]],
  ["a computed offset", (table) => tutti.sql`from ${table} order by id limit ${2} offset (${41} - 1) * ${2}`, [80, 81]],
  ["a filter after a numbered text", (table) => numbered(table).filter(col("n").eq(1)).orderBy("id"), lastOfShops],
  ["a text after a numbered text", (table) => numbered(table).filter("n = 1").orderBy("id"), lastOfShops],
  [
    "a join with a numbered text",
    (table) =>
      tutti.sql`select o.* from range(3) s(shop) left join ${numbered(table)} o on o.shop = s.shop and o.n = 1 order by id`,
    lastOfShops,
  ],
  [
    "a number after a query of WITH",
    (table) => tutti.sql(`with a as (from :table where id > 9) from a qualify ${latest} = 1 order by id`, { table }),
    lastOfShops,
  ],
  [
    "QUALIFY",
    (table) => tutti.sql(`from :table where shop <> 1 qualify ${latest} = 1 order by id desc`, { table }),
    newest,
  ],
  [
    "a numbered subquery",
    (table) =>
      tutti.sql(`from (select *, ${latest} as n from :table) where n <= 2 and shop < 1 order by id`, { table }),
    [249_996, 249_999],
  ],
];

test.each(queries)("top rows by %s come from a scan of their keys first", async (_, query, ids) => {
  expect(await scanCountOf(query(orders()))).toBeGreaterThan(1);
  expect(await idsOf(query(orders()))).toEqual(ids);
});

test.each(queries)("top rows by %s are the same in a large cache", async (_, query, ids) => {
  expect(await idsOf(query(cache))).toEqual(ids);
});

test.each(scaledSeeds(3))("top rows by a computed key are the first of a whole sort, with seed %i", async (seed) => {
  const prng = createPrng(seed);
  const operand = ["id", "nullif(at % 5000, 7) * shop", "hash(note)"][seed % 3];
  const key = expr(`(${operand}) % ${1 + prng.nextBelow(5000)}`);
  const [offset, count] = [prng.nextBelow(20), 1 + prng.nextBelow(30)];
  const some = orders().filter(col("id").lt(prng.nextBelow(30_000)));
  const wide = some.withColumns(() => ({ a: expr("upper(note)"), b: expr("id + 1") }));
  for (const sorted of [wide.orderBy(key), wide.withColumn("key", key).orderBy(col("key").desc())]) {
    const page = sorted.offset(offset).limit(count);
    expect(await scanCountOf(page)).toBe(2);
    expect(await page.collect()).toEqual((await sorted.limit(60).collect()).slice(offset, offset + count));
  }
});

test("a sort with a limit reads the last rows of a large cache first", async () => {
  const profile = await cache.orderBy(col("id").desc()).limit(2).explain({ analyze: true });
  expect(profile.split("== Profile ==")[1]).toContain("rowid");
});

test.each<[string, number[]]>([
  ["from (from :table) where shop = 1 order by id desc limit 1", [249_997]],
  ["select -id as id from (from :table) order by id desc limit 1", [0]],
  ["from (select -id as id, note, shop from :table) order by id desc limit 1", [0]],
  ["select * replace (-id as id) from (from :table) order by id desc limit 1", [0]],
  ["select count(*) over () as id from (from :table) order by shop limit 1", [250_000]],
  ["select distinct shop as id, shop from (from :table) order by shop desc limit 2", [2, 1]],
  ["from (from (from :table) offset 249998) order by id limit 1", [249_998]],
  ["with a as (from :table) select (select count(*) from a) as id from a order by shop limit 1", [250_000]],
])("in `%s`, the outer query gets all rows that it needs", async (text, ids) => {
  expect(await idsOf(tutti.sql(text, { table: orders() }))).toEqual(ids);
});

test("a key is not taken for the column whose name the engine gives to a duplicate", async () => {
  const file = `${directory}-duplicates`;
  await rows.selectExpr("*", "-id as id_1").write.parquet(file);
  const first = tutti.sql`select id_1 from (select id, * from ${tutti.read.parquet(file)}) order by id_1 limit 1`;
  expect(await first.first()).toEqual({ id_1: 0n });
});

test.each([
  "(values (1)) a(n) join (values (1)) b(n) using (n), :ranks where n = 1",
  "(values (1)) a(n) natural join (values (1)) b(n) join :ranks on n = 1",
])("in `%s`, the column of other tables is not taken for the row number", async (tables) => {
  const total = tutti.sql(`select count(*) as id from ${tables}`, { ranks: numbered(orders()) });
  expect(await idsOf(total)).toEqual([250_000]);
});

test("the name that the engine gives to a duplicate is not taken for the row number", async () => {
  const text = `select count(*) as id from (select *, shop, ${latest} as shop_1 from :table) where shop_1 = 1`;
  expect(await idsOf(tutti.sql(text, { table: orders() }))).toEqual([83_333]);
});

test("each of two queries for top rows in one text scans its keys first", async () => {
  const ends = tutti.sql`
    from ((from ${orders()} order by id limit 1) union all (from ${orders()} order by id desc limit 1)) order by id`;
  expect((await ends.explain({ sql: true })).split("tutti_keys AS").length - 1).toBe(2);
  expect(await idsOf(ends)).toEqual([0, 249_999]);
});

test("the latest row of one partition is found without a scan of all partitions", async () => {
  const last = numbered(orders()).filter(col("n").eq(1).and(col("shop").eq(1)));
  expect(await scanCountOf(last)).toBe(1);
  expect(await idsOf(last)).toEqual([249_997]);
});

test("a limit after a text applies only to its outermost sort", async () => {
  const total = tutti.sql`select count(*) as id from (from ${orders()} order by id desc)`;
  expect(await idsOf(total.limit(2))).toEqual([250_000]);
});

test("a condition may read an outer table that has the name of a column", async () => {
  const last = tutti.sql`
    select (select id from ${orders()} sales where sales.shop = shop.id order by id desc limit 1) as id
    from range(2) shop(id) order by shop.id`;
  expect(await idsOf(last)).toEqual([249_999, 249_997]);
});

test.each<[string, (table: DataFrame) => DataFrame]>([
  ["methods", (table) => table.withColumn("n", expr("cast(big as int)")).orderBy(col("id").desc()).limit(2)],
  ["Spark SQL", (table) => tutti.sparkSql`select id, cast(big as int) from ${table} order by id desc limit 2`],
  ["the engine's SQL", (table) => tutti.sql`select id, big::int from ${table} where id <> 5 order by id desc limit 2`],
])("in %s, the error of a cast below the top rows names its remedy", async (name, query) => {
  const file = `${directory}-${name}`;
  await tutti.sparkSql`select id, if(id = 0, 5000000000, id) as big from range(100)`.write.parquet(file);
  for (const table of [tutti.read.parquet(file), tutti.read.parquet(file).cache()]) {
    await expect(idsOf(query(table))).rejects.toThrow(/\[overflow\][^]*tryCast/);
    expect(await idsOf(query(table.filter(col("id").gt(0))))).toEqual([99, 98]);
  }
});

test("a cast in an aggregate fails with its own error, also below a sort with a limit", async () => {
  const totals = tutti.sql`select count(*), sum(note::int) from ${orders()} order by 1 limit 1`;
  await expect(totals.collect()).rejects.toMatchObject({ code: "invalid-cast" });
});

const same = udf([t.long], t.long, (value) => value);

test.each<[string, (table: DataFrame) => DataFrame]>([
  ["a user's function", (table) => table.filter(same(col("id")).gt(0))],
  ["ids", (table) => table.withColumn("n", expr("monotonically_increasing_id()"))],
  ["explode", (table) => table.selectExpr("*", "unnest([1, 2]) as n")],
])("the rows after %s are read once", async (_, step) => {
  expect(await scanCountOf(step(orders()).orderBy("at").limit(2))).toBe(1);
});

test("each function of the engine that multiplies rows or draws values is known", async () => {
  const names = await engineRows(`SELECT DISTINCT function_name FROM duckdb_functions()
    WHERE regexp_matches(macro_definition, '(?i)\\b(unnest|unlist|random|uuid\\w*)"?\\(')
      AND function_type = 'macro' AND NOT starts_with(function_name, 'tutti_')`);
  expect(names.length).toBeGreaterThan(0);
  expect(names.map(String).filter((name) => !unrepeatableName.test(name))).toEqual([]);
});
