/** The code that comes before the expression of a script, for each library. */
export const starts = {
  Tutti: `import { col, createContext, sum } from "@tutti/dataset";
const tutti = createContext();
const groups = async (frame) => (await frame.groupBy("k").agg((c) => ({ s: sum(c.amount) })).collect()).length;`,
  DuckDB: `import { DuckDBInstance } from "@duckdb/node-api";
const engine = await (await DuckDBInstance.create()).connect();
const rows = async (sql) => (await engine.runAndReadAll(sql)).getRowObjectsJS();
const groups = async (from) => (await rows("select k, sum(amount) from " + from + " group by k")).length;`,
  polars: `import pl from "nodejs-polars";
const groups = async (frame) => (await frame.groupBy("k").agg(pl.col("amount").sum()).collect()).height;`,
};

export type Library = keyof typeof starts;

/** An expression for each library that can do the work. */
type Script = Partial<Record<Library, string>> & { readonly goal?: number };

const grouping = (files: string, format: "CSV" | "Parquet"): Script => ({
  Tutti: `groups(tutti.read.${format.toLowerCase()}("${files}"))`,
  DuckDB: `groups("'${files}'")`,
  polars: `groups(pl.scan${format}("${files}"))`,
});

const collecting = (file: string, format: "CSV" | "Parquet"): Script => ({
  Tutti: `(await tutti.read.${format.toLowerCase()}("${file}").collect()).length`,
  DuckDB: `(await rows("from '${file}'")).length`,
  polars: `pl.read${format}("${file}").toRecords().length`,
});

const converting = (from: string, to: string, polars: string): Script => ({
  Tutti: `void await tutti.read.${from}("large.${from}").write.${to}("out")`,
  DuckDB: `void await rows("copy (from 'large.${from}') to 'out' (format ${to})")`,
  polars: `void pl.${polars}`,
});

const objects = `Array.from({ length: 500000 }, (_, i) => ({ id: i, k: i % 100, email: "user" + i, amount: i / 7 }))`;

export const scripts: Readonly<Record<string, Script>> = {
  "1,000 rows of CSV": { ...grouping("small.csv", "CSV"), goal: 1.2 },
  "a million rows of CSV": grouping("large.csv", "CSV"),
  "the same with gzip": grouping("large.csv.gz", "CSV"),
  "500 CSV files": grouping("many/*.csv", "CSV"),
  "500 Parquet files": grouping("many/*.parquet", "Parquet"),
  "1,093 columns of CSV": collecting("wide.csv", "CSV"),
  "nested JSON lines": {
    Tutti: `groups(tutti.read.json("nested.jsonl").select("who.*", col("id").as("amount")))`,
    DuckDB: `groups("(select who.k, id as amount from 'nested.jsonl')")`,
    goal: 1.5,
  },
  "CSV to Parquet": converting(
    "csv",
    "parquet",
    `readCSV("large.csv", { tryParseDates: true }).writeParquet("out", { compression: "snappy" })`,
  ),
  "Parquet to CSV": converting("parquet", "csv", `readParquet("large.parquet").writeCSV("out")`),
  "Parquet to JSON": converting(
    "parquet",
    "json",
    `readParquet("large.parquet").writeJSON("out", { format: "lines" })`,
  ),
  "Parquet to 100 partitions": {
    Tutti: `void await tutti.read.parquet("large.parquet").write.partitionBy("k").parquet("out")`,
    DuckDB: `void await rows("copy (from 'large.parquet') to 'out' (format parquet, partition_by k)")`,
  },
  "objects to a frame": {
    Tutti: `groups(tutti.createDataFrame(${objects}))`,
    polars: `groups(pl.readRecords(${objects}).lazy())`,
  },
  "Parquet to objects": collecting("large.parquet", "Parquet"),
};

/** Returns statements of DuckDB that write the input of the scripts. The folder must have a folder `many`. */
export function inputSql(folder: string): string {
  const answers = Array.from(
    { length: 1093 },
    (_, index) => `hash(range + ${100 * index}) % 500${index % 3 === 0 ? "" : " / 10"} AS q${index}`,
  );
  const parts = Array.from({ length: 500 }, (_, index) =>
    ["csv", "parquet"].map((format) => [
      `FROM t WHERE id BETWEEN ${index * 200} AND ${index * 200 + 199}`,
      `many/${index}.${format}`,
    ]),
  );
  const files = [
    ...["large.csv", "large.csv.gz", "large.parquet"].map((file) => ["FROM t", file]),
    ["FROM t LIMIT 1000", "small.csv"],
    [`SELECT ${answers.join(", ")} FROM range(54)`, "wide.csv"],
    ["SELECT id, {k: k, email: email} AS who, [amount, 1] AS amounts FROM t LIMIT 500000", "nested.jsonl"],
    ...parts.flat(),
  ];
  return `CREATE TABLE t AS SELECT i::INT AS id, (hash(i) % 100)::INT AS k, 'user' || hash(i) % 99999 || '@host.example' AS email,
    (hash(i + 1) % 100000) / 100 AS amount, DATE '2024-01-01' + (i % 365)::INT AS day FROM range(1000000) r(i);
    ${files.map(([query, file]) => `COPY (${query}) TO '${folder}/${file}';`).join("\n")} DROP TABLE t`;
}
