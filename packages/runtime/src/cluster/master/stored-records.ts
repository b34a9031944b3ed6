import type { MasterRecord } from "../../core/master-state.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { isSealed, type StoreSeal } from "./store-seal.ts";

/** A node of the masters' log. */
export interface LogNode {
  readonly path: string;
  readonly data: Uint8Array;
}

export interface StoredRecords {
  readonly records: readonly MasterRecord[];
  /** True if the records were stored without a seal, so that their author is unknown. */
  readonly isAdopted: boolean;
  /** True if a node is not sealed with the current secret, so that a snapshot must replace the nodes. */
  readonly needsSnapshot: boolean;
}

const foreignRecord =
  "was stored under another secret or by a later release, or was changed. Give this master the cluster's secret, or the earlier one as previousSecret (--previous-secret-file). To start without the stored jobs, use another folder";

/** The log has a record that this master cannot authenticate. */
export class ForeignLogError extends RuntimeError {
  constructor(path: string, problem: string = foreignRecord) {
    super("invalid-argument", `${path} ${problem}`);
  }
}

/**
 * Returns the records of the nodes, oldest first. Throws `ForeignLogError` rather than lose a sealed record.
 *
 * Everyone who can write to the coordination service can add a record without a seal. So those count only until a
 * master has sealed the log, and their jobs are held.
 */
export function readRecords(nodes: readonly LogNode[], seal: StoreSeal): StoredRecords {
  const sealed: MasterRecord[] = [];
  let foreign: string | undefined;
  let needsSnapshot = false;
  for (const { path, data } of nodes) {
    const opened = isSealed(data) ? seal.open(data) : undefined;
    needsSnapshot ||= opened?.isCurrent !== true;
    if (opened === undefined && isSealed(data)) foreign ??= path;
    if (opened === undefined) continue;
    const records = JSON.parse(opened.text) as readonly MasterRecord[];
    // A master was interrupted while it deleted the nodes that this snapshot replaces.
    if (records.some(({ kind }) => kind === "snapshotEnd")) foreign = undefined;
    for (const record of records) sealed.push(record);
  }
  if (foreign !== undefined) throw new ForeignLogError(foreign);
  // A master seals a log by a snapshot. Sealed records other than its incomplete start prove that it has succeeded.
  const wasSealed =
    (sealed[0] !== undefined && sealed[0].kind !== "snapshotBegin") ||
    sealed.some(({ kind }) => kind === "term" || kind === "snapshotEnd");
  const adopted = wasSealed ? [] : nodes.filter(({ data }) => !isSealed(data)).flatMap(heldRecordsOf);
  const isAdopted = adopted.length > 0;
  // The two are never mixed, because a sealed record must not apply to a job of an unknown author.
  return { records: isAdopted ? adopted : sealed, isAdopted, needsSnapshot };
}

function heldRecordsOf({ path, data }: LogNode): readonly MasterRecord[] {
  try {
    return (JSON.parse(Buffer.from(data).toString()) as readonly MasterRecord[])
      .filter(({ kind }) => kind !== "approved")
      .map((record) =>
        record.kind === "job" && record.body !== undefined
          ? { ...record, body: { ...record.body, isHeld: true } }
          : record,
      );
  } catch {
    throw new ForeignLogError(path);
  }
}
