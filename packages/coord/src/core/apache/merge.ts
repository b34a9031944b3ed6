import { CoordError } from "../../coord-error.ts";
import type { SnapshotState } from "../snapshot.ts";
import type { ApacheLog } from "./log-file.ts";
import { replayApacheTxn } from "./replay.ts";

/** A log and the name of its file. */
export interface NamedLog extends ApacheLog {
  readonly name: string;
}

function shown(zxid: bigint): string {
  return `0x${zxid.toString(16)}`;
}

/** True if `next` directly follows `last`, or is the first zxid of a later leader. */
function follows(last: bigint, next: bigint): boolean {
  const isFirst = BigInt.asUintN(32, next) === 1n;
  return next === last + 1n || (isFirst && next >> 32n > last >> 32n);
}

/**
 * Applies logs to a snapshot. They must be sorted by the zxid in their names. Throws `malformed-record` if a
 * transaction is missing. Only the last log may end with a torn entry.
 */
export function mergeApacheLogs(snapshot: SnapshotState, logs: readonly NamedLog[]): SnapshotState {
  let { lastZxid } = snapshot;
  for (const [index, { name, txns, isTorn }] of logs.entries()) {
    for (const txn of txns) {
      if (txn.zxid <= lastZxid) continue;
      if (!follows(lastZxid, txn.zxid)) {
        const gap = `${shown(lastZxid + 1n)} to ${shown(txn.zxid - 1n)}`;
        throw new CoordError("malformed-record", `${name}: transactions ${gap} are missing`);
      }
      replayApacheTxn(txn, snapshot);
      lastZxid = txn.zxid;
    }
    if (isTorn && index < logs.length - 1) {
      throw new CoordError("malformed-record", `${name}: corrupt after ${shown(lastZxid)}, and it is not the last log`);
    }
  }
  return { ...snapshot, lastZxid };
}
