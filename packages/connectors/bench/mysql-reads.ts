import { execFile } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { promisify } from "node:util";
import type { Context } from "@tutti/dataset";
import type { BenchmarkCase } from "@tutti/testkit";
import { createConnection } from "mysql2";
import { mysqlTable } from "../src/mysql/index.ts";
import { startMysql, type TestMysql } from "../test/mysql/start-mysql.ts";
import { aggregate } from "./aggregate.ts";

const rowCount = 1_000_000;

/** Starts its server only if it is chosen. */
export function mysqlCase(tutti: Context): BenchmarkCase & { readonly close: () => Promise<void> } {
  let server: TestMysql | undefined;
  let login = { url: "", password: "" };
  const peaks: string[] = [];
  return {
    name: "mysql: the same aggregate on MariaDB",
    note: () => `The CPU times are without the server. ${peaks.join(". ")}.`,
    unit: "rows",
    unitCount: rowCount,
    reference: "a stream of its rows with mysql2",
    targetRatioMax: 1.2,
    async prepare() {
      server = await startMysql("mariadb");
      login = { url: server.url, password: server.password };
      await server.sql(`CREATE TABLE sales (id bigint PRIMARY KEY, units int, amount double, town varchar(20));
        INSERT INTO sales SELECT seq, seq % 1000, seq / 7e0, CONCAT('town ', seq % 20) FROM seq_1_to_${rowCount};
        CREATE VIEW tenfold AS SELECT sales.* FROM sales, seq_1_to_10`);
      const args = ["--conditions=@tutti/source", path.join(import.meta.dirname, "peak-memory.ts"), login.url];
      const env = { ...process.env, MYSQL_PWD: login.password };
      for (const table of ["sales", "tenfold"])
        peaks.push((await promisify(execFile)(process.execPath, [...args, table], { env })).stdout.trim());
    },
    async runOurs() {
      const groups = await aggregate(tutti.read.from(mysqlTable({ ...login, table: "sales" })));
      return groups.reduce((sum, { count }) => sum + Number(count), 0);
    },
    async runReference() {
      const client = createConnection({ uri: login.url, password: login.password });
      let count = 0;
      const rows = client.query("SELECT * FROM sales").stream();
      rows.on("data", () => (count += 1));
      await once(rows, "end");
      client.end();
      return count;
    },
    close: async () => await server?.[Symbol.asyncDispose](),
  };
}
