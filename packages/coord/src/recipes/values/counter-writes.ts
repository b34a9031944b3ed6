import { createMutex, type Mutex } from "@tutti/stdx";
import { inBackground } from "../../client/calls/background.ts";
import type { CallWrites } from "../../client/calls/call-writes.ts";
import { createMarked, newMark } from "../../client/calls/protected-create.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { createSessionMaps } from "../../client/calls/shared-work.ts";
import { CoordError } from "../../coord-error.ts";
import { hasCode, throwIfAborted } from "../shared/recipe-options.ts";
import { deleteOwnNode, ensureReliably } from "../shared/steps.ts";
import { recipeNode } from "../../client/session/recipe-nodes.ts";

/** The ephemeral node with the sequence number of a session's last write. */
interface Marker {
  readonly path: string;
  readonly sessionId: bigint;
  sequence: number;
}

/** The state that all counter objects of a session share for one path. */
interface Writer {
  /** Writes run one after the other, because the marker has only the latest sequence number. */
  readonly mutex: Mutex;
  callCount: number;
  marker: Marker | undefined;
}

interface CounterChange {
  readonly path: string;
  /** Returns the new value. undefined: write nothing. */
  readonly next: (value: bigint) => bigint | undefined;
  readonly signal: AbortSignal;
  readonly writes: CallWrites;
}

/** Number of times that a write may find its nodes missing. A missing chroot never comes back. */
const missesMax = 50;
const writersOf = createSessionMaps<Writer>();
const decoder = new TextDecoder();

async function inTurn<T>(session: Session, path: string, run: (writer: Writer) => Promise<T>): Promise<T> {
  const writers = writersOf(session);
  const writer = writers.get(path) ?? { mutex: createMutex(), callCount: 0, marker: undefined };
  writers.set(path, writer);
  writer.callCount += 1;
  try {
    return await writer.mutex.run(() => run(writer));
  } finally {
    writer.callCount -= 1;
    if (writer.callCount === 0 && writer.marker === undefined) writers.delete(path);
  }
}

/**
 * Writes the result of `next` exactly once, and returns it. An aborted write keeps its turn until its outcome is known.
 */
export function changeCounter(session: Session, change: CounterChange): Promise<bigint | undefined> {
  return inTurn(session, change.path, async (writer) => {
    const earlierMarker = writer.marker;
    let hasFailed = true;
    try {
      const value = await writeUntilApplied(session, writer, change);
      hasFailed = change.signal.aborted;
      return value;
    } finally {
      // An error of this cleanup must not hide the outcome of the write.
      if (hasFailed && writer.marker !== earlierMarker) removeMarker(session, writer).catch(() => undefined);
    }
  });
}

/** Deletes the marker after the writes in progress. A later write creates another one. */
export function closeCounter(session: Session, path: string): Promise<void> {
  return inTurn(session, path, (writer) => removeMarker(session, writer));
}

async function writeUntilApplied(
  session: Session,
  writer: Writer,
  { path, next, signal, writes }: CounterChange,
): Promise<bigint | undefined> {
  for (let missCount = 0; ;) {
    throwIfAborted(signal, `counter ${path}`);
    try {
      const { value, version } = await readCounter(session, path, { signal, writes });
      const wanted = next(value);
      if (wanted === undefined) return undefined;
      const { marker } = writer;
      // A counter that is created again repeats its versions. Only a marker from before the read proves that it is the
      // same node.
      if (marker?.sessionId !== session.id) writer.marker = await createMarker(session, path);
      else if (await writeOnce(session, path, { marker, value: wanted, version, writes })) return wanted;
    } catch (thrown) {
      missCount += 1;
      if (!hasCode(thrown, "no-node") || missCount === missesMax) throw thrown;
      writer.marker = undefined;
    }
  }
}

async function createMarker(session: Session, path: string): Promise<Marker> {
  const node = { parent: path, mark: newMark(), name: "add" };
  const created = await createMarked(session, node, "0", recipeNode("ephemeral"));
  return { path: created.path, sessionId: created.stat.ephemeralOwner, sequence: 0 };
}

async function removeMarker(session: Session, writer: Writer): Promise<void> {
  const { marker } = writer;
  writer.marker = undefined;
  if (marker !== undefined) await deleteOwnNode(session, marker.path, marker.sessionId);
}

/** Reads the value and its version. Creates the node if it is missing. */
export async function readCounter(
  session: Session,
  path: string,
  { writes, ...options }: CallOptions & { readonly writes: CallWrites },
): Promise<{ readonly value: bigint; readonly version: number }> {
  try {
    const { data, stat } = await session.get(path, options);
    const text = decoder.decode(data);
    if (!/^-?\d*$/.test(text)) {
      throw new CoordError("malformed-record", `counter ${path}: "${text.slice(0, 40)}" is not an integer`, { path });
    }
    return { value: text === "" || text === "-" ? 0n : BigInt(text), version: stat.version };
  } catch (thrown) {
    if (!hasCode(thrown, "no-node")) throw thrown;
    await ensureReliably(session, path, { ...options, writes });
    return { value: 0n, version: 0 };
  }
}

interface CounterWrite {
  readonly marker: Marker;
  readonly value: bigint;
  readonly version: number;
  readonly writes: CallWrites;
}

/** Returns false if another client changed the counter first. */
async function writeOnce(
  session: Session,
  path: string,
  { marker, value, version, writes }: CounterWrite,
): Promise<boolean> {
  marker.sequence += 1;
  const sequence = String(marker.sequence);
  try {
    // Do not pass the caller's signal. After an abort, it would be unknown whether the write was applied.
    await writes.track(session.transaction().set(path, String(value), { version }).set(marker.path, sequence).commit());
    return true;
  } catch (thrown) {
    if (hasCode(thrown, "bad-version")) return false;
    if (!hasCode(thrown, "connection-lost")) throw thrown;
    return wasApplied(inBackground(session), marker, { sequence, cause: thrown });
  }
}

/**
 * Returns true if the write with this sequence number was applied. After the `sync`, a request of the old connection
 * can no longer be applied.
 */
async function wasApplied(
  session: Session,
  marker: Marker,
  { sequence, cause }: { readonly sequence: string; readonly cause: CoordError },
): Promise<boolean> {
  try {
    await session.sync(marker.path);
    const { data } = await session.get(marker.path);
    return decoder.decode(data) === sequence;
  } catch (thrown) {
    // The marker node was deleted with its session, so the result is unknown.
    if (hasCode(thrown, "no-node", "session-expired")) throw cause;
    throw thrown;
  }
}
