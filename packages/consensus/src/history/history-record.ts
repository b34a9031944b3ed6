import { type Entry, unnamedClient } from "../core/entry.ts";
import { decodeJson } from "../wire/json-bytes.ts";
import type { Addresses } from "./history.ts";

/** The payload of an unnamed `config` entry, as JSON. State machines do not see such entries. */
export type HistoryRecord =
  /** Gives the log its id. The rules for retries of evicted clients start here. */
  | {
      readonly kind: "start";
      readonly id: string;
      readonly founders: readonly string[];
      readonly isReconfigured: boolean;
      readonly addresses: Addresses;
    }
  /** Written by `recoverQuorum`. It counts as committed as soon as it is in a log. */
  | { readonly kind: "recovery"; readonly id: string }
  /** Written once by each later leader. */
  | { readonly kind: "mark"; readonly nonce: string }
  /** Replaces the addresses. Its entry may also change the members. */
  | { readonly kind: "members"; readonly addresses: Addresses; readonly isReconfigured: boolean }
  /** The position at which replicas compute their digests for a comparison. */
  | { readonly kind: "comparison"; readonly nonce: string };

/** Returns the record of an entry; undefined if it has none. */
export function recordOf({ kind, client, payload }: Entry): HistoryRecord | undefined {
  if (kind !== "config" || client !== unnamedClient || payload.length === 0) return undefined;
  return decodeJson(payload) as HistoryRecord;
}

/** True if the members in the entry of this record are the initial ones, and no change. */
export function restatesMembers(record: HistoryRecord | undefined): boolean {
  return record?.kind === "start" || record?.kind === "mark";
}
