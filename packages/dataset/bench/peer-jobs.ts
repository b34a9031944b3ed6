import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { avg, count, explode, split, sum, type Context, type ContextOptions } from "../src/index.ts";
import { fetchSparkTests } from "../test/conformance/spark-sql/spark-tests.ts";
import { makeTpcdsTables, tablesIn } from "../test/conformance/spark-sql/tpcds-tables.ts";
import { queries } from "../test/tpch/queries.ts";
import { officialQueries } from "../test/tpch/reference.ts";
import { openTables, type Tables } from "../test/tpch/tables.ts";
import { officialTables } from "./official-tables.ts";
import type { PeerName, PeerOptions, PeerQuery } from "./peer-process.ts";
import { writeWords } from "./words.ts";

/** The same work as frames of ours, and as queries of other engines. */
export interface PeerJob {
  readonly name: string;
  /** The engines, each with the goal for our share of its time. */
  readonly peers: Readonly<Partial<Record<PeerName, number | undefined>>>;
  readonly context?: ContextOptions;
  /** Makes the input. `scratch` is an empty directory. */
  readonly open: (tutti: Context, scratch: string) => Promise<PeerWork> | PeerWork;
}

export interface PeerWork {
  readonly options: PeerOptions;
  readonly queries: readonly { readonly ours: () => { collect(): Promise<unknown[]> }; readonly theirs: PeerQuery }[];
}

const allPeers = { Spark: undefined, Sail: undefined, polars: undefined, DuckDB: undefined };
const textBytes = 200 * 1024 * 1024;
const budgetBytes = 2e9;

function tpch(options: PeerOptions, tables: () => Tables): PeerWork {
  const pairs = queries.map((query, index) => ({
    ours: () => query(tables()),
    theirs: { sql: officialQueries[index] ?? "" },
  }));
  return { options, queries: pairs };
}

export const peerJobs: readonly PeerJob[] = [
  {
    name: "TPC-H at scale 1 from Parquet",
    peers: { Spark: undefined, Sail: 0.5, polars: 1.1, DuckDB: 0.9 },
    open(tutti) {
      const directory = officialTables(1);
      return tpch({ directory }, () => openTables(tutti, directory));
    },
  },
  {
    name: "TPC-H at scale 1 in memory",
    peers: { polars: 0.75 },
    open(tutti) {
      const directory = officialTables(1);
      const cached = Object.entries(openTables(tutti, directory)).map(([name, frame]: [string, Tables["part"]]) => [
        name,
        frame.cache(),
      ]);
      return tpch({ directory, isCached: true }, () => Object.fromEntries(cached) as Tables);
    },
  },
  {
    name: "TPC-DS at scale 1 through Spark SQL",
    peers: { DuckDB: 0.9 },
    async open(tutti) {
      const directory = await makeTpcdsTables(1);
      for (const table of tablesIn(directory))
        tutti.read.parquet(path.join(directory, table)).createOrReplaceTempView(table);
      const folder = path.join(fetchSparkTests(), "tpcds");
      // Query 90 divides by zero on this data, which is an error in Spark SQL.
      const files = readdirSync(folder).filter((file) => file !== "q90.sql");
      const texts = files.map((file) => readFileSync(path.join(folder, file), "utf8"));
      const pairs = texts.map((text) => ({ ours: () => tutti.sparkSql(text), theirs: { sql: forDuckdb(text) } }));
      return { options: { directory }, queries: pairs };
    },
  },
  {
    name: "words of a text",
    peers: allPeers,
    async open(tutti, scratch) {
      const words = path.join(scratch, "words.txt");
      await writeWords(words, textBytes);
      const frequent = tutti.read
        .text(words)
        .select((c) => explode(split(c.value, " ")).as("word"))
        .groupBy("word")
        .agg(() => ({ n: count() }))
        .filter((c) => c.n.gt(1000));
      return { options: { directory: scratch }, queries: [{ ours: () => frequent, theirs: { words } }] };
    },
  },
  {
    name: "groups with a sum and an average",
    peers: allPeers,
    open(tutti) {
      const directory = officialTables(1);
      const largest = openTables(tutti, directory)
        .lineitem.groupBy("l_partkey")
        .agg((c) => ({ quantity: sum(c.l_quantity), price: avg(c.l_extendedprice) }))
        .orderBy((c) => [c.quantity.desc(), c.l_partkey])
        .limit(10);
      const sql = `SELECT l_partkey, sum(l_quantity) AS quantity, avg(l_extendedprice) AS price FROM lineitem
                   GROUP BY l_partkey ORDER BY quantity DESC, l_partkey LIMIT 10`;
      return { options: { directory }, queries: [{ ours: () => largest, theirs: { sql } }] };
    },
  },
  {
    name: "a join of orders and their lines",
    peers: allPeers,
    open(tutti) {
      const directory = officialTables(1);
      const { lineitem, orders } = openTables(tutti, directory);
      const groups = lineitem
        .join(orders, (l, r) => l.l_orderkey.eq(r.o_orderkey))
        .groupBy("o_orderpriority")
        .agg((c) => ({ n: count(), total: sum(c.l_extendedprice) }));
      const sql = `SELECT o_orderpriority, count(*) AS n, sum(l_extendedprice) AS total FROM lineitem
                   JOIN orders ON l_orderkey = o_orderkey GROUP BY o_orderpriority`;
      return { options: { directory }, queries: [{ ours: () => groups, theirs: { sql } }] };
    },
  },
  // Comes last, because the engine of this process keeps its memory limit.
  {
    name: "TPC-H at scale 10 in 2 GB",
    peers: { DuckDB: 1 },
    context: { engineMemoryBytesMax: budgetBytes },
    open(tutti) {
      const directory = officialTables(10);
      return tpch({ directory, memoryBytesMax: budgetBytes }, () => openTables(tutti, directory));
    },
  },
];

/** Changes the quotes of names, and quotes two aliases that DuckDB reserves. */
function forDuckdb(sparkSql: string): string {
  return sparkSql.replaceAll("`", '"').replaceAll(/(?<!['"])\b(returns|at)\b(?!['"])/g, '"$1"');
}
