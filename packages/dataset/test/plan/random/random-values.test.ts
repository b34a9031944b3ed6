import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sessionOf } from "../../../src/frame/data-frame-handle.ts";
import { col, createContext, expr, rand, randn, struct, t, type Context, type DataFrame } from "../../../src/index.ts";
import { trainTestSplit } from "../../../src/ml/index.ts";
import { stream } from "../../../src/streaming/index.ts";
import { collectWarnings } from "../../collect-warnings.ts";
import { countIds, valuesOf } from "../order/events.ts";

let tutti: Context;
beforeAll(() => void (tutti = createContext({ engineThreads: 4 })));
afterAll(() => tutti.close());

const numbers = (): DataFrame => tutti.rangeFrame(1000);
const drawn = (): DataFrame => numbers().withColumns(() => ({ key: expr("uuid()"), r: rand() }));
type Use = readonly [name: string, use: (rows: DataFrame) => DataFrame];

test.each<Use>([
  ["a self-join", (rows) => rows.join(rows.select("key"), "key")],
  [
    "a filter after a join of aliases",
    (rows) => rows.alias("a").join(rows.alias("b"), "id").filter(expr("a.key = b.key")),
  ],
  ["a union of two filters", (rows) => rows.filter(expr("r < 0.8")).union(rows.filter(expr("r >= 0.8")))],
  ["a union of two filters in the engine's SQL", (rows) => rows.filter("r < 0.8").union(rows.filter("r >= 0.8"))],
  ["a union of two limits", (rows) => rows.orderBy("r").limit(300).union(rows.orderBy("r").offset(300))],
  [
    "limits in the engine's SQL",
    (rows) => tutti.sql`from ${rows.orderBy("r")} limit 300`.union(tutti.sql`from ${rows.orderBy("r")} offset 300`),
  ],
  ["an intersection in the engine's SQL", (rows) => tutti.sql`from ${rows} intersect from ${rows}`],
  [
    "a recursion",
    (rows) => tutti.sparkSql`with recursive q as (
    select 0 as level, id, r from ${rows} union all select 1, q.id, q.r from q join ${rows} t on q.r = t.r where level = 0
  ) select id from q where level = 1`,
  ],
  ["an intersection", (rows) => rows.intersect(rows)],
  ["a subquery", (rows) => rows.filter(col("key").isIn(rows.select("key")))],
  ["a join in the engine's SQL", (rows) => tutti.sql`select a.id from ${rows} a join ${rows} b using (key)`],
  ["a cached self-join", (rows) => rows.join(rows.select("key"), "key").cache()],
  [
    "WITH",
    () => tutti.sparkSql`with t as (select id, uuid() k from range(1000)) select a.id from t a, t b where a.k = b.k`,
  ],
  [
    "WITH and a filter",
    () => tutti.sparkSql`with t as (select id from range(1000) where rand() < 0.5)
    select id from t where id >= 0 union all select id from range(1000) r where not exists (select 1 from t where t.id = r.id)`,
  ],
  [
    "a join of UUIDs from the engine's SQL",
    () => {
      const rows = numbers().selectExpr("id", "uuid() as key");
      return rows.join(rows.select("key"), "key");
    },
  ],
  [
    "two joins that depend on each other",
    (rows) => {
      const more = rows.withColumn("other", expr("uuid()"));
      return more.join(more.select("other"), "other").join(rows.select("key"), "key");
    },
  ],
  [
    "a part of a split and its input",
    (rows) => {
      const shuffled = rows.orderBy("r");
      const [part] = shuffled.randomSplit([1, 1]) as [DataFrame];
      return shuffled.except(part).union(part);
    },
  ],
])("the uses of a frame share its random values in %s", async (_, use) => {
  expect(await countIds([use(drawn())])).toEqual([1000, 1000]);
});

test.each<Use>([
  ["a union", (rows) => rows.union(rows)],
  [
    "a union of shuffled rows",
    (rows) => {
      const shuffled = rows.orderBy(rand());
      return shuffled.union(shuffled);
    },
  ],
  [
    "a union that is joined with itself",
    (rows) => {
      const both = rows.union(rows);
      return both.join(both.select("key"), "key");
    },
  ],
  [
    "a union of one sample with itself",
    (rows) => {
      const sample = rows.orderBy("key").limit(500);
      return sample.union(sample).union(sample).union(sample);
    },
  ],
  ["a union in the engine's SQL", (rows) => tutti.sql`select * from ${rows} union all select * from ${rows}`],
  [
    "two uses of a column",
    () => {
      const key = expr("uuid()");
      const make = (): DataFrame => numbers().withColumn("key", key).filter(expr("key > ''"));
      return make().union(make());
    },
  ],
])("UUIDs stay distinct in %s", async (_, use) => {
  expect(await use(drawn()).select("key").distinct().count()).toBe(2000);
});

test("shared values are fresh in the next action, and their rows are released", async () => {
  await using own = createContext();
  const rows = own.rangeFrame(10).withColumn("r", rand());
  const joined = rows.join(rows.select("r"), "r");
  expect(new Set([...(await valuesOf(joined, "r")), ...(await valuesOf(joined, "r"))]).size).toBe(20);
  await expect.poll(async () => (await sessionOf(rows).usage()).cachedCount).toBe(0);
});

