// A writer of concurrent-writes.ts. Arguments: the directory of a Delta table, or the URL, password and table of PostgreSQL.
import { createContext, expr, struct, t, type AnyTableSink, type AnyTableSource } from "@tutti/dataset";
import { deltaTable } from "../../src/delta/index.ts";
import { postgresTable } from "../../src/postgres/index.ts";
import type { Change } from "./concurrent-writes.ts";

const [url = "", password = "", name] = process.argv.slice(2);
const tutti = createContext();
const columns = struct({ id: t.int, amount: t.int });
const table = (options = {}): AnyTableSource & AnyTableSink =>
  name === undefined ? deltaTable(url, options) : postgresTable({ url, password, table: name, ...options });

function run({ kind, rows }: Change): Promise<unknown> {
  const frame = tutti.createDataFrame(
    rows.map(([id, amount]) => ({ id, amount })),
    columns,
  );
  const parity = (rows[0]?.[0] ?? 0) % 2;
  switch (kind) {
    case "append":
    case "overwrite":
      return frame.write.mode(kind).to(table());
    case "rewrite": {
      const old = tutti.read.schema(columns).from(table());
      const raised =
        parity === 0
          ? old.withColumn("amount", expr("amount + 1")).as(columns)
          : old.mapAsync(async ({ id, amount }) => ({ id, amount: amount + 1 }), columns);
      return raised.union(frame).write.mode("overwrite").to(table());
    }
    case "upsert":
      return frame.write.mode("append").to(table({ upsertKey: ["id"] }));
    case "replaceWhere":
      return frame.write.mode("overwrite").to(table({ replaceWhere: `id % 2 = ${parity}` }));
    case "add":
      return deltaTable(url).merge(frame, {
        on: ["id"],
        whenMatched: [{ update: { amount: "target.amount + source.amount" } }],
        whenNotMatched: [{ insert: "all" }],
      });
    case "compact":
      return deltaTable(url).optimize(tutti);
  }
}

await tutti.read.from(table()).count();
process.on("message", (change: Change) => {
  run(change).then(
    () => process.send?.("acknowledged"),
    (thrown: unknown) => process.send?.(/write-failed.*conflict/.test(String(thrown)) ? "failed" : String(thrown)),
  );
});
process.send?.("ready");
