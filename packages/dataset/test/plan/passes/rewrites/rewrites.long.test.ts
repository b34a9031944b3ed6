import { writeFile } from "node:fs/promises";
import path from "node:path";
import { scaled, scratchFolder } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { QueryScope } from "../../../../src/base/queries/query-scope.ts";
import { sessionOf } from "../../../../src/frame/data-frame-handle.ts";
import { planOf } from "../../../../src/frame/frame-plan.ts";
import { col, createContext, expr, type DataFrame } from "../../../../src/index.ts";
import { restrictedColumns } from "../../../../src/plan/passes/rewrites/restricted-columns.ts";
import { checkRewrites } from "./check-rewrites.ts";

const tutti = createContext();
const directory = scratchFolder();

async function createTable(name: string, query: string): Promise<void> {
  await tutti.sparkSql(query).write.parquet(path.join(directory, name));
  tutti.read.parquet(path.join(directory, name)).createOrReplaceTempView(name);
}

beforeAll(async () => {
  await createTable("sales", "SELECT id % 100 AS item, id div 10000 AS day, rand(1) AS x FROM range(600000)");
  await createTable("items", "SELECT id, concat('kind ', id % 2) AS kind FROM range(100)");
  await createTable("few", "SELECT * FROM items WHERE id < 3");
});

afterAll(() => tutti.close());

async function countInSql(query: string, text: string): Promise<number> {
  return (await tutti.sparkSql(query).explain({ sql: true })).split(text).length - 1;
}

test("random queries return the same rows with and without each rewrite", async () => {
  for (const [name, times] of await checkRewrites({ numRuns: scaled(10), seed: 1 }))
    expect(times, name).toBeGreaterThan(0);
});

test("a large file is grouped before a lookup, but not before a join or a filter that drops rows", async () => {
  const byKind = (table: string): string =>
    `SELECT kind, count(*) AS n FROM sales JOIN ${table} ON item = id GROUP BY 1 ORDER BY 1`;
  expect(await countInSql(byKind("items"), "GROUP BY")).toBe(2);
  expect(await countInSql(byKind("few"), "GROUP BY")).toBe(1);
  expect(await countInSql(`SELECT * FROM (${byKind("items")}) WHERE kind = 'kind 0'`, "GROUP BY")).toBe(1);
  expect(await tutti.sparkSql(byKind("items")).collect()).toEqual([
    { kind: "kind 0", n: 300_000n },
    { kind: "kind 1", n: 300_000n },
  ]);
});

test("a window among the aggregates runs over the groups", async () => {
  const groups = tutti.sparkSql("SELECT * FROM sales JOIN items ON item = id").groupBy("kind");
  expect(await groups.agg(() => ({ n: expr("count(*) OVER ()") })).collect()).toMatchObject([{ n: 2n }, { n: 2n }]);
});

test.each(["double('1x')", "CAST(99.9 AS decimal(2,0))", "tinyint(300)", "date('2023-02-30')"])(
  "%s does not fail in a branch that no row takes",
  async (value) => {
    const query = `SELECT max(CASE WHEN kind = '' THEN ${value} END) AS n FROM sales JOIN items ON item = id GROUP BY kind`;
    expect(await tutti.sparkSql(query).collect()).toEqual([{ n: null }, { n: null }]);
  },
);

test("a node that a plan reads many times lists each restricted column once", async () => {
  let frame = tutti.sparkSql("SELECT item, day FROM sales");
  for (let round = 0; round < 5; round += 1) frame = frame.union(frame).distinct();
  const plan = await sessionOf(frame).analyze(planOf("test", frame.filter(expr("item > day"))), QueryScope.root());
  expect(Math.max(...Array.from(restrictedColumns(plan).values(), ({ length }) => length))).toBe(2);
});

test("rows are filtered before a rank only if few values must stay in memory", async () => {
  const best = (count: number): string => `SELECT * FROM (SELECT rank() OVER (PARTITION BY item ORDER BY x) AS place
    FROM (SELECT * FROM sales UNION ALL SELECT * FROM sales)) WHERE place <= ${count}`;
  expect(await countInSql(best(10), "MATERIALIZED")).toBe(2);
  expect(await countInSql(best(250), "MATERIALIZED")).toBe(0);
});

