// Runs a statement, and kills itself before its nth change of a file. Arguments: the directory, n, and the statement.
import promises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { createContext } from "../../src/index.ts";

const [directory = "", count = "", text = ""] = process.argv.slice(2);
let left = Number(count);
for (const name of ["rename", "rm", "rmdir", "link"] as const) {
  const original = promises[name] as (...args: unknown[]) => Promise<void>;
  let last: Promise<unknown> = Promise.resolve();
  // One at a time, so that each count stands for another state.
  promises[name] = (...args: unknown[]) => {
    const change = last.then(() => ((left -= 1) === 0 && process.kill(process.pid, "SIGKILL"), original(...args)));
    last = change.catch(() => undefined);
    return change;
  };
}
syncBuiltinESMExports();

await using tutti = createContext({ settings: { "spark.sql.warehouse.dir": `${directory}/warehouse` } });
const frame = tutti.sparkSql(text);
if (!text.startsWith("values")) await frame.collect();
else
  await frame.write
    .mode("overwrite")
    .partitionBy("p")
    .parquet(`${directory}/warehouse/t`, { partitionOverwriteMode: "dynamic" });
