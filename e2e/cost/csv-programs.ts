// The programs that pay most for reading all columns of a CSV file, and for checking the cells of a written one.
import { statSync, writeFileSync } from "node:fs";
import path from "node:path";
import type * as Dataset from "@tutti/dataset";
import { inContext } from "./in-context.ts";
import type { Program } from "./run-program.ts";

/** Runs queries on a file of 60 columns and 45 MB. Above 32 MiB, the key of a row is a hash of all its columns. */
function onWideFile(run: (rows: Dataset.DataFrame, dataset: typeof Dataset) => Promise<unknown>): Program {
  return inContext({}, (tutti, { scratch }, dataset) => {
    const line = (cell: (column: number) => string | number): string =>
      `${Array.from({ length: 60 }, (_, column) => cell(column)).join(",")}\n`;
    const block = Array.from({ length: 1000 }, (_, row) =>
      line((column) => (column % 2 === 0 ? `v${(row + column) % 1000}` : (row * column) % 9973)),
    ).join("");
    const file = path.join(scratch, "wide.csv");
    writeFileSync(
      file,
      line((column) => `c${column}`),
    );
    for (let copy = 0; copy < 150; copy += 1) writeFileSync(file, block, { flag: "a" });
    return run(tutti.read.csv(file), dataset);
  });
}

const loopAndUdf: Program = onWideFile(async (rows, { col, t, udf }) => {
  let total = 0;
  for await (const { c1 } of rows.select("c1")) total += Number(c1);
  const lengthOf = udf([t.string], t.int, (text) => text.length);
  return total + Number(await rows.filter(lengthOf(col("c2")).gt(3)).count());
});

const duplicatesOfWideFile: Program = onWideFile(
  async (rows) => (await rows.dropDuplicates("c1").select("c1", "c2").collect()).length,
);

/** Each string of a single file is tested for a formula. */
const exportOfStrings: Program = inContext({}, async (tutti, { inputs, scratch }) => {
  const file = path.join(scratch, "notes.csv");
  const notes = tutti.read.parquet(path.join(inputs, "orders")).select("note1", "note2", "note3");
  await notes.write.csv(file, { singleFile: true });
  return statSync(file).size;
});

export const csvPrograms: Readonly<Record<string, Program>> = {
  "CSV: a loop and a UDF on a wide file": loopAndUdf,
  "CSV: dropDuplicates on a wide file": duplicatesOfWideFile,
  "CSV: strings into a single file": exportOfStrings,
};