const newestOf: readonly [string, (rows: DataFrame) => DataFrame][] = [
  [
    "a window",
    (rows) =>
      rows.withColumn("n", expr("row_number() over (partition by item order by day desc)")).filter("n = 1 and x >= 0"),
  ],
  ["dropDuplicates", (rows) => rows.orderBy(col("day").desc()).withColumn("y", expr("x + 1")).dropDuplicates("item")],
  [
    "a lateral join",
    (rows) =>
      tutti.sparkSql`SELECT s.* FROM items i, LATERAL (SELECT * FROM ${rows} WHERE item = i.id ORDER BY day DESC LIMIT 1) s`,
  ],
  [
    "a subquery",
    (rows) =>
      tutti.sparkSql`SELECT (SELECT day FROM ${rows} WHERE item = i.id ORDER BY day DESC LIMIT 1) AS day FROM items i`,
  ],
];

test.each(newestOf)(
  "the newest row of each key by %s needs no sort of all rows, also in a cache",
  async (_, newest) => {
    const cache = tutti.table("sales").alias("cached").cache();
    for (const rows of [tutti.table("sales"), cache]) {
      expect(await newest(rows).explain({ analyze: true })).toMatch(/Cte shared_/);
      expect((await newest(rows).collect()).map(({ day }) => day)).toEqual(Array.from({ length: 100 }, () => 59n));
    }
    await cache.unpersist();
  },
);

test("the ties of the newest rows are the same with and without the rewrite", async () => {
  const numbered = tutti
    .table("sales")
    .withColumn("n", expr("row_number() over (partition by item order by day desc)"));
  const firsts = async (condition: string): Promise<unknown> => numbered.filter(condition).orderBy("item").collect();
  expect(await firsts("n = 1")).toEqual(await firsts("n + 1 = 2"));
  const kept = tutti.table("sales").orderBy(col("day").desc()).dropDuplicates("item");
  expect(await kept.collect()).toEqual(await tutti.table("sales").filter("day = 59").take(100));
});

test("the newest rows of a few keys are found without a search of all keys", async () => {
  const numbered = "(SELECT *, row_number() OVER (PARTITION BY item ORDER BY x) AS n FROM sales)";
  expect(await countInSql(`SELECT * FROM ${numbered} WHERE n = 1 AND item = 7`, "MATERIALIZED")).toBe(0);
  const lookup = "(SELECT x FROM sales WHERE item = f.id ORDER BY x LIMIT 1)";
  expect(await countInSql(`SELECT ${lookup} FROM few f`, "MATERIALIZED")).toBe(0);
});

test("the last rows and a late page of a file are found by their positions", async () => {
  const sales = tutti.table("sales").select("item", "day");
  const last = [98n, 99n].map((item) => ({ item, day: 59n }));
  expect(await sales.tail(2)).toEqual(last);
  expect(await sales.offset(599_998).collect()).toEqual(last);
  expect(await sales.offset(599_998).take(1)).toEqual(last.slice(0, 1));
  expect(await sales.filter("item > 97").offset(11_998).collect()).toEqual(last);
  expect(await sales.offset(599_998).explain({ sql: true })).not.toContain("OFFSET");
});

test("rows are not filtered before a rank if each row group has other keys", async () => {
  await createTable("visits", "SELECT md5(string(id div 500)) AS who, rand(1) AS x FROM range(600000)");
  const query =
    "SELECT * FROM (SELECT rank() OVER (PARTITION BY who ORDER BY x) AS place FROM visits) WHERE place <= 100";
  expect(await countInSql(query, "MATERIALIZED")).toBe(0);
});

test("an aggregate does not fail on rows that its join drops", async () => {
  await createTable("lines", "SELECT id % 9 AS item FROM range(1000)");
  await writeFile(path.join(directory, "kinds.csv"), "id,kind\n1,a\n2,a\n");
  const kinds = tutti.read.csv(path.join(directory, "kinds.csv"));
  const sums = tutti.sparkSql`SELECT kind, sum(2 / item) AS s FROM lines JOIN ${kinds} ON item = id GROUP BY 1`;
  expect(await sums.collect()).toEqual([{ kind: "a", s: 333 }]);
});

test("a window among the aggregates runs over the groups of all partitions", async () => {
  await using parts = createContext({ partitionedPlans: "always" });
  const groups = parts.sparkSql("SELECT id % 8 AS k FROM range(100)").groupBy("k");
  expect(
    await groups
      .agg(() => ({ n: expr("sum(count(*)) OVER ()") }))
      .select("n")
      .distinct()
      .collect(),
  ).toEqual([{ n: 100n }]);
});
