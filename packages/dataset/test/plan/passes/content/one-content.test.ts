import { afterAll, describe, expect, test } from "vitest";
import { col, createContext, expr, struct, t, udf, type Context, type DataFrame } from "../../../../src/index.ts";
import { linesOf, sortedLinesOf } from "../../../lines-of.ts";

const options = { engineThreads: 4, sqlDialect: "duckdb" } as const;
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

const engineSql = (text: string): DataFrame => whole.sql(Object.assign([text], { raw: [text] }));
const enginePlanOf = async (frame: DataFrame) => (await frame.explain({ analyze: true })).split("== Profile ==")[1];

describe("the engine reads the input of a window once if it can vary", () => {
  const sums =
    "select id % 5 as shop, id % 7 as item, sum(id / 10) as total from (select 1.0::double * range as id from range(99))";
  const totals = (): DataFrame => engineSql(`${sums} group by 1, 2`);
  const allRows = "partition by shop order by item rows between unbounded preceding and unbounded following";
  test.each<[string, () => DataFrame]>([
    ["a column", () => totals().withColumn("best", expr("max(total) over (partition by shop)"))],
    ["a sorted window over all rows", () => totals().withColumn("best", expr(`max(total) over (${allRows})`))],
    ["a text over a frame", () => totals().selectExpr("max(total) over (partition by shop)")],
    [
      "a named window in a text",
      () =>
        engineSql(
          `select max(total) over w, min(total) over w from (${sums} group by 1, 2) window w as (partition by (shop))`,
        ),
    ],
    [
      "a text with GROUP BY ALL",
      () =>
        whole.sql`select range % 5 as shop, range % 7, max(sum(range / 3)) over (partition by count(*)) from range(99) group by all`,
    ],
    [
      "a window over the groups of Spark SQL",
      () => whole.sparkSql`select max(sum(id / 3)) over (partition by id % 5) from range(99) group by id % 5, id % 7`,
    ],
    [
      "a user's function",
      () =>
        whole
          .rangeFrame(9)
          .select(udf([t.long], t.int, Number)(col("id")).as("n"))
          .withColumn("all", expr("count(*) over (partition by n)")),
    ],
  ])("%s", async (_, frameOf) => {
    expect(await enginePlanOf(frameOf())).toMatch(/ Window /);
  });

  test("and joins any other input with its groups", async () => {
    const sales: DataFrame = whole.sparkSql`select id, id % 5 as shop from range(99)`;
    expect(await enginePlanOf(sales.withColumn("last", expr("max(id) over (partition by shop)")))).not.toMatch(
      / Window /,
    );
    expect(await enginePlanOf(sales.selectExpr("sum(id) over (partition by shop)"))).not.toMatch(/ Window /);
  });
});

describe("a limit over a user's function", () => {
  const counted = (): DataFrame => {
    let callCount = 0;
    const next = udf([t.long], t.int, () => (callCount += 1));
    return whole
      .rangeFrame(1)
      .select(next(col("id")).as("n"))
      .limit(1);
  };

  test("has one content for all its uses", async () => {
    const frame = counted();
    expect(await sortedLinesOf(frame.filter(expr("n % 2 = 0")).union(frame.filter(expr("n % 2 = 1"))))).toEqual(["1"]);
  });
});

test.each([
  ["columns", (year: number) => expr(`year = ${year} and total > 0`)],
  ["the engine's SQL", (year: number) => `year = ${year}`],
])("in stages, a shared step computes only the keys that filters in %s want", async (_, isYear) => {
  const sales: DataFrame = staged.sparkSql`select int(2022 + id) as year, if(id = 0, 'n/a', string(id)) as amount from range(3)`;
  const totals: DataFrame = sales.groupBy("year").agg(expr("sum(double(amount))").as("total"));
  const of = (year: number): DataFrame => totals.filter(isYear(year) as string);
  expect(await sortedLinesOf(of(2023).union(of(2024)))).toEqual(["2023 1", "2024 2"]);
});

test("a filter does not choose the rows of dropDuplicates because a cast fails on another key", async () => {
  const orders = whole.createDataFrame([
    { id: 1, state: "open", text: "5" },
    { id: 1, state: "paid", text: "5" },
    { id: 2, state: "open", text: "n/a" },
  ]);
  const paid = (value: string): DataFrame =>
    orders.orderBy("state").withColumn("text", expr(value)).dropDuplicates("id").filter(expr("state = 'paid'"));
  expect(await linesOf(paid("int(text)"))).toEqual([]);
  expect(await linesOf(paid("try_cast(text as int)"))).toEqual([]);
});

test("a filter on the keys of dropDuplicates runs before the casts of other columns", async () => {
  const rows = whole.createDataFrame([
    { id: 1, text: "5" },
    { id: 2, text: "n/a" },
  ]);
  const unique = rows.withColumn("text", expr("int(text)")).dropDuplicates("id");
  expect(await linesOf(unique.filter(expr("id = 1")))).toEqual(["1 5"]);
});

test("a verbose plan shows the passes that have changed it", async () => {
  const rows = whole.sparkSql`select id, id % 2 as k from range(9)`.dropDuplicates("k").filter(expr("id > 1"));
  const text = await rows.explain({ verbose: true });
  expect(text).toMatch(/== After pass: break ties ==\n[^=]*Aggregate by k: min_by/);
  expect(text).not.toContain("fix draws");
  expect(await rows.explain()).not.toContain("After pass");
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

test.each<Change>([
  ["dropDuplicates", (rows) => rows.dropDuplicates("shop")],
  ["a page", (rows) => rows.orderBy("shop").limit(5)],
  ["a random filter", (rows) => rows.filter("id < 100").filter(expr("rand() < 0.5"))],
])("%s keeps its rows when the cache below it is unpersisted", async (_, change) => {
  const cached = whole.sparkSql`select id % 20 as shop, id from range(7, 150000)`.cache();
  const rows = change(cached);
  const before = await sortedLinesOf(rows);
  await cached.unpersist();
  expect(await sortedLinesOf(rows)).toEqual(before);
  // A frame that is derived afterwards stores nothing.
  expect(await change(cached).explain()).not.toContain("Kept");
});
