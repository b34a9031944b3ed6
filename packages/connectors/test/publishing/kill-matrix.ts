// The writers and the readers of `run-kills.ts`. All use the directory `out` of a warehouse, where it is also the table `out`.
import { mkdirSync, writeFileSync } from "node:fs";
import { struct, t, type Context, type DataFrame } from "@tutti/dataset";
import { stream } from "@tutti/dataset/streaming";
import { storage } from "@tutti/dataset/tables";
import { deltaTable } from "../../src/delta/index.ts";
import { hiveTable } from "../../src/hive/index.ts";
import { serveMetastore } from "./serve-metastore.ts";
import type { Trial } from "./writers.ts";

/** A row is its town and a number, such as `a1`. */
type Rows = readonly string[];

export interface KilledWriter {
  /** Writes the rows {@link oldRows}. Default: into the table. */
  readonly begin?: (trial: Trial) => Promise<unknown>;
  readonly write: (trial: Trial) => Promise<unknown>;
  readonly newRows: Rows;
  /** The readers that know the layout. Default: all except Delta's. */
  readonly readers?: readonly string[];
  /** The error with which a read may fail, by the kind of place. */
  readonly mayFail?: { readonly disk?: RegExp; readonly bucket?: RegExp };
}

export interface KillReader {
  /** Returns the function that reads `out` below the root. The warehouse of the context is that root. */
  readonly open: (trial: Trial, elsewhere: Context) => Promise<() => Promise<Rows>>;
  /** Default: it reads all rows. */
  readonly town?: string;
}

export const oldRows: Rows = ["a1", "b1", "c1"];
const towns: readonly string[] = ["a", "b", "c", "d"];
const schema = struct({ visit: t.string, town: t.string });
const columns = "(visit STRING, town STRING) USING csv PARTITIONED BY (town)";
const options = { header: false };

const frameOf = ({ tutti }: Trial, rows: Rows) =>
  tutti.createDataFrame(
    rows.map((visit) => ({ visit, town: visit.charAt(0) })),
    schema,
  );
const byTown = (trial: Trial, rows: Rows = ["a2", "b2"]) => frameOf(trial, rows).write.partitionBy("town");
const insert = ({ tutti }: Trial, verb: string, rows: Rows): Promise<unknown> =>
  tutti.runSqlScript(`INSERT ${verb} out VALUES ${rows.map((row) => `('${row}', '${row.charAt(0)}')`).join()}`);

export async function beginTable(trial: Trial): Promise<void> {
  // The partition d has no directory yet.
  const addition = `ALTER TABLE out ADD PARTITION (town = 'd')`;
  await trial.tutti.runSqlScript(`CREATE TABLE out ${columns}; ${addition}`);
  await storage.remove(`${trial.root}/out/town=d`);
  await insert(trial, "INTO", oldRows);
}

async function streamRows({ tutti, root, scratch }: Trial, rows: Rows): Promise<void> {
  mkdirSync(`${scratch}/in`, { recursive: true });
  writeFileSync(
    `${scratch}/in/${rows[0]}`,
    rows.map((visit) => JSON.stringify({ visit, town: visit.charAt(0) })).join("\n"),
  );
  const target = { directory: `${root}/out`, partitionBy: "town", format: "csv", ...options } as const;
  const source = stream(tutti).schema(schema).json(`${scratch}/in`);
  await (
    await source.writeTo(target, { trigger: "available-now", checkpoint: `${scratch}/checkpoint` })
  ).finished;
}

const swapped = /is missing, because its overwrite was interrupted; write it again/;
const creating = /is being (committed|written), or its writer failed.*; if it failed, write it again/;

