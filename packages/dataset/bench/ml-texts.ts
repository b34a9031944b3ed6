// The text pipeline of ml-tutorials.ts. As a program, it fits the pipeline on a directory of Parquet files, with `threads` on two, and prints its peak memory.
import { createContext, type DataFrame } from "../src/index.ts";
import { createPipeline, naiveBayes, tfIdf, tokenizer } from "../src/ml/index.ts";

/** Returns the number of terms. */
export async function fitTexts(texts: DataFrame): Promise<number> {
  const model = await createPipeline(
    tokenizer({ column: "x", output: "words" }),
    tfIdf({ column: "words", output: "vector", wordsMax: 50_000 }),
    naiveBayes({ features: ["vector"], label: "y", distribution: "counts" }),
  ).fit(texts);
  return model.stages[1].words.length;
}

if (process.argv[1] === import.meta.filename) {
  const tutti = createContext(process.argv[3] === "threads" ? { threads: 2 } : {});
  await fitTexts(tutti.read.parquet(process.argv[2] as string));
  await tutti.close();
  console.log(Math.round((process.resourceUsage().maxRSS * 1024) / 1e6));
}
