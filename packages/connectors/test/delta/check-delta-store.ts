import type { Context } from "@tutti/dataset";
import { contractColumns, type ContractRow } from "@tutti/dataset/tables";
import type { Tally } from "@tutti/testkit";
import { deltaTable } from "../../src/delta/index.ts";
import { checkStore } from "../interop/check-store.ts";

/** Runs the contract of stores. Writes the rows in three commits, so that filters can skip files. */
export function checkDeltaStore(tally: Tally, tutti: Context, newPath: () => string): Promise<void> {
  const createTable = async (rows: readonly ContractRow[]) => {
    const table = deltaTable(newPath());
    for (const part of [0, 1, 2]) {
      const own = rows.slice((part * rows.length) / 3, ((part + 1) * rows.length) / 3);
      await tutti.createDataFrame(own, contractColumns).write.mode("append").to(table);
    }
    return { source: table, sink: table };
  };
  return checkStore(tally, { createTable, hasVersions: true });
}
