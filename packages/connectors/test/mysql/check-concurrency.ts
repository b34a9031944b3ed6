import { deepStrictEqual } from "node:assert";
import { expr, type DatasetError } from "@tutti/dataset";
import type { MysqlTrial } from "./mysql-trial.ts";

const roundCount = 15;

export async function checkConcurrency({ tutti, table, sql, check }: MysqlTrial): Promise<void> {
  await check(
    "overwrites and upserts of their own table lose no change of each other or of another client",
    async () => {
      await sql("CREATE TABLE ledger (id int PRIMARY KEY, n int); INSERT INTO ledger VALUES (0, 0)");
      const raise = async (mode: "append" | "overwrite"): Promise<unknown> => {
        const ledger = table({ table: "ledger", ...(mode === "append" && { upsertKey: ["id"] }) });
        const raised = tutti.read.from(ledger).withColumn("n", expr("if(id = 0, n + 1, n)"));
        return await raised.write
          .mode(mode)
          .to(ledger)
          .catch((thrown: unknown) => ((thrown as DatasetError).isConflict ? raise(mode) : Promise.reject(thrown)));
      };
      const onPeer = (text: string): Promise<unknown> =>
        sql(text).catch((thrown: unknown) => (/Deadlock/.test(String(thrown)) ? onPeer(text) : Promise.reject(thrown)));
      const run = async (mode: "append" | "overwrite", sign: number): Promise<void> => {
        for (let round = 1; round <= roundCount; round += 1) {
          await raise(mode);
          await onPeer(`INSERT INTO ledger VALUES (${sign * round}, 0), (0, 0) ON DUPLICATE KEY UPDATE n = n + 1`);
        }
      };
      await Promise.all([run("overwrite", 1), run("overwrite", -1), run("append", 100)]);
      deepStrictEqual(await sql("SELECT COUNT(*), SUM(n) FROM ledger"), [`${3 * roundCount + 1}|${6 * roundCount}`]);
    },
  );
  await check("concurrent appends to a new table all arrive, and concurrent overwrites do not add up", async () => {
    for (const mode of ["append", "overwrite"] as const) {
      await Promise.all(
        Array.from({ length: 6 }, () =>
          tutti
            .rangeFrame(100)
            .write.mode(mode)
            .to(table({ table: mode })),
        ),
      );
      deepStrictEqual(await sql(`SELECT COUNT(*) FROM ${mode}`), [mode === "append" ? "600" : "100"]);
    }
  });
}
