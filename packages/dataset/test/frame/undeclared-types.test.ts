// The compiler checks the types in these tests, and the queries show the values that the types must allow.
import { afterAll, expect, expectTypeOf, test } from "vitest";
import {
  avg,
  coalesce,
  col,
  createContext,
  ifNull,
  max,
  namedStruct,
  struct,
  sum,
  t,
  upper,
  when,
} from "../../src/index.ts";
import type { Column, Columns, DataFrame, RowInput, Timestamp } from "../../src/index.ts";

const tutti = createContext({ threads: 0 });
afterAll(() => tutti.close());
const file = tutti.read.csv(Buffer.from("city,qty,weight\nOslo,1,2.5\n"));
const qty = col("qty");

/** The names of the properties that are not `any`. */
type TypedNames<R> = { [K in keyof R]: 0 extends 1 & R[K] ? never : K }[keyof R];

test("aggregates of an undeclared column are any", async () => {
  const totals = file.agg(() => ({
    sum: sum(qty),
    named: sum("qty"),
    avg: avg("qty"),
    max: max(qty),
    twice: sum("qty").times(2),
  }));
  const rows = await totals.collect();
  const json = await totals.collectJson();
  expectTypeOf<TypedNames<(typeof rows)[number]>>().toBeNever();
  expectTypeOf<TypedNames<(typeof json)[number]>>().toBeNever();
  expect(rows).toEqual([{ sum: 1n, named: 1n, avg: 1, max: 1n, twice: 2n }]);
  expect(await totals.filter((c) => c.sum.gt(0).and(c.named.gt(0))).count()).toBe(1);
});

test("a number beside an undeclared column does not decide the type", async () => {
  const rows = await file
    .select(
      qty.plus(1).as("plus"),
      coalesce(qty, 0).as("coalesce"),
      ifNull(qty, 0).as("ifNull"),
      when(qty.gt(0), qty).otherwise(0).as("when"),
      when(qty.gt(0), 0).otherwise(qty).as("otherwise"),
    )
    .collect();
  expectTypeOf<TypedNames<(typeof rows)[number]>>().toBeNever();
  expect(rows).toEqual([{ plus: 2n, coalesce: 1n, ifNull: 1n, when: 1n, otherwise: 0n }]);
});

test("such a result is also any within a struct", async () => {
  const rows = await file.agg(() => ({ totals: namedStruct({ qty: sum(qty) }) })).collect();
  expectTypeOf<(typeof rows)[number]["totals"]["qty"]>().toBeAny();
});

test("such a result fits a frame of numbers, and its cast knows that it is not NULL", async () => {
  expectTypeOf(file.agg(() => ({ total: sum("weight") }))).toExtend<DataFrame<{ total: number | null }>>();
  const rows = await file.select(coalesce(qty, 0).cast(t.double).as("qty")).collect();
  expectTypeOf(rows).toEqualTypeOf<{ qty: number }[]>();
});

test("a selected column of a file keeps its functions, and is unknown in rows", async () => {
  const selected = file.select("city", "qty");
  expectTypeOf(await selected.collect()).toEqualTypeOf<{ city: unknown; qty: unknown }[]>();
  const totals = selected.agg((c) => ({ city: max(upper(c.city)), total: sum(c.qty) }));
  expect(await totals.collect()).toEqual([{ city: "OSLO", total: 1n }]);
});

test("an optional property is a nullable column", async () => {
  const orders: { id: number; coupon?: string }[] = [{ id: 1, coupon: "x" }, { id: 2 }];
  const rows = await tutti
    .createDataFrame(orders)
    .orderBy("id")
    .select((c) => upper(c.coupon).as("code"))
    .collect();
  expectTypeOf(rows).toEqualTypeOf<{ code: string | null }[]>();
  expect(rows).toEqual([{ code: "X" }, { code: null }]);
});

test("a generic column keeps its type", () => {
  const idOf = <T>(c: Columns<{ id: T }>): Column<T> => c.id;
  const keyOf = <T>(c: Columns<{ id: T; qty: number }>): Column<T> => idOf<T>(c);
  expectTypeOf(keyOf<string>).returns.toEqualTypeOf<Column<string>>();
});

test("createDataFrame takes a Date for a timestamp, and a RowInput holds a Timestamp", async () => {
  const at = new Date(1000);
  const Event = struct({ at: t.timestamp, earlier: t.array(t.timestamp) });
  const rows = await tutti.createDataFrame([{ at, earlier: [at] }], Event).collect();
  expectTypeOf(rows).toEqualTypeOf<{ at: Timestamp; earlier: readonly Timestamp[] }[]>();
  expect(rows[0]?.earlier[0]?.toDate()).toEqual(at);
  expectTypeOf<RowInput<{ at: Timestamp }>["at"]>().toEqualTypeOf<Timestamp>();
});
