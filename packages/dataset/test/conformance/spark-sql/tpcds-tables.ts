import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { cachedDirectory, fetchFromMaven, runTool } from "@tutti/testkit";
import { createContext } from "../../../src/index.ts";

/** Columns that Spark's texts of the queries know by another name. */
const sparkNames: Readonly<Record<string, string>> = {
  c_last_review_date_sk: "c_last_review_date",
  p_response_targe: "p_response_target",
};

/** Returns a directory with a folder of Parquet files for each table of TPC-DS. Trino's generator makes the rows once. */
export async function makeTpcdsTables(scale: number): Promise<string> {
  const { classPath } = fetchFromMaven("tpcds-1.4", [{ group: "io.trino.tpcds", name: "tpcds", version: "1.4" }]);
  const program = path.join(import.meta.dirname, "GenerateTpcds.java");
  const directory = cachedDirectory(`tpcds-tables-${scale}`, {
    contents: readFileSync(program, "utf8"),
    fill: (cwd) => {
      console.log(`generating TPC-DS at scale ${scale}`);
      runTool(["java", "-Xmx600m", "-cp", classPath, program, String(scale)], { cwd, timeout: 1_800_000 });
    },
  });
  await using tutti = createContext();
  for (const name of tablesIn(directory)) {
    const text = path.join(directory, `${name}.dat`);
    if (!existsSync(text)) continue;
    const columns = readFileSync(path.join(directory, `${name}.columns`), "utf8")
      .trim()
      .split("\n")
      .map((line, index) => {
        const [column = "", type] = line.split(" ");
        return `cast(nullif(column${index}, '') as ${type}) as ${sparkNames[column] ?? column}`;
      });
    const query = `select ${columns.join(", ")} from :fields`;
    const fields = tutti.read.csv(text, { separator: "|", header: false, inferSchema: false });
    await tutti.sparkSql(query, { fields }).write.mode("overwrite").parquet(path.join(directory, name));
    rmSync(text);
  }
  return directory;
}

export function tablesIn(directory: string): readonly string[] {
  return readdirSync(directory).flatMap((file) => (file.endsWith(".columns") ? [path.parse(file).name] : []));
}