export const killedWriters: Readonly<Record<string, KilledWriter>> = {
  append: {
    write: (trial) => byTown(trial).mode("append").csv(`${trial.root}/out`, options),
    newRows: [...oldRows, "a2", "b2"],
  },
  overwrite: {
    write: (trial) => byTown(trial).mode("overwrite").csv(`${trial.root}/out`, options),
    newRows: ["a2", "b2"],
    mayFail: { disk: swapped },
  },
  "overwrite of a partition": {
    write: (trial) =>
      frameOf(trial, ["b2"]).select("visit").write.mode("overwrite").csv(`${trial.root}/out/town=b`, options),
    newRows: ["a1", "b2", "c1"],
    mayFail: { disk: swapped },
  },
  "dynamic overwrite": {
    write: (trial) =>
      byTown(trial)
        .mode("overwrite")
        .csv(`${trial.root}/out`, { ...options, partitionOverwriteMode: "dynamic" }),
    newRows: ["a2", "b2", "c1"],
  },
  "single file": {
    write: (trial) =>
      frameOf(trial, ["b2", "b3"])
        .select("visit")
        .write.csv(`${trial.root}/out/town=b/more.csv`, { ...options, singleFile: true }),
    newRows: [...oldRows, "b2", "b3"],
  },
  RDD: {
    write: ({ tutti, root }) =>
      tutti.parallelize(["d2", "d3"], { partitionCount: 2 }).saveAsTextFile(`${root}/out/town=d`),
    newRows: [...oldRows, "d2", "d3"],
    mayFail: { bucket: creating },
  },
  stream: {
    begin: (trial) => streamRows(trial, oldRows),
    write: (trial) => streamRows(trial, ["a2", "b2"]),
    newRows: [...oldRows, "a2", "b2"],
    readers: ["frame", "glob", "RDD", "stream"],
    mayFail: { bucket: creating },
  },
  "INSERT INTO": { write: (trial) => insert(trial, "INTO", ["a2", "b2"]), newRows: [...oldRows, "a2", "b2"] },
  "INSERT OVERWRITE": { write: (trial) => insert(trial, "OVERWRITE", ["a2", "b2"]), newRows: ["a2", "b2"] },
  "DROP PARTITION": {
    write: ({ tutti }) => tutti.runSqlScript("ALTER TABLE out DROP PARTITION (town = 'a'), PARTITION (town = 'c')"),
    newRows: ["b1"],
  },
  Delta: {
    begin: (trial) => byTown(trial, oldRows).to(deltaTable(`${trial.root}/out`)),
    write: (trial) =>
      byTown(trial)
        .mode("overwrite")
        .to(deltaTable(`${trial.root}/out`)),
    newRows: ["a2", "b2"],
    readers: ["Delta"],
  },
};

const visitsOf = async (frame: Pick<DataFrame, "collect">): Promise<Rows> =>
  (await frame.collect()).map((row) => String(row["visit"]));
const visit = struct({ visit: t.string });
const byPath =
  (end: string): KillReader["open"] =>
  async ({ tutti, root }) =>
  () =>
    visitsOf(tutti.read.schema(visit).csv(root + end, options));

export const killReaders: Readonly<Record<string, KillReader>> = {
  frame: { open: byPath("/out") },
  glob: { open: byPath("/ou*/**/*") },
  "one partition": { open: byPath("/out/town=b"), town: "b" },
  RDD: {
    open:
      async ({ tutti, root }) =>
      () =>
        tutti.textFile(`${root}/out`).collect(),
  },
  stream: {
    open:
      async ({ tutti, root }) =>
      async () => {
        const rows: string[] = [];
        const keep = async (batch: Pick<DataFrame, "collect">): Promise<void> =>
          void rows.push(...(await visitsOf(batch)));
        await (
          await stream(tutti).schema(visit).csv(`${root}/out`, options).writeTo(keep, { trigger: "available-now" })
        ).finished;
        return rows;
      },
  },
  table: {
    open:
      async ({ tutti }) =>
      () =>
        visitsOf(tutti.sparkSql`SELECT * FROM out`),
  },
  "external table": {
    async open({ root }, elsewhere) {
      const partitions = towns.map((town) => `PARTITION (town = '${town}')`).join(" ");
      await elsewhere.runSqlScript(
        `CREATE TABLE out ${columns} LOCATION '${root}/out'; ALTER TABLE out ADD ${partitions}`,
      );
      return () => visitsOf(elsewhere.sparkSql`SELECT * FROM out`);
    },
  },
  Hive: {
    async open({ tutti, root }) {
      const url = await serveMetastore(`${root}/out`, towns);
      return () => visitsOf(tutti.read.from(hiveTable({ url, table: "out" })));
    },
  },
  Delta: {
    open:
      async ({ tutti, root }) =>
      () =>
        visitsOf(tutti.read.from(deltaTable(`${root}/out`))),
  },
};
