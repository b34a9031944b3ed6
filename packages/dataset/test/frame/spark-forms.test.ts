import { afterAll, expect, expectTypeOf, test } from "vitest";
import {
  avg,
  col,
  count,
  createContext,
  lit,
  struct,
  sum,
  t,
  window,
  type DataFrame,
  type Decimal,
} from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const sales = tutti.createDataFrame([
  { shop: "a", day: "1", units: 2 },
  { shop: "a", day: "1", units: 4 },
]);
const file: DataFrame = tutti.sparkSql`select 1 as id, named_struct('city', 'Oslo') as home`;

test("agg takes named columns, and has the types of its callback", async () => {
  const byShop = sales.groupBy("shop");
  const named = byShop.agg(avg("units").as("mean"), count().as("n"));
  const called = byShop.agg(() => ({ mean: avg("units"), n: count() }));
  expectTypeOf(await named.collect()).toEqualTypeOf(await called.collect());
  expect(await named.collect()).toEqual([{ shop: "a", mean: 3, n: 2n }]);
  expect(await sales.agg(count().as("n")).first()).toEqual({ n: 2n });
  expect(await sales.rollup("shop").agg(count().as("n")).count()).toBe(2);
  expect(await byShop.agg(...["units"].map((name) => sum(name))).collect()).toEqual(
    await byShop.sum("units").collect(),
  );
  // @ts-expect-error The result has no such column.
  expect(() => named.orderBy("average")).toThrow("average");
});

test("a pivot takes named columns and the short forms", async () => {
  const pivot = sales.groupBy("shop").pivot("day", ["1"]);
  const [row] = await pivot.agg(count().as("n"), sum("units").as("all")).collect();
  expectTypeOf(row?.["1_n"]).toEqualTypeOf<bigint | null | undefined>();
  expect(row).toEqual({ shop: "a", "1_n": 2n, "1_all": 6 });
  expect((await pivot.agg(sum("units")).first())?.["1"]).toBe(6);
  expect(await pivot.sum("units").first()).toEqual({ shop: "a", 1: 6 });
  expect(await sales.groupBy("shop").pivot("day").count().first()).toEqual({ shop: "a", 1: 2n });
});

test("cast takes Spark's names of types", async () => {
  const typed = sales.select(
    (c) => c.day.cast("int").as("int"),
    (c) => c.shop.tryCast("BIGINT").as("long"),
    (c) => c.units.cast("decimal(4,2)").as("decimal"),
    (c) => c.day.cast(`${"double"} `.trim()).as("unread"),
  );
  const [row] = await typed.collect();
  expectTypeOf(row!).toEqualTypeOf<{ int: number; long: bigint | null; decimal: Decimal; unread: unknown }>();
  expect({ ...row, decimal: String(row?.decimal) }).toEqual({ int: 1, long: null, decimal: "2.00", unread: 1 });
  expect(() => col("day").cast("integr")).toThrow(/Spark's name.*integr/);
});

test("dropDuplicates and a window take a list", async () => {
  expect(await sales.dropDuplicates(["shop", "day"]).count()).toBe(1);
  const counted = sales.select(
    count()
      .over(window().partitionBy(["shop", "units"]))
      .as("n"),
  );
  expect(await counted.collect()).toEqual([{ n: 1n }, { n: 1n }]);
  expect(() => sales.dropDuplicates([])).toThrow("must name a column");
  // @ts-expect-error The frame has no such column.
  expect(() => sales.dropDuplicates(["dai"])).toThrow("dai");
});

test("a star keeps the other columns", async () => {
  const [row] = await file.select("*", lit("x").as("mark")).drop("home").collect();
  expectTypeOf(row!.mark).toEqualTypeOf<string>();
  expect(row).toEqual({ id: 1, mark: "x" });
  expect(await file.select("id", "home.*").groupBy("city").count().collect()).toEqual([{ city: "Oslo", count: 1n }]);
});

test("a column of NULL on the left of a union has the type of the right side", async () => {
  const united = await sales.drop("units").withColumn("units", lit(null)).limit(1).union(sales.limit(1)).collect();
  expectTypeOf(united[0]!.units).toEqualTypeOf<number | null>();
  expect(united.map(({ units }) => units)).toEqual([null, 2]);
});

test("mapBatches may return a Date for a timestamp", async () => {
  const times = sales
    .limit(1)
    .mapBatches((rows) => rows.map(({ units }) => ({ at: new Date(units) })), struct({ at: t.timestamp }));
  expect((await times.first())?.at.epochMicros).toBe(2000n);
});

test("a frame still fits a type that lists one of its generic methods", async () => {
  const unite = <F extends { union(other: F): F }>(left: F, right: F): F => left.union(right);
  expect(await unite(sales, sales).count()).toBe(4);
});

test("agg takes several columns, but only one callback", async () => {
  const total = () => ({ total: sum("units") });
  expect(await sales.agg(sum("units").as("total"), avg("units").as("mean")).schema()).toHaveLength(2);
  expect(() => sales.agg(...([total, total] as unknown as [typeof total]))).toThrow("groups.agg takes 1 argument");
});

test("agg keeps the names in a list of columns", async () => {
  const list = [sum("units").as("total"), avg("units").as("mean")];
  expect(await sales.agg(list as never).collect()).toEqual([{ total: 6, mean: 3 }]);
});
