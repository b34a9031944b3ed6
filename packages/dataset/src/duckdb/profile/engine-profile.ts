import path from "node:path";
import type { TaskMeter } from "@tutti/runtime";
import { takeTextFile } from "../../files/fragment-directory.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";

/** An operator in the engine's profile. */
export interface EngineOperator {
  readonly type: string;
  /** In seconds. */
  readonly timing?: number;
  readonly intermediate_rows?: number;
  readonly extra_info?: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly children?: readonly EngineOperator[];
}

/** The engine's profile of one statement. */
export interface EngineProfile {
  readonly operator?: readonly EngineOperator[];
  readonly io?: { readonly total_bytes_read?: number };
  readonly system?: { readonly peak_temp_dir_size?: number };
}

/**
 * Turns on the engine's profiler for a connection. `onProfile` gets the profile of each statement that runs to its end.
 * The binding returns no profiles, so they pass through a file in `directory`.
 */
export async function profileStatements(
  connection: EngineConnection,
  directory: string,
  onProfile: (profile: EngineProfile, sql: string) => void,
): Promise<void> {
  // The engine accepts this ending before the format is set. Without a file, it would print profiles.
  const file = path.join(directory, "profile.txt");
  await connection.run(
    `SET tracked_metrics = ['operator.*', 'io.*', 'system.*']; SET profiling_output = ${sqlText(file)}; SET enable_profiling = 'json'`,
  );
  takeTextFile(file);
  connection.onStatementEnd = (sql) => {
    const text = takeTextFile(file);
    // A statement that reads no rows has no profile.
    if (text === undefined) return onProfile({}, sql);
    // A full disk cuts the file, and must not fail the query.
    if (text.trimEnd().endsWith("\n}")) onProfile(JSON.parse(text) as EngineProfile, sql);
  };
}

/** Adds the bytes of a statement to the meter of its task. */
export function meterBytes({ io, system }: EngineProfile, meter: TaskMeter): void {
  const spilledBytes = system?.peak_temp_dir_size ?? 0;
  meter.addSpilled(spilledBytes);
  // The engine also counts the spilled bytes that it reads again.
  meter.addInput(Math.max(0, (io?.total_bytes_read ?? 0) - spilledBytes));
}

/** Returns the number of rows that the scans of a statement have returned. */
export function scannedRowCount(operators: readonly EngineOperator[] = []): number {
  return operators.reduce(
    (sum, one) => sum + (one.type === "TABLE_SCAN" ? (one.intermediate_rows ?? 0) : scannedRowCount(one.children)),
    0,
  );
}
