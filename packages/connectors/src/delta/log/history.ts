import { inParallel, kinds } from "@tutti/stdx";
import { checkStoreOptions } from "../../shared/check-store-options.ts";
import { notATable } from "./delta-log.ts";
import { commitTimeMs, listLog, readCommit, type TableAccess } from "./log-files.ts";

/** Options of `history`. */
export interface DeltaHistoryOptions {
  /** Maximum number of commits. Default: all that the log still has. */
  readonly limit?: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
}

/** A commit. It also has the other fields that its writer has recorded, such as `userName`. */
export interface DeltaHistoryEntry extends Readonly<Record<string, unknown>> {
  /** The version that it has created. */
  readonly version: number;
  /** The time by which the option `timestamp` finds it. */
  readonly timestamp: Date;
  /** Its kind, such as `WRITE` or `MERGE`. undefined: the writer has not recorded it. */
  readonly operation?: string;
  /** Its arguments, such as `mode`. */
  readonly operationParameters: Readonly<Record<string, string>>;
  /** Its counts, such as `numOutputRows`. */
  readonly operationMetrics: Readonly<Record<string, string>>;
}

export async function readHistory(root: string, options: DeltaHistoryOptions): Promise<readonly DeltaHistoryEntry[]> {
  checkStoreOptions("history", options, { names: { limit: kinds.count(), signal: kinds.signal } });
  const { limit, signal } = options;
  const { commits, checkpoints } = await listLog({ root, signal });
  if (commits.length + checkpoints.size === 0) throw notATable(root);
  const entries = await inParallel(commits.toReversed().slice(0, limit), (version) =>
    entryOf(version, { root, signal }),
  );
  return entries.filter((entry) => entry !== undefined);
}

/** undefined: a cleanup has removed the commit after the listing. */
async function entryOf(version: number, access: TableAccess): Promise<DeltaHistoryEntry | undefined> {
  const actions = await readCommit(version, access);
  const timeMs = await commitTimeMs(version, access, actions);
  if (timeMs === undefined) return undefined;
  const info = actions?.find(({ commitInfo }) => commitInfo)?.commitInfo;
  return {
    ...info,
    version,
    timestamp: new Date(timeMs),
    operationParameters: stringsOf(info?.["operationParameters"]),
    operationMetrics: stringsOf(info?.["operationMetrics"]),
  };
}

/** Writers may record any JSON. */
function stringsOf(fields: unknown): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(fields ?? {}).map(([name, value]) => [
      name,
      typeof value === "string" ? value : JSON.stringify(value),
    ]),
  );
}
