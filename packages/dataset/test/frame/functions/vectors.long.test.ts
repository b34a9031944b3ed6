import { expect, test } from "vitest";
import {
  lit,
  struct,
  t,
  udf,
  vectorCosineSimilarity,
  vectorInnerProduct,
  vectorL2Distance,
  createContext,
  expr,
} from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti } = await openWithFolder();
const Vector = struct({ v: t.array(t.float.nullable()).nullable() });

test("typed arrays are arrays in rows, results of functions, literals and parameters", async () => {
  const v = Float32Array.of(9, 0.5, 2).subarray(1);
  const one = tutti.createDataFrame([{ n: 1 }]);
  const nested = struct({ s: t.struct({ all: t.array(t.array(t.float)) }) });
  for (const frame of [
    tutti.createDataFrame([{ v }]),
    tutti.createDataFrame([{ s: { all: [v] } }], nested).select((c) => c.s.field("all").item(0).as("v")),
    one.mapBatches(() => [{ v }], Vector),
    one.select((c) => udf([t.double], t.array(t.float), () => v)(c.n).as("v")),
    one.select(lit(v).as("v")),
    one.select(lit([0.5, 2]).as("v")),
    tutti.sql`SELECT ${v} AS v`,
    tutti.sparkSql("SELECT :v AS v", { v }),
  ])
    expect(await frame.collect()).toEqual([{ v: [0.5, 2] }]);
  expect(() => tutti.createDataFrame([{ v }], struct({ v: t.array(t.int) }))).toThrow("array<int>");
});

test("the measures are NULL for a NULL, and the cosine also for zeros", async () => {
  const frame = tutti.createDataFrame(
    [[3, 4], [0, 0], [1, null], null, [NaN, 1]].map((v) => ({ v })),
    Vector,
  );
  const measures = [vectorCosineSimilarity, vectorInnerProduct, vectorL2Distance].map((measure) =>
    measure("v", [3, 0]).as(measure.name),
  );
  expect((await frame.select(...measures).collect()).map(Object.values)).toEqual([
    [0.6, 9, 4],
    [null, 0, 3],
    [null, null, null],
    [null, null, null],
    [NaN, NaN, NaN],
  ]);
  for (const measure of [vectorCosineSimilarity, vectorInnerProduct, vectorL2Distance])
    await expect(frame.select(measure("v", [1])).collect()).rejects.toMatchObject({ code: "invalid-value" });
});

test("Spark SQL has the measures, and two vectors of floats give a float", async () => {
  const calls = [
    "cosine_similarity(array(3F, 4F), array(1F, 0F))",
    "cosine_similarity(array(), array())",
    "inner_product(array(), array())",
    "l2_distance(array(), array())",
    "l2_distance(NULL, array(1))",
  ];
  const row = await tutti.sparkSql(`SELECT ${calls.map((one) => `vector_${one}`).join(", ")}`).first();
  expect(Object.values(row ?? {})).toEqual([Math.fround(0.6), null, 0, 0, null]);
  await expect(
    async () => await tutti.sparkSql("SELECT vector_l2_distance(array('a'), array(1))").first(),
  ).rejects.toThrow("arrays of numbers");
});

test("a program keeps its own function with the name of a measure", async () => {
  const own = createContext();
  own.udf.register(
    "vector_l2_distance",
    udf([t.int], t.int, (n) => n + 1),
  );
  expect(
    await own.sparkSql("SELECT vector_l2_distance(1) AS n").select(expr("vector_l2_distance(n) AS n")).first(),
  ).toEqual({ n: 3 });
  await own.close();
});
