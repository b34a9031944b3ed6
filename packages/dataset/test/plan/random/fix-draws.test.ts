import { afterAll, expect, test } from "vitest";
import { createContext, expr, rand, type DataFrame } from "../../../src/index.ts";
import { collectWarnings } from "../../collect-warnings.ts";
import { countIds, valuesOf } from "../order/events.ts";

const tutti = createContext({ sqlDialect: "duckdb" });
afterAll(() => tutti.close());

// With this many rows, no test passes or fails by chance.
const numbers = (): DataFrame => tutti.rangeFrame(400);
const drawn = (): DataFrame => numbers().withColumn("r", rand());
const halves = (rows: DataFrame, condition: string): DataFrame =>
  rows.filter(expr(condition)).union(rows.filter(expr(`not (${condition})`)));
type Use = readonly [name: string, use: (rows: DataFrame) => DataFrame];

test.each<Use>([
  [
    "row numbers after a sort",
    (rows) => halves(rows.orderBy("r").withColumn("n", expr("row_number() over (order by 1)")), "n < 200"),
  ],
  ["the keys of groups", (rows) => halves(rows.groupBy("id", "r").count(), "r < 0.5")],
  ["exploded values", (rows) => halves(rows.select("id", expr("explode(array(r))").as("e")), "e < 0.5")],
  [
    "the second operand of a union",
    (rows) => halves(tutti.sparkSql`select 0L id, 0D r`.union(rows.filter(expr("id > 0"))), "r < 0.5"),
  ],
])("two uses have the same random values in %s", async (_, use) => {
  expect(await countIds([use(drawn())])).toEqual([400, 400]);
});

test("a union of a sample with itself has independent samples", async () => {
  const half = numbers().filter(rand().lt(0.5));
  const [all, distinct] = await countIds([half.union(half)]);
  expect(distinct).toBeGreaterThan(all / 2);
});

test("the operands of a union stay independent if only one of them selects rows by its values", async () => {
  const rows = drawn();
  expect(new Set(await valuesOf(rows.filter(expr("r < 2")).union(rows), "r")).size).toBe(800);
});

test.each<Use>([
  [
    "a correlated subquery",
    (rows) =>
      tutti.sparkSql`select id from ${rows} a where exists (select 1 from range(400) b where b.id = a.id and rand() < 0.5)`,
  ],
  ["a lambda", (rows) => rows.filter(expr("exists(array(id), x -> rand() + x < id + 0.5)"))],
  ["a join", (rows) => rows.join(numbers().toDF("other"), expr("id = other and rand() < 0.5"))],
])("a split has the same rows in each action after a random condition in %s", async (_, use) => {
  const [all] = use(numbers()).randomSplit([1], 1) as [DataFrame];
  const ids = await valuesOf(all, "id");
  expect(ids.length).toBeGreaterThan(100);
  expect(await valuesOf(all, "id")).toEqual(ids);
});

test("a union of a frame with itself has independent values, which the uses of that union share", async () => {
  const rows = drawn();
  const both = rows.union(rows);
  expect(await both.intersect(both).count()).toBe(800);
});

test("each action draws new values, and the second one warns", async () => {
  const rows = drawn();
  const first = await valuesOf(rows, "r");
  const { result, warnings } = await collectWarnings(() => valuesOf(rows, "r"));
  expect(result).not.toEqual(first);
  expect(warnings).toEqual([expect.stringContaining("each action draws new ones")]);
});

test("two random values in one condition stay independent in a split", async () => {
  const [all, distinct] = await countIds(numbers().filter(rand().lt(rand())).randomSplit([1, 1], 1));
  expect(all).toBe(distinct);
  expect(all).toBeGreaterThan(100);
  expect(all).toBeLessThan(300);
});

test("a second split agrees with the first one on the rows that it has left", async () => {
  const some = numbers().filter(rand().lt(0.5));
  const [taken, rest] = some.randomSplit([1, 1], 1) as [DataFrame, DataFrame];
  const [again] = some.except(taken).randomSplit([1], 2) as [DataFrame];
  expect(await valuesOf(again, "id")).toEqual(await valuesOf(rest, "id"));
});

test("a split of a randomly filtered join can be read with and without the keys of its sides", async () => {
  const joined: DataFrame = numbers().alias("a").join(tutti.rangeFrame(1).alias("b"), "id", "left");
  const [all] = joined.filter(expr("exists(array(id), x -> rand() < 2)")).randomSplit([1], 1) as [DataFrame];
  expect(await all.count()).toBe(400);
  expect(await all.filter(expr("b.id is null")).count()).toBe(399);
});
