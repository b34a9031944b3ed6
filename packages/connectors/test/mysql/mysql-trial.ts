import type { Context } from "@tutti/dataset";
import type { Tally } from "@tutti/testkit";
import type { MysqlOptions, MysqlTable } from "../../src/mysql/index.ts";
import type { TestMysql } from "./start-mysql.ts";

/** The tools of the checks of the suite. */
export interface MysqlTrial extends TestMysql {
  readonly tutti: Context;
  readonly check: Tally["check"];
  /** `mysqlTable` with the address and the password of the server. */
  readonly table: (options: Partial<MysqlOptions>) => MysqlTable;
}

/** Returns a sink whose commit runs inside `around`. */
export function aroundCommit(table: MysqlTable, around: (commit: () => unknown) => Promise<unknown>): MysqlTable {
  return {
    ...table,
    async begin(job) {
      const write = await table.begin(job);
      return write && { ...write, commit: async (results) => void (await around(() => write.commit(results))) };
    },
  };
}
