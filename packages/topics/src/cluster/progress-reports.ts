import type { TopicTable } from "../broker/topic-table.ts";
import { readUint32, readInt64, writeInt32, writeInt64 } from "../core/bytes.ts";
import type { SentChange } from "../core/change.ts";
import { exceedsQuorum } from "./in-sync-members.ts";
import type { ReportedSpace } from "./member-view.ts";

/** The last change that a member has carried out. */
export type Progress = Pick<SentChange, "term" | "serial">;

export function encodeProgress({ term, serial }: Progress, space: ReportedSpace | undefined): Uint8Array {
  const bytes = new Uint8Array(space === undefined ? 12 : 28);
  writeInt32(bytes, 0, term);
  writeInt64(bytes, 4, serial);
  if (space === undefined) return bytes;
  writeInt64(bytes, 12, Math.min(space.freeBytes, Number.MAX_SAFE_INTEGER));
  writeInt64(bytes, 20, space.reserveBytes);
  return bytes;
}

export function decodeProgress(bytes: Uint8Array): Progress & { readonly space: ReportedSpace | undefined } {
  const space = bytes.length < 28 ? undefined : { freeBytes: readInt64(bytes, 12), reserveBytes: readInt64(bytes, 20) };
  return { term: readUint32(bytes, 0), serial: readInt64(bytes, 4), space };
}

/** True if the leader may be waiting for a report about this change. */
export function isAwaited({ change }: SentChange, table: TopicTable, serverCount: number): boolean {
  return (
    change.kind === "append" &&
    exceedsQuorum(table.findPartition(change.place)?.settings.copyCountMin ?? 1, serverCount)
  );
}
