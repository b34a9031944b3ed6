import type { Zxid } from "../core/zxid.ts";

/** Addresses by member id. Only the server that uses the replica knows their form. */
export type Addresses = Readonly<Record<string, string>>;

/** The random value that a leader has logged, and the number of its entry in the history. */
type LeaderMark = readonly [entryCount: number, nonce: string];

/** Facts about a committed prefix of a log. They are stored and sent as JSON, so positions are decimal strings. */
export interface History {
  readonly id: string;
  /** Position from which entries are counted. */
  readonly start: string;
  /** Tokens of the directories that may hold a part of this history without knowing its id. */
  readonly founders: readonly string[];
  /** Position of the last entry of the prefix. */
  readonly end: string;
  readonly entryCount: number;
  /** One mark for each of the latest leaders, oldest first. */
  readonly marks: readonly LeaderMark[];
  /** Position of the entry that stores the initial members; undefined if there is none. */
  readonly initialAt?: string;
  /** True if a call has changed the members. Configured lists then have no effect. */
  readonly isReconfigured: boolean;
  readonly addresses: Addresses;
}

export const marksMax = 1000;

export function beginHistory(id: string, position: Zxid): History {
  const start = String(position);
  return { id, start, end: start, founders: [], entryCount: 0, marks: [], isReconfigured: false, addresses: {} };
}

/** Formats 64 bits as an id, a token or a nonce. */
export function formatToken(value: bigint): string {
  return BigInt.asUintN(64, value).toString(16).padStart(16, "0");
}

/**
 * Returns the first mark, which tells two ensembles apart that were seeded with the same data. "": there is none yet.
 * undefined: it may have been dropped.
 */
export function firstMarkOf(history: History | undefined): string | undefined {
  const marks = history?.marks ?? [];
  return marks.length < marksMax ? (marks[0]?.[1] ?? "") : undefined;
}

/** Returns the longer one of two prefixes of one log. */
export function longerOf(left: History | undefined, right: History | undefined): History | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return BigInt(right.end) >= BigInt(left.end) ? right : left;
}

/**
 * True if neither of two prefixes with one id continues the other.
 *
 * A copy of an ensemble needs a leader of its own to commit anything. That leader logs a mark which the original lacks.
 */
export function areForks(left: History, right: History): boolean {
  if (left.start !== right.start) return false;
  const oldestOf = ({ marks }: History): number => (marks.length < marksMax ? 0 : (marks[0]?.[0] ?? 0));
  const first = Math.max(oldestOf(left), oldestOf(right));
  const last = Math.min(left.entryCount, right.entryCount);
  const common = ({ marks }: History): string => marks.filter(([count]) => count >= first && count <= last).join();
  return common(left) !== common(right);
}
