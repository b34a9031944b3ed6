import { deltaTable } from "../../src/delta/index.ts";
import { checkConcurrentWrites } from "../interop/concurrent-writes.ts";
import type { DeltaTrial } from "./start-judge.ts";

/** `options`: the `storage_options` of deltalake. */
export async function checkConcurrency(
  { tutti, check, python, seed }: DeltaTrial,
  path: string,
  options: object = {},
): Promise<void> {
  await check(
    `concurrent writes with kills to ${path} have a serial order, and deltalake reads each version`,
    async () => {
      await tutti.sparkSql`select 0 as id, 0 as amount limit 0`.write.to(deltaTable(path));
      await checkConcurrentWrites({
        seed,
        writerArguments: [path],
        kinds: [
          "append",
          "append",
          "overwrite",
          "rewrite",
          "rewrite",
          "upsert",
          "add",
          "add",
          "replaceWhere",
          "compact",
          "compact",
        ],
        peerKinds: ["append", "append", "add", "add", "overwrite", "compact"],
        runOnPeer: (change) =>
          python("result = change(DeltaTable(path, storage_options=options), kind, rows)", {
            path,
            options,
            ...change,
          }),
        history: () =>
          python(
            `
          last = DeltaTable(path, storage_options=options).version()
          tables = [query(path, "select * from t order by id", version, options) for version in range(last + 1)]
          result = [[[row["id"], row["amount"]] for row in table.to_pylist()] for table in tables]`,
            { path, options },
          ),
      });
    },
  );
}
