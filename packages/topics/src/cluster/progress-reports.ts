import type { TopicTable } from "../broker/topic-table.ts";
import { readUint32, readInt64, writeInt32, writeInt64 } from "../core/bytes.ts";
import type { SentChange } from "../core/change.ts";
import { exceedsQuorum } from "./in-sync-members.ts";

/** The last change that a member has carried out. */
export type Progress = Pick<SentChange, "term" | "serial">;

export function encodeProgress({ term, serial }: Progress): Uint8Array {
  const bytes = new Uint8Array(12);
  writeInt32(bytes, 0, term);
  writeInt64(bytes, 4, serial);
  return bytes;
}

export function decodeProgress(bytes: Uint8Array): Progress {
  return { term: readUint32(bytes, 0), serial: readInt64(bytes, 4) };
}

/** True if the leader may be waiting for a report about this change. */
export function isAwaited({ change }: SentChange, table: TopicTable, serverCount: number): boolean {
  return (
    change.kind === "append" &&
    exceedsQuorum(table.findPartition(change.place)?.settings.copyCountMin ?? 1, serverCount)
  );
}
