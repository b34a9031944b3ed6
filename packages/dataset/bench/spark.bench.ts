import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import path from "node:path";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { connectSpark } from "../src/spark/index.ts";
import { startSpark } from "../test/spark/start-spark.ts";

const rowCount = 400_000;

/**
 * Results of Spark beside its own Python client, on the same server. Needs a Python with `pyspark[connect]`: PYSPARK_PYTHON, or python3.
 * The CPU time is that of the clients, without the server's.
 */
export const benchmark: Benchmark = {
  name: "spark",
  async open() {
    const server = await startSpark({}, []);
    const python = process.env["PYSPARK_PYTHON"] ?? "python3";
    const script = path.join(import.meta.dirname, "spark-client.py");
    const client = spawn(python, [script, server.address, String(rowCount)], { stdio: ["pipe", "pipe", "inherit"] });
    const lines = createInterface({ input: client.stdout })[Symbol.asyncIterator]();
    const nextNumber = async (): Promise<number> => {
      const { value, done } = await lines.next();
      if (done === true) throw new Error(`${python} cannot connect; install pyspark[connect], or set PYSPARK_PYTHON`);
      return Number(value);
    };
    const clientId = await nextNumber();
    const spark = await connectSpark(server.address);
    const frame = () =>
      spark.sql<{ readonly id: bigint; readonly name: string; readonly share: number }>`
        SELECT id, concat('text ', id) AS name, id / 8D AS share FROM range(${rowCount})`;
    const runReference = async (what: "rows" | "columns"): Promise<number> => {
      client.stdin.write(`${what}\n`);
      return await nextNumber();
    };
    const shared = { unit: "rows", unitCount: rowCount, reference: "client of PySpark" };
    const cases: readonly BenchmarkCase[] = [
      {
        ...shared,
        name: "three columns as rows",
        targetRatioMax: 1,
        async runOurs() {
          const rows = await frame().collect();
          return rows.length + Number(rows.at(-1)?.id);
        },
        runReference: () => runReference("rows"),
      },
      {
        ...shared,
        name: "three columns as arrays",
        targetRatioMax: 1,
        async runOurs() {
          const { id = [] } = (await frame().toColumns()) as Readonly<Record<string, ArrayLike<unknown>>>;
          return id.length + Number(id[id.length - 1]);
        },
        // Texts of pandas stay as they came, and are decoded when a program reads them.
        runReference: () => runReference("columns"),
      },
    ];
    return {
      processIds: [clientId],
      cases,
      async close() {
        client.stdin.end();
        await spark.close();
        await server.stop();
      },
    };
  },
};
