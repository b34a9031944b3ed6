import { afterAll, describe, expect, test } from "vitest";
import { col, createContext, expr, struct, t, udf, type Context, type DataFrame } from "../../../src/index.ts";
import { linesOf, sortedLinesOf } from "../../lines-of.ts";

const options = { engineThreads: 4, sqlDialect: "duckdb", failOnWarnings: ["TUTTI_VARYING_ROWS"] } as const;
const whole = createContext(options);
const staged = createContext({ ...options, partitionedPlans: "always", partitionCount: 2 });
afterAll(() => Promise.all([whole.close(), staged.close()]));

/** Returns a table whose rows come in the opposite order in each scan, as they may from racing threads. */
function unorderedTable(tutti: Context): DataFrame {
  const rows = [1, 1e16, -1e16].map((amount, id) => ({ id, shop: 7, amount }));
  const scan = () => ({ splits: [{ part: [...rows.reverse()] }], read: (part: typeof rows) => [part] });
  const schema = struct({ id: t.int, shop: t.int, amount: t.double });
  return tutti.read.from({ name: "unordered", open: () => ({ schema, scan }) });
}

type Change = readonly [name: string, change: (rows: DataFrame) => DataFrame];

test.each<Change>([
  ["a sum of doubles", (rows) => rows.groupBy("shop").agg(() => ({ total: expr("sum(amount)") }))],
  ["first", (rows) => rows.groupBy("shop").agg(() => ({ id: expr("first(id)") }))],
  ["a list", (rows) => rows.agg(() => ({ ids: expr("collect_list(id)") }))],
  ["a limit", (rows) => rows.limit(1)],
  ["a limit among ties", (rows) => rows.orderBy("shop").limit(1)],
  ["row numbers among ties", (rows) => rows.withColumn("n", expr("row_number() over (order by shop)"))],
  ["a sum in the engine's SQL", (rows) => rows.selectExpr("sum(amount) as total")],
])("two uses of %s see the same rows", async (_, change) => {
  const frame = change(unorderedTable(whole));
  expect(await frame.exceptAll(frame).collect()).toEqual([]);
});

describe.each([
  ["in one query", whole],
  ["in stages", staged],
])("dropDuplicates %s", (_place, tutti) => {
  test.each<Change>([
    ["aliases", (kept) => kept.alias("a").join(kept.alias("b"), "id")],
    ["a subquery", (kept) => kept.filter(col("id").isIn(kept.select("id")))],
    ["filters in the engine's SQL", (kept) => kept.filter("id = 0").union(kept.filter("id > 0"))],
    ["the engine's SQL and a frame", (kept) => kept.filter("id >= 0").intersect(kept)],
    [
      "a view",
      (kept) => {
        kept.createOrReplaceTempView("kept");
        return tutti.sql`from kept where id = 0 union all from kept where id > 0`;
      },
    ],
  ])("has the same row for two uses through %s", async (_, use) => {
    expect(await use(unorderedTable(tutti).dropDuplicates("shop")).collect()).toHaveLength(1);
  });

  test("does not let a later filter choose the row", async () => {
    // The refund is in the middle of each task's rows.
    const rows = tutti.sparkSql`select 1 as user, if(id % 10 = 5, 'refunded', 'paid') as state from range(20)`;
    expect(await linesOf(rows.dropDuplicates("user").filter(expr("state = 'refunded'")))).toEqual([]);
  });
});

test("dropDuplicates keeps the first row of a small input, whichever filter follows", async () => {
  const orders = whole.createDataFrame(["new", "paid"].map((state) => ({ id: 1, state }))).dropDuplicates("id");
  expect(await linesOf(orders.filter(expr("state = 'new'")))).toEqual(["1 new"]);
  expect(await linesOf(orders.filter(expr("state = 'paid'")))).toEqual([]);
  expect(await linesOf(orders.filter("state = 'paid'"))).toEqual([]);
});

test("dropDuplicates keeps a whole row, also one with NULL", async () => {
  const rows = whole.sparkSql`select * from values (1, null, 'a'), (1, 5, 'b') t(id, qty, name)`;
  expect(await linesOf(rows.dropDuplicates("id").filter(expr("name > ''")))).toEqual(["1 null a"]);
});

test("a use that numbers the rows of a limit sees the rows of the other use", async () => {
  const top = unorderedTable(whole).orderBy("shop").limit(1);
  expect(await top.sample(1, 1).exceptAll(top).collect()).toEqual([]);
});

test("the engine reads the input of a window once", async () => {
  const totals = whole.sparkSql`select id % 5 as shop, id % 7, sum(id / 10) as total from range(1000) group by 1, 2`;
  const best = totals.withColumn("best", expr("max(total) over (partition by shop)"));
  expect((await best.explain({ analyze: true })).split("== Engine ==")[1]).toMatch(/window/i);
});

test("the uses of a limit over a user's function stay independent", async () => {
  let callCount = 0;
  const next = udf([t.long], t.int, () => (callCount += 1));
  const frame = whole
    .rangeFrame(1)
    .select(next(col("id")).as("n"))
    .limit(1);
  expect(await sortedLinesOf(frame.union(frame))).toEqual(["1", "2"]);
});

test("a query that fails on a row that a later filter removes runs the filter first, and warns", async () => {
  const amounts = (tutti: Context): DataFrame =>
    tutti
      .createDataFrame([
        { id: 1, kind: "sale", text: "5" },
        { id: 2, kind: "note", text: "n/a" },
      ])
      .withColumn("text", expr("int(text)"))
      .dropDuplicates("id");
  await using lenient = createContext();
  expect(await linesOf(amounts(lenient).filter(expr("kind = 'sale'")))).toEqual(["1 sale 5"]);
  const strictly = (condition: string): Promise<string[]> => linesOf(amounts(whole).filter(expr(condition)));
  await expect(strictly("kind = 'sale'")).rejects.toMatchObject({ warningCode: "TUTTI_VARYING_ROWS" });
  await expect(strictly("kind = 'note'")).rejects.toMatchObject({ code: "invalid-cast" });
  expect(await strictly("id = 1")).toEqual(["1 sale 5"]);
});

test("two frames that each have two uses keep their own rows", async () => {
  const twice = (rows: DataFrame): DataFrame => rows.union(rows);
  const both = twice(whole.rangeFrame(9).limit(1)).union(twice(whole.rangeFrame(9).limit(2)));
  expect(await sortedLinesOf(both)).toEqual(["0", "0", "0", "0", "1", "1"]);
});

test("two uses of a correlated subquery with a limit each see their outer row", async () => {
  const next: DataFrame = whole.sparkSql`
    select (select b.id from range(9) b where b.id > a.id order by b.id limit 1) as low,
      1 + (select b.id from range(9) b where b.id > a.id order by b.id limit 1) as high
    from range(2) a`;
  expect(await sortedLinesOf(next)).toEqual(["1 2", "2 3"]);
});
