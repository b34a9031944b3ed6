import type { Zxid } from "../core/zxid.ts";
import { IdempotencyKeys } from "./idempotency-keys.ts";
import type { Outcome } from "./outcome-trace.ts";
import { chunksOfTokens, decodeChunks, decodeTokens, encodeTokens, formats, tokensOfChunks } from "./value-bytes.ts";
import { flatten, type Token, unflatten } from "./value-tokens.ts";

// A snapshot has the chunks of `[initialChecksum, state]`, the chunks of the idempotency keys, and one chunk of facts.
// A snapshot of release 0.1.5 has only the first part.

/** A call that had another outcome on this replica. */
export interface Difference {
  readonly command: string;
  readonly position: Zxid;
}

/** The part of a snapshot that commands cannot change. Only `version` is equal on all replicas. */
export interface Facts {
  /** The version in force. */
  readonly version: number;
  /** The commands of that version; undefined if no leader has logged them. */
  readonly commands: readonly string[] | undefined;
  /** The checksum of that version's `initial`; undefined if it is unknown. */
  readonly initialOfVersion: number | undefined;
  readonly difference: Difference | undefined;
}

export interface MachineImage {
  /** The checksum of the state until the first call; then null. */
  readonly initialChecksum: number | null;
  readonly state: unknown;
  readonly keys: IdempotencyKeys;
  readonly facts: Facts;
  /** The time of the last call. */
  readonly timeMs: number;
  /** The position of the last call; 0 if it is unknown. */
  readonly position: Zxid;
  /** The outcomes that the log does not confirm up to here. */
  readonly outcomes: readonly Outcome[];
}

type Tail = Pick<MachineImage, "facts" | "timeMs" | "position" | "outcomes">;

/** Returns the chunks of an image as it is at the time of this call, given those of its first part. */
export function encodeImage(image: MachineImage, stateChunks: Iterable<Uint8Array>): Iterable<Uint8Array> {
  const { facts, timeMs, position, outcomes, keys } = image;
  const tail = flatten({ facts, timeMs, position, outcomes } satisfies Tail);
  const keyTokens = keys.tokens();
  return (function* (): Generator<Uint8Array> {
    yield* stateChunks;
    let keyChunkCount = 0;
    for (const chunk of chunksOfTokens(keyTokens)) {
      keyChunkCount += 1;
      yield chunk;
    }
    yield encodeTokens([["facts", keyChunkCount], ...tail], formats.fenced);
  })();
}

const tailOfRelease: Tail = {
  facts: { version: 1, commands: undefined, initialOfVersion: undefined, difference: undefined },
  timeMs: 0,
  position: 0n,
  outcomes: [],
};

export function decodeImage(chunks: readonly Uint8Array[]): MachineImage {
  const last = decodeTokens(chunks.at(-1) as Uint8Array);
  const mark = last[1] as Token;
  const hasTail = typeof mark === "object" && mark?.[0] === "facts";
  const keysStart = hasTail ? chunks.length - 1 - (mark[1] as number) : chunks.length;
  const [initialChecksum, state] = decodeChunks(chunks.slice(0, keysStart)) as [number | null, unknown];
  const keys = new IdempotencyKeys(tokensOfChunks(chunks.slice(keysStart, -1)));
  return { initialChecksum, state, keys, ...(hasTail ? (unflatten(last, 2) as Tail) : tailOfRelease) };
}
