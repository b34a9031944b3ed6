import { mkdirSync, writeFileSync } from "node:fs";
import { struct, t, type Context, type DataFrame } from "@tutti/dataset";
import { stream } from "@tutti/dataset/streaming";
import { deltaTable } from "../../src/delta/index.ts";

export type Visit = { readonly town: string; readonly n: number; readonly note: string };

export interface Trial {
  /** Its warehouse is `root`. */
  readonly tutti: Context;
  /** A new name in the place under test. */
  readonly root: string;
  /** A new name on an ordinary file system. */
  readonly scratch: string;
}

/**
 * - `folders`: only the names of directories hold the towns.
 * - `inPlace`: the writer adds files to the directories of earlier writes.
 * - `replaces`: it replaces the whole directory.
 * - `log`: it commits by creating a numbered file.
 * - `moves`: it moves staged files after that commit.
 * - `single`: it writes one file.
 */
export type Trait = "folders" | "log" | "moves" | "replaces" | "inPlace" | "single";

export interface Writer {
  readonly traits: readonly Trait[];
  /** Returns true if an old row stays. Default: all stay. */
  readonly keeps?: (old: Visit, rows: readonly Visit[]) => boolean;
  readonly write: (trial: Trial, rows: readonly Visit[]) => Promise<unknown>;
  readonly read: (trial: Trial) => Pick<DataFrame, "collect">;
}

const schema = struct({ n: t.int, note: t.string, town: t.string });
const byTown = ({ tutti }: Trial, rows: readonly Visit[]) =>
  tutti.createDataFrame(rows, schema).write.partitionBy("town");
const readParquet = ({ tutti, root }: Trial) => tutti.read.parquet(`${root}/out`);
const keepsNone = (): boolean => false;

function insert(verb: string): Pick<Writer, "write" | "read"> {
  return {
    async write({ tutti }, rows) {
      await tutti.runSqlScript(
        "CREATE TABLE IF NOT EXISTS out (n INT, note STRING, town STRING) USING parquet PARTITIONED BY (town)",
      );
      tutti.createDataFrame(rows, schema).createOrReplaceTempView("visits");
      await tutti.runSqlScript(`INSERT ${verb} out SELECT * FROM visits`);
    },
    read: ({ tutti }) => tutti.sparkSql`SELECT * FROM out`,
  };
}

export const writers: Readonly<Record<string, Writer>> = {
  append: {
    traits: ["folders", "inPlace"],
    write: (trial, rows) => byTown(trial, rows).mode("append").parquet(`${trial.root}/out`),
    read: readParquet,
  },
  "divided append": {
    traits: ["folders", "inPlace"],
    write: ({ tutti, root }, rows) =>
      tutti.createDataFrame(rows, schema).repartition(2).write.partitionBy("town").mode("append").json(`${root}/out`),
    read: ({ tutti, root }) => tutti.read.json(`${root}/out`),
  },
  overwrite: {
    traits: ["folders", "replaces"],
    keeps: keepsNone,
    write: (trial, rows) => byTown(trial, rows).mode("overwrite").parquet(`${trial.root}/out`),
    read: readParquet,
  },
  "dynamic overwrite": {
    traits: ["folders", "inPlace", "log", "moves"],
    keeps: (old, rows) => rows.every(({ town }) => town !== old.town),
    write: (trial, rows) =>
      byTown(trial, rows).mode("overwrite").parquet(`${trial.root}/out`, { partitionOverwriteMode: "dynamic" }),
    read: readParquet,
  },
  "single file": {
    traits: ["single"],
    keeps: keepsNone,
    write: ({ tutti, root }, rows) =>
      tutti.createDataFrame(rows, schema).write.mode("overwrite").parquet(`${root}/out`, { singleFile: true }),
    read: readParquet,
  },
  RDD: {
    traits: [],
    write: ({ tutti, root }, rows) =>
      tutti
        .parallelize(
          rows.map((row) => JSON.stringify(row)),
          { partitionCount: 2 },
        )
        .saveAsTextFile(`${root}/out/run=${rows[0]?.n}`),
    read: ({ tutti, root }) => tutti.read.schema(schema).json(`${root}/out`),
  },
  stream: {
    traits: ["folders", "log"],
    async write({ tutti, root, scratch }, rows) {
      mkdirSync(scratch, { recursive: true });
      writeFileSync(`${scratch}/${rows[0]?.n}.json`, rows.map((row) => `${JSON.stringify(row)}\n`).join(""));
      // A checkpoint removes its old files, so it cannot be in a bucket that denies that.
      const checkpoint = root.startsWith("s3://without-deletes") ? `${scratch}-checkpoint` : `${root}/checkpoint`;
      const query = await stream(tutti)
        .schema(schema)
        .json(scratch)
        .writeTo({ directory: `${root}/out`, partitionBy: "town" }, { trigger: "available-now", checkpoint });
      await query.finished;
    },
    read: readParquet,
  },
  "INSERT INTO": { traits: ["folders", "inPlace", "log", "moves"], ...insert("INTO") },
  "INSERT OVERWRITE": { traits: ["folders", "inPlace", "log", "moves"], keeps: keepsNone, ...insert("OVERWRITE") },
  Delta: {
    traits: ["log", "inPlace"],
    write: (trial, rows) =>
      byTown(trial, rows)
        .mode("append")
        .to(deltaTable(`${trial.root}/out`, { initialProperties: { "delta.checkpointInterval": "1" } })),
    read: ({ tutti, root }) => tutti.read.from(deltaTable(`${root}/out`)),
  },
};
