import type { Identity } from "@tutti/link";
import { ConsensusError, type ConsensusErrorCode } from "../consensus-error.ts";
import type { Zxid } from "../core/zxid.ts";

// The frames between a client and a member. Each has a head of 33 bytes, and a body:
//
//   kind (1), id (8), previous (8), oldest (8), position (8)
//
// | request   | position                | body | body of the answer              |
// | --------- | ----------------------- | ---- | ------------------------------- |
// | `command` | `since` of its `Origin` | call | its result or failure           |
// | `query`   |                         | call | its result or failure           |
// | `stale`   |                         | call | its result or failure           |
// | `locate`  | one that must exist     |      |                                 |
// | `changes` | the last one read       |      | the next changes, once they are |
// | `cancel`  |                         |      | none; it ends `changes` early   |
//
// Each request but `cancel` gets exactly one `answer`, `failure` or `retry`, with its id. After `retry`, whose body is
// the reason, this attempt has had no effect. `part` frames carry the beginning of a large answer. The position of an
// answer is that of the last change in the state. A `status` comes first, and whenever it changes.

const frameKinds = [
  "command",
  "query",
  "stale",
  "locate",
  "changes",
  "cancel",
  "status",
  "part",
  "answer",
  "failure",
  "retry",
] as const;

export type FrameKind = (typeof frameKinds)[number];

export interface Frame {
  readonly kind: FrameKind;
  /** The ids of a client's requests increase. That of a command is its sequence. */
  readonly id: number;
  readonly previous: number;
  readonly oldest: number;
  readonly position: Zxid;
  readonly body: Uint8Array;
}

/** The body of `status`, as JSON. The position of its frame is that of the last applied call. */
export interface MemberStatus {
  /** undefined: the member serves all requests. Otherwise it serves only stale queries. */
  readonly problem: string | undefined;
  readonly isLeader: boolean;
  readonly historyId: string | undefined;
  /** Differs between two restores of one backup, which share their `historyId`. See `firstMarkOf`. */
  readonly firstMark: string | undefined;
  /** The addresses of all members, as `host:port`. */
  readonly addresses: readonly string[];
  readonly requestBytesMax: number;
}

/** The body of `failure`, as JSON. The attempt has had no effect. */
export interface RequestFailure {
  readonly code: ConsensusErrorCode;
  readonly message: string;
}

/** The limits of one connection for each of commands, linearizable reads and stale queries. */
export const windowLimits: { readonly count: number; readonly bytes: number } = { count: 1024, bytes: 4 * 1024 * 1024 };
/** The limit of `changes` requests of one connection. */
export const readersMax = 4096;
/** A longer body is sent in parts. */
export const partBytesMax: number = 256 * 1024;
export const headBytes = 33;
export const noBytes: Uint8Array = new Uint8Array(0);

export function clientIdentity(node: string, cluster: string = ""): Identity {
  return { protocol: "tutti-machine", version: 1, cluster, node };
}

export function encodeFrame(frame: Pick<Frame, "kind"> & Partial<Frame>): Uint8Array {
  const { kind, id = 0, previous = 0, oldest = 0, position = 0n, body = noBytes } = frame;
  const bytes = Buffer.allocUnsafe(headBytes + body.length);
  bytes[0] = frameKinds.indexOf(kind);
  bytes.writeDoubleLE(id, 1);
  bytes.writeDoubleLE(previous, 9);
  bytes.writeDoubleLE(oldest, 17);
  bytes.writeBigUInt64LE(position, 25);
  bytes.set(body, headBytes);
  return bytes;
}

export function malformedFrame(problem: string): ConsensusError {
  return new ConsensusError("malformed-message", `invalid frame: ${problem}`);
}

function isId(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

export function decodeFrame(given: Uint8Array): Frame {
  const kind = frameKinds[given[0] ?? -1];
  if (kind === undefined || given.length < headBytes) throw malformedFrame("it has no head");
  const bytes = Buffer.from(given.buffer, given.byteOffset, given.length);
  const id = bytes.readDoubleLE(1);
  const previous = bytes.readDoubleLE(9);
  const oldest = bytes.readDoubleLE(17);
  if (!isId(id) || !isId(previous) || !isId(oldest)) throw malformedFrame("an id is no integer");
  return { kind, id, previous, oldest, position: bytes.readBigUInt64LE(25), body: bytes.subarray(headBytes) };
}
