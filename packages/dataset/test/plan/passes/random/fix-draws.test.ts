import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { sessionOf } from "../../../../src/frame/data-frame-handle.ts";
import { createContext, expr, rand, type DataFrame } from "../../../../src/index.ts";
import { countIds, valuesOf } from "../order/events.ts";

const tutti = createContext({ sqlDialect: "duckdb" });
afterAll(() => tutti.close());

// With this many rows, no test passes or fails by chance.
const numbers = (): DataFrame => tutti.rangeFrame(400);
type Use = readonly [name: string, use: (rows: DataFrame) => DataFrame];

const samples: readonly Use[] = [
  ["a filter", (rows) => rows.filter(rand().lt(0.5))],
  ["two values of one condition", (rows) => rows.filter(rand().lt(rand()))],
  ["a sort", (rows) => rows.orderBy(rand()).limit(200)],
  ["the rows of a join", (rows) => rows.join(numbers(), "id").filter(rand().lt(0.5))],
  [
    "a correlated subquery",
    (rows) =>
      tutti.sparkSql`select id from ${rows} a where exists (select 1 from range(400) b where b.id = a.id and rand() < 0.5)`,
  ],
  ["a lambda", (rows) => rows.filter(expr("exists(array(id), x -> rand() + x < id + 0.5)"))],
  ["a join", (rows) => rows.join(numbers().toDF("other"), expr("id = other and rand() < 0.5"))],
  ["the engine's SQL", (rows) => rows.filter("random() < 0.5")],
];

async function idsOf(frame: DataFrame): Promise<number[]> {
  return (await valuesOf(frame, "id")).sort((a, b) => a - b);
}

test.each(samples)("a frame keeps the random values of %s, and a new frame draws again", async (_, sample) => {
  const rows = sample(numbers());
  const ids = await idsOf(rows);
  expect(Math.abs(ids.length - 200)).toBeLessThan(100);
  expect(await idsOf(rows)).toEqual(ids);
  expect(await countIds([rows.union(rows)])).toEqual([2 * ids.length, ids.length]);
  expect(await idsOf(sample(numbers()))).not.toEqual(ids);
});

test("equal rows get different values, also after a step without an order", async () => {
  const equal = tutti.sparkSql`select 1 as id from range(400)`.exceptAll(tutti.sparkSql`select 2 as id`);
  const ids = equal
    .select(expr("uuid()").as("a"), expr("uuid()").as("b"))
    .select(expr("explode(array(a, b))").as("key"));
  const version4 = "key rlike '^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$'";
  expect(await ids.filter(expr(version4)).distinct().count()).toBe(800);
});

test.each(["id", "filename"])(
  "ids are distinct in files with the column %s, and change with the files",
  async (name) => {
    const directory = path.join(scratchFolder(), "inbox");
    const write = (): Promise<unknown> =>
      numbers().select(expr("1").as(name)).write.mode("overwrite").parquet(directory);
    await write();
    const keys = tutti.read.parquet(directory).select(expr("uuid()").as("key"));
    const read = async (): Promise<unknown[]> => (await keys.collect()).map(({ key }) => key);
    const first = await read();
    expect(await read()).toEqual(first);
    await write();
    expect(new Set([...first, ...(await read())]).size).toBe(800);
  },
);

test("stored random values follow a change of their files, and release the old rows", async () => {
  await using own = createContext();
  const directory = path.join(scratchFolder(), "numbers");
  await own.rangeFrame(3).write.parquet(directory);
  const rows = own.read.parquet(directory).withColumn("order", expr("shuffle(sequence(1, 9))"));
  expect(await rows.collect()).toEqual(await rows.collect());
  await own.rangeFrame(5).write.mode("overwrite").parquet(directory);
  expect(await rows.collect()).toHaveLength(5);
  await expect.poll(async () => (await sessionOf(rows).usage()).cachedCount).toBe(1);
});

test("a second split agrees with the first one on the rows that it has left", async () => {
  const some = numbers().filter(rand().lt(0.5));
  const [taken, rest] = some.randomSplit([1, 1], 1) as [DataFrame, DataFrame];
  const [again] = some.except(taken).randomSplit([1], 2) as [DataFrame];
  expect(await valuesOf(again, "id")).toEqual(await valuesOf(rest, "id"));
});

test("a join with a random filter has the same rows with and without the keys of its sides", async () => {
  const joined: DataFrame = numbers().alias("a").join(tutti.rangeFrame(0).alias("b"), "id", "left");
  const some = joined.filter(expr("rand() < 0.5"));
  expect(await idsOf(some.filter(expr("b.id is null")))).toEqual(await idsOf(some));
});

test.each(["rand()", "transform(array(id), x -> rand())[0]"])("cached values of %s break ties", async (draw) => {
  // The rows of a difference have no positions, so only their random values can tell them apart.
  const equal = tutti.sparkSql`select id % 20 as id from range(400)`.exceptAll(tutti.sparkSql`select -1 as id`);
  const drawn = equal.withColumn("value", expr(draw)).cache();
  const winnersBy = (order: string): Promise<unknown> =>
    drawn.orderBy(expr(order)).limit(1000).exceptAll(drawn.limit(0)).dropDuplicates("id").orderBy("id").collect();
  expect(await winnersBy("value")).toEqual(await winnersBy("-value"));
});
