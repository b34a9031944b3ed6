// PostgreSQL beside psql's COPY, and a Delta table beside its Parquet files and deltalake. The peak memory for two sizes follows the case of PostgreSQL.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { inspect, promisify } from "node:util";
import { createContext, type Context, type DataFrame } from "@tutti/dataset";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { deltaTable } from "../src/delta/index.ts";
import { postgresTable } from "../src/postgres/index.ts";
import { startPostgres, type TestPostgres } from "../test/postgres/start-postgres.ts";
import { aggregate } from "./aggregate.ts";
import { startJudge } from "../test/delta/start-judge.ts";
import { commitCase, mergeCase } from "./delta-writes.ts";
import { mysqlCase } from "./mysql-reads.ts";
import { icebergCase } from "./iceberg-case.ts";

const run = promisify(execFile);
const rowCount = 5_000_000;
const commitCount = 12;
const commitRowCount = 2_000_000;

export const benchmark: Benchmark = {
  name: "tables",
  async open() {
    const directory = mkdtempSync(path.join(tmpdir(), "tutti-tables-"));
    const tutti = createContext();
    const server = await startPostgres();
    const mysql = mysqlCase(tutti);
    const judge = startJudge();
    return {
      processIds: [judge.processId],
      cases: [
        postgresCase(tutti, server, directory),
        mysql,
        ...[[], ["town"]].map((names) => deltaCase(tutti, directory, names)),
        mergeCase(tutti, judge.python, directory),
        commitCase(tutti, directory),
        ...[false, true].map((isPartitioned) => icebergCase(tutti, directory, isPartitioned)),
      ],
      async close() {
        judge.close();
        await tutti.close();
        await mysql.close();
        await server.close();
        rmSync(directory, { recursive: true });
      },
      notes: () => memoryNotes(server),
    };
  },
};

function postgresCase(tutti: Context, { url, password, psql, bin }: TestPostgres, directory: string): BenchmarkCase {
  const env = { ...process.env, PGPASSWORD: password, PGSSLMODE: "disable" };
  const copy = `\\copy sales TO '${path.join(directory, "sales.csv")}' (FORMAT csv)`;
  return {
    name: "postgres: an aggregate over integers, doubles and strings",
    note: () => "The CPU times are those of Node.js, without psql and the server, so their ratio means nothing.",
    unit: "rows",
    unitCount: rowCount,
    reference: "COPY of psql to a file",
    targetRatioMax: 1.5,
    prepare: () =>
      psql(`CREATE UNLOGGED TABLE sales AS SELECT i::int8 AS id, (i % 1000)::int AS units, i / 7.0::float8 AS amount, 'town ' || i % 20 AS town
        FROM generate_series(1, ${rowCount}) i; VACUUM ANALYZE sales`),
    async runOurs() {
      const groups = await aggregate(tutti.read.from(postgresTable({ url, password, table: "sales" })));
      return `COPY ${groups.reduce((sum, { count }) => sum + Number(count), 0)}`;
    },
    runReference: async () => (await run(path.join(bin, "psql"), ["-X", url, "-c", copy], { env })).stdout.trim(),
  };
}

function deltaCase(tutti: Context, directory: string, partitionBy: readonly string[]): BenchmarkCase {
  const table = path.join(directory, `delta${partitionBy.length}`);
  const partOf = (part: number): DataFrame =>
    tutti.sparkSql(`select id, int(id % 1000) as units, id / 7 as amount, concat('town ', id % 20) as town
      from range(${part * commitRowCount}, ${(part + 1) * commitRowCount})`);
  return {
    name: `delta: the same aggregate on ${commitCount} commits${partitionBy.length > 0 ? " with 20 partitions" : ""}`,
    unit: "rows",
    unitCount: commitCount * commitRowCount,
    reference: "read.parquet of its files",
    targetRatioMax: 1.1,
    async prepare() {
      for (let part = 0; part < commitCount; part += 1)
        await partOf(part)
          .write.mode("append")
          .partitionBy(...partitionBy)
          .to(deltaTable(table));
    },
    runOurs: async () => inspect(await aggregate(tutti.read.from(deltaTable(table)))),
    runReference: async () => inspect(await aggregate(tutti.read.parquet(table, { rawFiles: true }))),
  };
}

async function memoryNotes({ url, password, psql }: TestPostgres): Promise<readonly string[]> {
  if (psql("SELECT to_regclass('sales')")[0] === "") return [];
  psql("CREATE VIEW tenfold AS SELECT sales.* FROM sales, generate_series(1, 10)");
  const program = path.join(import.meta.dirname, "peak-memory.ts");
  const notes: string[] = [];
  for (const table of ["sales", "tenfold"]) {
    const env = { ...process.env, PGPASSWORD: password };
    notes.push(
      (await run(process.execPath, ["--conditions=@tutti/source", program, url, table], { env })).stdout.trim(),
    );
  }
  return notes;
}
