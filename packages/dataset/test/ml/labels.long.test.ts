import { afterAll, expect, expectTypeOf, test } from "vitest";
import { createContext, struct, t } from "../../src/index.ts";
import {
  createPipeline,
  linearRegression,
  oneHotEncoder,
  stringIndexer,
  vectorAssembler,
  type Unseen,
} from "../../src/ml/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());
const Flight = struct({ carrier: t.string.nullable(), distance: t.double, minutes: t.double });
const rows = [
  { carrier: "AA", distance: 100, minutes: 50 },
  { carrier: "UA", distance: 200, minutes: 65 },
  { carrier: "AA", distance: 300, minutes: 90 },
  { carrier: "DL", distance: 250, minutes: 100 },
  { carrier: "AA", distance: 500, minutes: 130 },
  { carrier: "UA", distance: 700, minutes: 165 },
];
const flights = tutti.createDataFrame(rows, Flight);
const strangers = tutti.createDataFrame(
  ["UA", "ZZ", null].map((carrier) => ({ carrier, distance: 1, minutes: 1 })),
  Flight,
);

test("labels become numbers by their frequency, and vectors without the last label", async () => {
  const pipeline = createPipeline(
    stringIndexer({ column: "carrier", output: "index" }),
    oneHotEncoder({ column: "carrier", output: "vector" }),
    vectorAssembler({ features: ["distance", "index"], output: "both" }),
  );
  const model = await pipeline.fit(flights);
  const loaded = pipeline.load(JSON.parse(JSON.stringify(model)));
  const found = await loaded.transform(flights).select("index", "vector", "both").collect();
  expect(found.slice(0, 4)).toEqual([
    { index: 0, vector: [1, 0], both: [100, 0] },
    { index: 1, vector: [0, 1], both: [200, 1] },
    { index: 0, vector: [1, 0], both: [300, 0] },
    { index: 2, vector: [0, 0], both: [250, 2] },
  ]);
});

test.each([
  ["null", [1, null, null], [[0, 1], null, null]],
  ["other", [1, 3, 3], [[0, 1, 0], [0, 0, 0], [0, 0, 0]]], // prettier-ignore
] as const)("unseen labels and NULL can become %s", async (unseen, indexes, vectors) => {
  const options = { column: "carrier", unseen } as { column: "carrier"; unseen: Unseen };
  const index = await stringIndexer({ ...options, output: "index" }).fit(flights);
  const vector = await oneHotEncoder({ ...options, output: "vector" }).fit(flights);
  const found = await vector.transform(index.transform(strangers)).collect();
  expect(found.map((row) => row.index)).toEqual(indexes);
  expect(found.map((row) => row.vector)).toEqual(vectors);
});

test("without an option, unseen labels and NULL are errors that say what to do", async () => {
  const indexer = stringIndexer({ column: "carrier", output: "index" });
  await expect(indexer.fit(strangers)).rejects.toThrow(
    /column "carrier" contains NULL.*set unseen to "null" or "other"/,
  );
  const model = await indexer.fit(flights);
  const unseen = model.transform(strangers.filter((c) => c.carrier.eq("ZZ"))).collect();
  await expect(unseen).rejects.toThrow(/\[invalid-value\].*column "carrier" has the unseen label ZZ.*set unseen/);
  await expect(
    model
      .transform(strangers)
      .filter((c) => c.carrier.isNull())
      .collect(),
  ).rejects.toThrow(/the unseen label NULL/);
});

test("vectors are features: each entry has a coefficient", async () => {
  const pipeline = createPipeline(
    oneHotEncoder({ column: "carrier", output: "vector" }),
    linearRegression({ features: ["distance", "vector"], label: "minutes" }),
  );
  const model = await pipeline.fit(flights);
  expectTypeOf(await model.transform(flights).collect()).items.toExtend<{
    readonly prediction: number | null;
    readonly carrier: string | null;
  }>();
  const loaded = pipeline.load(JSON.parse(JSON.stringify(model)));
  const [, regression] = loaded.stages;
  expect(regression.vectorSizes).toEqual({ vector: 2 });
  expect(regression.coefficients).toHaveLength(3);
  const predictions = await loaded.transform(flights).select("prediction").collect();
  // A single flight of DL is met exactly.
  expect(predictions[3]?.prediction).toBeCloseTo(100, 9);
});

test("vectors of different length are refused with their column", async () => {
  const uneven = tutti.createDataFrame([
    { vector: [1, 2], y: 1 },
    { vector: [2, 3, 4], y: 2 },
  ]);
  const fit = linearRegression({ features: ["vector"], label: "y", ridge: 1 }).fit(uneven);
  await expect(fit).rejects.toThrow(
    /\[invalid-value\].*column "vector" has vectors of different lengths; all must have the length 2/,
  );
});

test("the compiler refuses columns of another type, and those that no stage adds", () => {
  const check = (): unknown[] => [
    // @ts-expect-error A text has to become a number first.
    linearRegression({ features: ["carrier"], label: "minutes" }).fit(flights),
    // @ts-expect-error The indexer adds "index", not "indexes".
    createPipeline(stringIndexer({ column: "carrier", output: "index" }), linearRegression({ features: ["indexes"], label: "minutes" })).fit(flights), // prettier-ignore
  ];
  expect(check).toBeTypeOf("function");
});

test("short strings that repeat or share a slot of the reader's cache are read as they are", async () => {
  const some = ["", "\0", "a", "a\0", "größe", "twelve bytes", "thirteen byte", null];
  const labels = [...some, ...Array.from({ length: 20_000 }, (_, i) => `z${i % 17_000}`), ...some];
  const found = await tutti.createDataFrame(labels.map((label) => ({ label }))).collect();
  expect(found.filter(({ label }, at) => label !== labels[at])).toEqual([]);
  expect(found).toHaveLength(labels.length);
});
