/** The code that comes before the expression of a script, for each library. */
const starts = {
  Tutti: `import { col, createContext, hour, month, rank, round, split, sum, upper, window } from "@tutti/dataset";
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
export type Script = Partial<Record<Library, string>>;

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
  "1,000 rows of CSV": grouping("small.csv", "CSV"),
  "a million rows of CSV": grouping("large.csv", "CSV"),
  "the same with gzip": grouping("large.csv.gz", "CSV"),
  "500 CSV files": grouping("many/*.csv", "CSV"),
  "500 Parquet files": grouping("many/*.parquet", "Parquet"),
  "1,093 columns of CSV": collecting("wide.csv", "CSV"),
  "nested JSON lines": {
    Tutti: `groups(tutti.read.json("nested.jsonl").select("who.*", col("id").as("amount")))`,
    DuckDB: `groups("(select who.k, id as amount from 'nested.jsonl')")`,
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

/** Both libraries must return the same number of rows, and the same sum of the column `n`. */
const querying = (frame: string, sql: string): Script => {
  const digest = `.then((all) => [all.length, Math.round(all.reduce((total, { n }) => total + Number(n), 0))])`;
  return { Tutti: `${frame}.collect()${digest}`, DuckDB: `rows("${sql}")${digest}` };
};

/** Scripts on files as other programs export them, and small scripts that use more of the library. */
export const jobs: Readonly<Record<string, Script>> = {
  "quoted CSV with empty strings and timestamps": querying(
    `tutti.read.csv("orders.csv").groupBy(hour(col("created")).as("h")).agg((c) => ({ n: sum(c.amount) }))`,
    "select hour(created) as h, sum(amount) as n from 'orders.csv' group by h",
  ),
  "CSV with semicolons and CRLF": querying(
    `tutti.read.csv("semicolons.csv").groupBy("status").agg((c) => ({ n: sum(c.amount) }))`,
    "select status, sum(amount) as n from 'semicolons.csv' group by status",
  ),
  "20 JSON files with missing and null keys": querying(
    `tutti.read.json("logs/*.jsonl").groupBy("status").agg((c) => ({ n: sum(c.amount) }))`,
    "select status, sum(amount) as n from 'logs/*.jsonl' group by status",
  ),
  "a filter and a sort": querying(
    `tutti.read.csv("small.csv").filter((c) => c.amount.gt(500)).orderBy("amount").limit(10).withColumnRenamed("amount", "n")`,
    "select * rename (amount as n) from 'small.csv' where amount > 500 order by amount limit 10",
  ),
  "a join": querying(
    `tutti.read.csv("small.csv").join(tutti.read.parquet("small.parquet").select("id", col("k").as("n")), "id")`,
    "from 'small.csv' join (select id, k as n from 'small.parquet') using (id)",
  ),
  "a window": querying(
    `tutti.read.parquet("small.parquet").withColumn("n", rank().over(window().partitionBy("k").orderBy("amount")))`,
    "select *, rank() over (partition by k order by amount) as n from 'small.parquet'",
  ),
  functions: querying(
    `tutti.read.csv("small.csv").select(upper(col("email")).as("u"), month(col("day")).as("n"), round(col("amount"), 1).as("a"), split(col("email"), "@").as("p"))`,
    "select upper(email) as u, month(day) as n, round(amount, 1) as a, string_split(email, '@') as p from 'small.csv'",
  ),
  "Spark SQL": querying(
    `(tutti.read.json("small.jsonl").createOrReplaceTempView("t"),
      tutti.sparkSql("select k, avg(amount) as a, count(*) as n from t where id > 5 group by k order by k"))`,
    "select k, avg(amount) as a, count(*) as n from 'small.jsonl' where id > 5 group by k order by k",
  ),
};

/** Returns a program that prints the result of a script and its CPU time. */
export function programOf(script: Script, library: Library): string {
  return `${starts[library]}
const result = await (${script[library]});
${library === "Tutti" ? "await tutti.close();" : ""}
console.log(JSON.stringify({ result, ...process.cpuUsage() }));`;
}

/** Returns statements of DuckDB that write the input of the scripts. The folder must have the folders `many` and `logs`. */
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
  const logs = Array.from({ length: 20 }, (_, index) => [
    `SELECT json_merge_patch(to_json(o), CASE WHEN id % 3 = 0 THEN '{"note":null}' ELSE '{}' END) FROM orders o WHERE id // 5000 = ${index}`,
    `logs/${index}.jsonl`,
    "(FORMAT csv, HEADER false, QUOTE '', DELIMITER '\t')",
  ]);
  const files = [
    ...["large.csv", "large.csv.gz", "large.parquet"].map((file) => ["FROM t", file]),
    ...["small.csv", "small.parquet", "small.jsonl"].map((file) => ["FROM t LIMIT 1000", file]),
    ["FROM orders", "orders.csv", "(FORCE_QUOTE (customer, status, note, created))"],
    ["FROM orders", "semicolons.csv", String.raw`(DELIMITER ';', NEW_LINE '\r\n')`],
    ...logs,
    [`SELECT ${answers.join(", ")} FROM range(54)`, "wide.csv"],
    ["SELECT id, {k: k, email: email} AS who, [amount, 1] AS amounts FROM t LIMIT 500000", "nested.jsonl"],
    ...parts.flat(),
  ];
  return `CREATE TABLE t AS SELECT i::INT AS id, (hash(i) % 100)::INT AS k, 'user' || hash(i) % 99999 || '@host.example' AS email,
    (hash(i + 1) % 100000) / 100 AS amount, DATE '2024-01-01' + (i % 365)::INT AS day FROM range(1000000) r(i);
    CREATE TABLE orders AS SELECT id, ['Ann Lee', 'Müller, Jo', 'Li Wei', 'O''Neil'][1 + id % 4] || ' ' || k AS customer,
    ['paid', 'open', 'on hold'][1 + k % 3] AS status, CASE WHEN k <> 7 THEN amount END AS amount,
    ['', NULL, 'call back, then ship', 'a 24" screen', 'gift'][1 + (hash(id) % 5)::INT] AS note,
    TIMESTAMP '2024-01-01' + to_seconds(id * 97) AS created, k < 50 AS express FROM t LIMIT 200000;
    ${files.map(([query, file, options = ""]) => `COPY (${query}) TO '${folder}/${file}' ${options};`).join("\n")}
    DROP TABLE t; DROP TABLE orders`;
}
