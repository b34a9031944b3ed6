// Answers of @tutti/dataset/ml that are wrong without an error.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createContext } from "@tutti/dataset";
import { als, kMeans, linearRegression, logisticRegression, tokenizer } from "@tutti/dataset/ml";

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
const isRefusal = (got) => /^\[[a-z-]+\]/.test(got);

// ml.md: "`recommend` returns the best items for a user". Whole numbers of a CSV file are bigints.
await check("recommend for an id from a row of the same frame", 2, async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "ratings-"));
  writeFileSync(path.join(folder, "r.csv"), "userId,movieId,rating\n1,10,4\n1,20,3.5\n2,10,5\n2,30,1\n");
  const ratings = tutti.read.csv(path.join(folder, "r.csv"));
  const model = await als({ user: "userId", item: "movieId", rating: "rating" }).fit(ratings);
  const { userId } = await ratings.first();
  rmSync(folder, { recursive: true });
  return model.recommend(userId, 2).length;
});

// Expected: Intl.Segmenter; for Hindi also Spark 4.0.1's Tokenizer. Vowel signs and accents are marks (\p{M}) inside of words.
for (const [name, text] of [
  ["Hindi", "नमस्ते दुनिया"],
  ["decomposed accents", "naïve café".normalize("NFD")],
]) {
  await check(`tokenizer: ${name}`, text.normalize(), async () => {
    const row = await tokenizer({ column: "text", output: "words" })
      .transform(tutti.createDataFrame([{ text }]))
      .first();
    return row.words.join(" ").normalize();
  });
}

// The label is exactly 3 * constructor + grid.
await check("a feature named constructor", "3.000,1.000", async () => {
  const races = frameOf(50, (i) => ({ constructor: i % 5, grid: i % 7, points: 3 * (i % 5) + (i % 7) }));
  const model = await linearRegression({ features: ["constructor", "grid"], label: "points" }).fit(races);
  return String(model.coefficients.map((value) => value.toFixed(3)));
});

// scikit-learn refuses NaN in predict. `fit` here refuses it, too.
await check(
  "the class of a row with NaN",
  "an error or NULL",
  async () => {
    const model = await logisticRegression({ features: ["x"], label: "y" }).fit(
      frameOf(30, (i) => ({ x: i + 0.5, y: i % 4 === 0 })),
    );
    return (await model.transform(tutti.createDataFrame([{ x: Number.NaN }])).first()).prediction;
  },
  (got) => got === null || isRefusal(got),
);

// ml.md: an error if "there are fewer different rows than clusters". There are three. Expected: scikit-learn.
await check("kMeans with two rare rows", "0,1000,2000", async () => {
  const frame = tutti.sql`select (case i when 70001 then 1000 when 150001 then 2000 else 0 end)::double as x from range(200000) t(i)`;
  return String(
    (await kMeans({ features: ["x"], clusterCount: 3 }).fit(frame)).centers.flat().toSorted((a, b) => a - b),
  );
});
await tutti.close();
console.log(`${wrong} wrong of ${total}`);
process.exitCode = wrong > 0 ? 1 : 0;
