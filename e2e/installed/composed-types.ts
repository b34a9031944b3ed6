// Helper functions on typed frames. The compiler checks this file on the sources, and on the installed declarations.
import {
  count,
  createContext,
  length,
  lit,
  struct,
  sum,
  t,
  upper,
  type DataFrame,
  type RowOf,
  type Shape,
  type Struct,
} from "@tutti/dataset";

interface Chunk {
  id: number;
  text: string;
}

const tutti = createContext();
const wide = tutti.read.schema(struct({ id: t.int, text: t.string, page: t.string.nullable() })).csv("a");
const chunks: DataFrame<Chunk> = wide;
const narrow: DataFrame<{ id: number | null }> = chunks;
const untyped: DataFrame = chunks;
export const frames: DataFrame[] = [wide, narrow, tutti.sparkSql<Chunk>("SELECT 1"), tutti.read.csv("a")];
export const rows: Chunk[] = await chunks.filter((c) => c.id.gt(1)).collect();

// A union of row types has one set of columns.
tutti.createDataFrame([{ x: 2 }, { x: null }]).filter((c) => c.x.gt(1));

export function genericSteps<S extends Chunk>(frame: DataFrame<S>): readonly DataFrame[] {
  const same: DataFrame<S> = frame.filter((c) => c.id.gt(1).and(c.text.contains("a"))).orderBy((c) => c.id.desc());
  const bound: DataFrame<Chunk> = frame;
  // @ts-expect-error: The constraint has no such column.
  frame.filter((c) => c.page.isNull());
  // @ts-expect-error: A number is no string.
  frame.filter((c) => c.id.gt("a"));
  return [
    same,
    bound,
    frame
      .withColumn("twice", (c) => c.id.times(2))
      .withColumns((c) => ({ loud: upper(c.text) }))
      .drop("text")
      .filter((c) => c.twice.gt(c.id))
      .orderBy("loud", "id"),
    frame.withColumnRenamed("id", "key").filter((c) => c.key.gt(1)),
    frame
      .select("id", "text")
      .filter((c) => c.id.gt(1))
      .orderBy("id"),
    frame
      .groupBy("text")
      .agg((c) => ({ total: sum(c.id), n: count() }))
      .filter((c) => c.total.gt(1))
      .orderBy("n", "text"),
    frame.groupBy("text").sum("id"),
    frame.filter((c) => c.id.times(2).plus(1).gt(c.id)).agg((c) => ({ next: sum(c.id).plus(1) })),
    narrow.join(frame, "id", "semi"),
    frame.join(narrow, "id", "anti").filter((c) => c.id.gt(1)),
    frame.join(narrow, "id").filter((c) => c.text.eq("a")),
    frame.join(narrow, (left, right) => left.id.eq(right.id)),
    frame.mapAsync(async (row) => ({ size: row.text.length }), struct({ size: t.int })),
  ];
}

const withSize = <S extends { text: string }>(frame: DataFrame<S>) => frame.withColumn("size", (c) => length(c.text));
export const sized: { page: string | null; size: number }[] = await wide.transform(withSize).collect();

export function overAnyColumns<S extends Shape>(
  given: RowOf<S>[],
  schema: Struct<S>,
  key: keyof S & string,
): DataFrame {
  return tutti
    .createDataFrame(given, schema)
    .mapBatches((batch) => batch, schema)
    .orderBy(key)
    .withColumn("one", lit(1))
    .orderBy("one")
    .select("one");
}

// @ts-expect-error: A column is missing.
export const lacking: DataFrame<Chunk> = wide.drop("text");
// @ts-expect-error: The column can be NULL.
export const nullable: DataFrame<{ page: string }> = wide;
// @ts-expect-error: The column has another type.
export const other: DataFrame<{ id: string }> = wide;
// @ts-expect-error: The columns are not declared.
export const guessed: DataFrame<Chunk> = untyped;
// @ts-expect-error: The values are unknown.
export const selected: { a: number }[] = await untyped.select("a").collect();
// @ts-expect-error: The values are unknown.
export const unpivoted: { a: number }[] = await untyped.unpivot(["a"], ["b"]).collect();
// @ts-expect-error: The values are unknown.
export const sets: { a: number | null }[] = await untyped
  .groupingSets([["a"]])
  .count()
  .collect();
// @ts-expect-error: The values are unknown.
export const value: number | undefined = (await untyped.first())?.["a"];
// @ts-expect-error: The frames have different columns.
chunks.union(wide);

export function byAnyKey<S extends Shape, K extends keyof S & string>(
  frame: DataFrame<S>,
  key: K,
): readonly DataFrame[] {
  return [
    frame.groupBy(key).count().orderBy("count"),
    frame.withColumn("one", lit(1)).withColumn("two", lit(2)).orderBy("one"),
    frame.select(key).distinct(),
    frame.drop(key),
    frame.filter((c) => c[key].isNull()),
  ];
}
export const missing = <S extends Chunk>(frame: DataFrame<S>): DataFrame<S> => frame.join(narrow, "id", "anti");

const Embedded = struct({ vector: t.array(t.float) });
tutti
  .createDataFrame([{ vector: Float32Array.of(1) }], Embedded)
  .mapBatches(async () => [{ vector: Float32Array.of(1) }], Embedded);
chunks.mapAsync(async () => ({ vector: Float32Array.of(1) }), Embedded, {
  onError: (_, row) => ({ vector: [row.id] }),
});
// @ts-expect-error: The handler returns another row.
chunks.mapAsync(async () => ({ vector: [1] }), Embedded, { onError: () => ({ vector: "a" }) });
// @ts-expect-error: The function returns another row.
chunks.mapBatches(async () => [{ vectors: [1] }], Embedded);

export const idOf = async <S extends Chunk>(frame: DataFrame<S>): Promise<number | null | undefined> =>
  (await frame.collectJson())[0]?.id;
export const present = <S extends Chunk>(frame: DataFrame<S>, key: keyof S & string): DataFrame<S> =>
  frame.filter((c) => c[key].isNotNull());
const totalOf = <S extends Chunk>(frame: DataFrame<S>) => frame.agg((c) => ({ total: sum(c.id) }));
export const totals: { total: bigint | null }[] = await totalOf(wide).collect();
