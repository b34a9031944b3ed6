// CPU seconds of ordinary models. The limits are more than ten times what scikit-learn 1.9 needs for the same work.
import { createContext } from "@tutti/dataset";
import * as ml from "@tutti/dataset/ml";

let [wrong, total] = [0, 0];
async function check(name, expected, run, isRight = (got) => got === expected) {
  const got = await run().catch((error) => error.message.slice(0, 200));
  total += 1;
  if (isRight(got)) return console.log(`ok ${name}`);
  wrong += 1;
  console.log(`WRONG ${name}: expected ${expected}, got ${got}`);
}
const tutti = createContext();
const frameOf = (length, rowOf) => tutti.createDataFrame(Array.from({ length }, (_, i) => rowOf(i)));
const cpuOf = async (run) => {
  const start = process.cpuUsage();
  await run();
  const { user, system } = process.cpuUsage(start);
  return Number(((user + system) / 1e6).toFixed(2));
};
const mix = (i) => Math.imul(Math.imul(i + 1, 0x45d9f3b) ^ (Math.imul(i + 1, 0x45d9f3b) >>> 16), 0x45d9f3b) >>> 8;
const below = (limit) => (got) => got < limit;

const features = Array.from({ length: 10 }, (_, j) => `f${j}`);
const rows = frameOf(3000, (i) => ({
  ...Object.fromEntries(features.map((name, j) => [name, mix(i * 11 + j) % 1000])),
  y: mix(i * 11 + 10) % 2,
}));
const forest = await ml.randomForestClassifier({ features, label: "y", treeCount: 30, depthMax: 10 }).fit(rows);
const predict = () => forest.transform(rows.limit(1)).select("prediction").collect();
await check("one prediction of 30 trees of depth 10", "less than 0.5 s", () => cpuOf(predict), below(0.5));

const texts = frameOf(500, (i) => ({
  y: i % 2 === 0,
  text: Array.from({ length: 50 }, (_, j) => `w${mix(i * 50 + j) % 20_000}`).join(" "),
}));
const bayes = ml.createPipeline(
  ml.tokenizer({ column: "text", output: "words" }),
  ml.tfIdf({ column: "words", output: "vector", wordsMax: 3000 }),
  ml.naiveBayes({ features: ["vector"], label: "y", distribution: "counts" }),
);
await check(
  "naive Bayes on 500 texts of 50 words, 3,000 terms",
  "less than 1.5 s",
  () => cpuOf(() => bayes.fit(texts)),
  below(1.5),
);

const homes = frameOf(20_000, (i) => ({ zip: `z${i % 500}`, y: mix(i) % 100 }));
const ridge = ml.createPipeline(
  ml.oneHotEncoder({ column: "zip", output: "vector" }),
  ml.linearRegression({ features: ["vector"], label: "y", ridge: 1 }),
);
await check(
  "ridge regression on 20,000 rows with 500 categories",
  "less than 1.5 s",
  () => cpuOf(() => ridge.fit(homes)),
  below(1.5),
);
await tutti.close();
console.log(`${wrong} wrong of ${total}`);
process.exitCode = wrong > 0 ? 1 : 0;
