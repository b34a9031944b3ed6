import { detailOf } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import type { QueryScope } from "../../base/queries/query-scope.ts";
import type { Name } from "../../plan/parse/commands/command-tree.ts";
import type { FrameSession } from "../session/frame-session.ts";
import { deltaPathOf, planOfTable } from "./spark-sql-inputs.ts";

interface TableLookup {
  /** The names of the session at the time of the call. */
  readonly names: FrameSession["host"]["sql"]["scope"];
  readonly scope: QueryScope;
}

/** Only a missing table gives false. After any other error, a caller must not overwrite the table. */
export async function isTable(session: FrameSession, name: Name, { names, scope }: TableLookup): Promise<boolean> {
  const runner = await session.host.sql.runner();
  if (await runner.hasTable?.({ name, database: names.database.value ?? [], scope })) return true;
  try {
    await session.analyze(planOfTable({ name }, { session, sql: "", scope: names }), scope);
    return true;
  } catch (thrown) {
    if (!(thrown instanceof DatasetError)) throw thrown;
    const hasNoLog = deltaPathOf(name) !== undefined && detailOf(thrown, "no-table") !== undefined;
    if (thrown.code === "unknown-table" || hasNoLog) return false;
    throw thrown;
  }
}