test("a pivot on random values counts each row in every action", async () => {
  const pivot = tutti
    .rangeFrame(50)
    .withColumn("bucket", expr("int(rand() * 1000)"))
    .groupBy()
    .pivot("bucket")
    .agg(() => ({ rows: expr("count(*)") }));
  for (const row of [await pivot.first(), await pivot.first()])
    expect(Object.values(row ?? {}).reduce((sum: number, cell) => sum + Number(cell), 0)).toBe(50);
});

test.each<Use>([
  ["rand", (rows) => rows.orderBy(rand())],
  ["randn", (rows) => rows.orderBy(randn())],
  ["a column of UUIDs", (rows) => rows.orderBy("key")],
  ["shuffle", (rows) => rows.orderBy(expr("shuffle(sequence(1, 9))"))],
  ["the engine's random()", (rows) => tutti.sql`select * from ${rows} order by random()`],
])("the parts of a split have each row once after a sort by %s", async (_, shuffle) => {
  const rows: DataFrame = shuffle(drawn()).withColumn("label", expr("int(rand() * 2)"));
  const [first, rest] = rows.randomSplit([1, 4]) as [DataFrame, DataFrame];
  expect(await countIds([first, ...rest.randomSplit([1, 1])])).toEqual([1000, 1000]);
  expect(await countIds(Object.values(trainTestSplit(rows, { stratify: "label" })))).toEqual([1000, 1000]);
});

test("a crosstab of random values counts each row", async () => {
  const rows = tutti.rangeFrame(50).select(expr("0").as("a"), expr("int(rand() * 1000)").as("b"));
  const cells = Object.values((await (await rows.stat.crosstab("a", "b")).first()) ?? {});
  expect(cells.reduce((sum: number, cell) => sum + Number(cell), 0)).toBe(50);
});

test("two uses of a stream share its random values, and its batches cause no warning", async () => {
  const directory = path.join(scratchFolder(), "numbers");
  await numbers().write.json(directory);
  const rows = stream(tutti)
    .schema(struct({ id: t.long }))
    .json(directory);
  const both = tutti.sparkSql`with t as (select id, rand() as r from ${rows})
    select id from t where r < 0.5 union all select id from t where r >= 0.5`.join(drawn(), "id");
  const counts: unknown[] = [];
  const sink = async (batch: DataFrame): Promise<void> =>
    void counts.push(await countIds([batch]), (await valuesOf(batch, "r")).length, (await valuesOf(batch, "r")).length);
  const { warnings } = await collectWarnings(
    async () => await (await both.writeTo(sink, { trigger: "available-now" })).finished,
  );
  expect([counts, warnings]).toEqual([[[1000, 1000], 1000, 1000], []]);
});

test("a split fixes random filters, which stay independent", async () => {
  const [all, distinct] = await countIds(drawn().filter(expr("r < 0.5 and rand() < 0.5")).randomSplit([1, 1]));
  expect(distinct).toBe(all);
  expect(Math.abs(all - 250)).toBeLessThan(100);
});

test("samples, other splits and the other columns of a split stay fresh after a random sort", async () => {
  const shuffled = drawn().orderBy("key");
  const sample = shuffled.sample(0.5);
  expect(await valuesOf(sample, "id")).not.toEqual(await valuesOf(sample, "id"));
  const [part, other] = [0, 1].map(() => shuffled.randomSplit([1, 1])[0]) as [DataFrame, DataFrame];
  expect(await valuesOf(part, "id")).not.toEqual(await valuesOf(other, "id"));
  expect(await valuesOf(part, "r")).not.toEqual(await valuesOf(part, "r"));
});

test.each<readonly [string, number, (rows: DataFrame) => Promise<unknown>]>([
  ["return random values", 1, (rows) => rows.select("key").collect()],
  ["filter by them", 1, (rows) => rows.filter("r < 0.5").count()],
  ["sort by them", 1, (rows) => rows.orderBy("r").select("id").collect()],
  ["group by them", 1, (rows) => rows.groupBy("key").count().count()],
  ["count", 0, (rows) => rows.filter("id > 5").orderBy("r").count()],
  ["show", 0, (rows) => rows.show({ print: () => undefined })],
  ["return other columns", 0, (rows) => rows.selectExpr("id + 1").collect()],
  ["read a cache", 0, (rows) => rows.cache().collect()],
  ["use a new frame each", 0, () => drawn().collect()],
  ["read the parts of a split", 0, (rows) => countIds(rows.orderBy("r").randomSplit([1, 1]))],
])("three actions that %s cause %i warnings", async (_, count, action) => {
  const rows = drawn();
  await new Promise(setImmediate);
  const { warnings } = await collectWarnings(async () => [await action(rows), await action(rows), await action(rows)]);
  expect(warnings).toEqual(new Array(count).fill(expect.stringContaining("cache()")));
});

test("each row survives the engine's PIVOT on random values of a frame", async () => {
  const rows = numbers().limit(20).select(expr("int(rand() * 1000)").as("bucket"));
  const counts = await tutti.sql`pivot ${rows} on bucket using count(*)`.first();
  expect(Object.values(counts ?? {}).reduce((sum: number, count) => sum + Number(count), 0)).toBe(20);
});

test("the engine's PIVOT warns of random values that its own text draws", async () => {
  const rows = tutti.sql`pivot (select random() < 0.5 as side from range(9)) on side using count(*)`;
  const { warnings } = await collectWarnings(() => rows.count());
  expect(warnings).toContainEqual(expect.stringContaining("PIVOT without a list"));
});
