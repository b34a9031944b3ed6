// npm start -- [QUESTION] [FOLDER]
import { availableParallelism } from "node:os";
import path from "node:path";
import { deltaTable } from "@tutti/connectors/delta";
import { createContext, struct, t, vectorCosineSimilarity, type DataFrame } from "@tutti/dataset";
import { embed } from "./model.ts";

const [question = "How do I retry a failed call of a paid API?", folder = "../../docs/how-to"] = process.argv.slice(2);
const Embedded = struct({ text: t.string, vector: t.array(t.float) });
const table = deltaTable("out/vectors");
const tutti = createContext({ threads: Math.min(4, availableParallelism()) });

/** Cuts a page into its paragraphs, without programs, tables and headings. */
function chunksOf([file, content]: readonly [string, string]): { page: string; text: string }[] {
  return content
    .replaceAll(/^```.*?^```/gms, "")
    .split(/\n\s*\n|\n(?=- )/)
    .map((text) => ({ page: path.basename(file), text: text.replaceAll(/\s+/g, " ").trim() }))
    .filter(({ text }) => /^[^#|<!]/.test(text));
}

function withVectors(texts: DataFrame<{ text: string }>): DataFrame {
  const embedAll = (rows: readonly { text: string }[]) =>
    Promise.all(rows.map(async ({ text }) => ({ text, vector: await embed(text) })));
  return texts.mapBatches(embedAll, Embedded, { batchSize: 8 });
}

// The first call downloads the model, so it comes before those of the threads.
const wanted = await embed(question);
const chunks = tutti
  .wholeTextFiles(`${folder}/**/*.md`)
  .flatMap(chunksOf)
  .toDF(struct({ page: t.string, text: t.string }));
await tutti.createDataFrame([], Embedded).write.mode("ignore").to(table);
const stored = tutti.read.schema(Embedded).from(table);

// Each query reads the latest version of the table, and each round is one commit. So a kill loses at most one round.
const missing = chunks.select("text").distinct().join(stored, "text", "anti");
console.log(`${await missing.count()} of ${await chunks.count()} chunks are missing`);
while (!(await missing.isEmpty())) {
  const { rowCount } = await withVectors(missing.limit(256)).write.mode("append").to(table);
  console.log(`embedded ${rowCount}`);
}

// The join leaves out the vectors of paragraphs that were edited or deleted.
const ranked = chunks
  .join(stored, "text")
  .withColumn("score", (c) => vectorCosineSimilarity(c.vector, wanted))
  .orderBy((c) => c.score.desc());
console.log(`\n${question}`);
for (const { page, score, text } of await ranked.take(3)) console.log(`\n${page} (${score?.toFixed(2)}): ${text}`);
await tutti.close();
