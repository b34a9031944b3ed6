import { scaledSample } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext, type DataFrame } from "../../src/index.ts";
import * as ml from "../../src/ml/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const rows = Array.from({ length: 12 }, (_, i) => ({
  number: (i * 5) % 7,
  vector: [i % 3, i % 5],
  sparse: { size: 3, indices: [i % 3], values: [1 + (i % 4)] },
  text: ["red fox", "red red hen", "old fox den"][i % 3],
  words: [`a${i % 2}`, `b${i % 3}`, "c"],
  y: Number(i % 3 === 0 || i === 4),
}));
const frame = tutti.createDataFrame(rows) as unknown as DataFrame;

type Form = "number" | "vector" | "text" | "words";
interface Entry {
  readonly name: keyof typeof ml;
  /** The first form is the one that the stage reads at the start of a pipeline. */
  readonly reads: readonly Form[];
  readonly writes: Form;
  readonly options: (column: string, output: string) => object;
  /** The column that the stage writes, if no option names it. */
  readonly output?: string;
}

const features: readonly Form[] = ["vector", "number"];
const onColumn = (name: Entry["name"], reads: readonly Form[], writes: Form, others: object = {}): Entry => ({
  name,
  reads,
  writes,
  options: (column, output) => ({ column, output, ...others }),
});
const toVector = (name: Entry["name"], others: object = {}): Entry => ({
  name,
  reads: features,
  writes: "vector",
  options: (column, output) => ({ features: [column, "y"], output, ...others }),
});
const onFeatures = (name: Entry["name"], output: string, others: object = {}): Entry => ({
  name,
  reads: features,
  writes: output === "vector" ? "vector" : "number",
  output,
  options: (column) => ({ features: [column], ...others }),
});
const predicting = (name: Entry["name"], others: object = {}): Entry =>
  onFeatures(name, "prediction", { label: "y", ...others });

const entries: readonly Entry[] = [
  onColumn("tokenizer", ["text"], "words"),
  onColumn("stopWordsRemover", ["words"], "words"),
  onColumn("nGrams", ["words"], "words", { sizeMin: 1 }),
  onColumn("hashingTf", ["words"], "vector", { size: 70 }),
  onColumn("tfIdf", ["words"], "vector"),
  onColumn("countVectorizer", ["words"], "vector", { isSparse: true }),
  onColumn("idf", features, "vector"),
  onColumn("stringIndexer", ["text", "number"], "number"),
  onColumn("oneHotEncoder", ["text", "number"], "vector"),
  onColumn("bucketizer", ["number"], "number", { splits: [-Infinity, 3, Infinity] }),
  onColumn("quantileDiscretizer", ["number"], "number"),
  toVector("vectorAssembler"),
  toVector("normalizer", { isSparse: true, p: Infinity }),
  toVector("minMaxScaler"),
  toVector("pca", { componentCount: 1 }),
  onFeatures("imputer", "vector"),
  onFeatures("standardScaler", "vector"),
  onFeatures("kMeans", "cluster", { clusterCount: 2 }),
  onFeatures("bisectingKMeans", "cluster", { clusterCount: 2 }),
  predicting("linearRegression", { penalty: 0.001, lassoShare: 0.5, label: "number" }),
  predicting("logisticRegression", { penalty: 0.001, lassoShare: 0.5 }),
  predicting("naiveBayes", { distribution: "normal" }),
  predicting("decisionTreeClassifier"),
  predicting("decisionTreeRegressor"),
  predicting("randomForestClassifier", { treeCount: 1 }),
  predicting("randomForestRegressor", { treeCount: 1 }),
  predicting("gradientBoostingClassifier", { treeCount: 1, leafRowsMin: 1, learningRate: 1 }),
  predicting("gradientBoostingRegressor", { treeCount: 1, leafRowsMin: 1 }),
];

const stageOf = ({ name, options }: Entry, column: string, output: string): ml.Stage =>
  (Reflect.get(ml, name) as (options: object) => ml.Stage)(options(column, output));
const rounded = (value: unknown): string =>
  JSON.stringify(value, (_, one: unknown) => (typeof one === "number" ? Math.round(one * 1e8) : one));
const pipelineOf = (...stages: ml.Stage[]) =>
  ml.createPipeline(...stages) as unknown as ml.Estimator<unknown, ml.Model<unknown>>;

/** Expects that a loaded model predicts what the fitted one adds to a frame. */
async function expectToWork(...stages: ml.Stage[]): Promise<void> {
  const model = await pipelineOf(...stages).fit(frame);
  const loaded = pipelineOf(...stages).load(JSON.parse(JSON.stringify(model)));
  const predicted = rows.map((row) => loaded.predict(row));
  const added = await model
    .transform(frame)
    .select(...Object.keys(predicted[0] ?? {}))
    .collect();
  expect(rounded(added)).toBe(rounded(predicted));
  expect(rounded(added)).not.toContain("null");
}

test.each(entries.filter(({ reads }) => reads === features))(
  "$name takes numbers and both forms of vectors",
  async (entry) => {
    for (const column of scaledSample(["number", "vector", "sparse"], { stride: 2, offset: entries.indexOf(entry) }))
      await expectToWork(stageOf(entry, column, "out"));
  },
);

test.each(entries)("$name rejects a missing column with both names", async (entry) => {
  const run = async () => (await pipelineOf(stageOf(entry, "absent", "out")).fit(frame)).transform(frame);
  await expect(run()).rejects.toThrow(`[unknown-column] ${entry.name}: "absent" not found`);
});

test.each(entries)("each stage works after $name, or rejects its column with both names", async (first) => {
  const column = first.output ?? "between";
  const start = stageOf(first, first.reads[0] as Form, column);
  const between = (await pipelineOf(start).fit(frame)).transform(frame);
  const fitting = entries.filter(({ reads }) => reads.includes(first.writes));
  for (const second of scaledSample(fitting, { stride: 20, offset: entries.indexOf(first) }))
    await expectToWork(start, stageOf(second, column, "out")).catch((cause: unknown) =>
      Promise.reject(new Error(second.name, { cause })),
    );
  for (const second of entries.filter((one) => !fitting.includes(one))) {
    // The stages for labels cast words to a string.
    if (first.writes === "words" && second.reads.length > 1 && second.reads.includes("text")) continue;
    const run = async () => (await pipelineOf(stageOf(second, column, "out")).fit(between)).transform(between);
    await expect(run()).rejects.toThrow(`[type-mismatch] ${second.name}: column "${column}" must`);
  }
});
