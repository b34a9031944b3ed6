import { createMutex, showValue } from "@tutti/stdx";
import type { CallOptions, Session } from "../client/session.ts";
import { CoordError } from "../coord-error.ts";
import { createMarked, newMark } from "../client/protected-create.ts";
import { checkSession, hasCode, throwIfAborted, waitWithin, withLimits } from "./recipe-options.ts";
import { deleteOwnNode, retry, whileSessionLasts } from "./steps.ts";
import { checked } from "../client/call-options.ts";

/** A number to which many clients can add. */
export interface Counter {
  /** Returns the current value. */
  get(options?: CallOptions): Promise<bigint>;
  /** Adds exactly once, even if connections break. Returns the new value. */
  add(delta: bigint | number, options?: CallOptions): Promise<bigint>;
  /** Sets the counter to `value` if it is `expected`. Returns true if it did. */
  compareAndSet(expected: bigint, value: bigint, options?: CallOptions): Promise<boolean>;
  /**
   * Deletes the marker node of this object, after its writes. The counter stays. While no server answers, it resolves
   * when the session is over.
   */
  close(options?: CallOptions): Promise<void>;
}

interface Marker {
  readonly path: string;
  readonly sessionId: bigint;
  sequence: number;
}

const decoder = new TextDecoder();

/**
 * Creates a counter of any size. It is stored as decimal text, like kazoo's Counter.
 *
 * Simple implementations read the value, add one and write it back. That has two problems:
 * - Two clients may do it at the same time, and one increment is lost. So a write here names the version that it has
 *   read, and is repeated if another client was faster.
 * - If the reply to a write is lost, the write may have been applied or not. So each write also stores its sequence
 *   number in a node of this client, in the same transaction. Reading that node gives the answer.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createCounter } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const sessions = await Promise.all([connect(server), connect(server), connect(server)]);
 * const increments = sessions.map(async (session) => {
 *   const counter = createCounter(session, "/visits");
 *   for (let count = 0; count < 10; count += 1) await counter.add(1);
 *   return counter;
 * });
 * const [counter] = await Promise.all(increments);
 * console.log(await counter?.get()); // => 30n
 * for (const session of sessions) await session.close();
 * await server.close();
 * ```
 */
export function createCounter(session: Session, path: string): Counter {
  checkSession("createCounter", session);
  let marker: Promise<Marker> | undefined;
  /** Writes of one object run one after the other, because the marker node has only the latest sequence number. */
  const writes = createMutex();
  const ownMarker = async (): Promise<Marker> => {
    const current = await marker?.catch(() => undefined);
    // The marker node was deleted if its session has expired.
    if (current?.sessionId === session.id) return current;
    marker = createMarker(session, path);
    return marker;
  };
  // An aborted write keeps its turn until its outcome is known.
  const write = (next: (value: bigint) => bigint | undefined, options: CallOptions): Promise<bigint | undefined> =>
    withLimits(options, { what: `counter ${path}`, session, isWrite: true }, (signal) =>
      writes.run(async () => {
        for (;;) {
          throwIfAborted(signal, `counter ${path}`);
          const { value, version } = await read(session, path, { signal });
          const wanted = next(value);
          if (wanted === undefined) return undefined;
          if (await writeOnce(session, path, { marker: await ownMarker(), value: wanted, version })) return wanted;
        }
      }),
    );
  const removeMarker = async (): Promise<void> => {
    const current = await marker?.catch(() => undefined);
    marker = undefined;
    if (current !== undefined) await deleteOwnNode(session, current.path, current.sessionId);
  };
  return {
    get: async (options = {}) => (await read(session, path, checked("counter.get", options))).value,
    add: async (delta, options = {}) => {
      if (typeof delta !== "bigint" && !Number.isInteger(delta)) {
        throw new CoordError("invalid-options", `delta must be an integer, got ${showValue(delta)}`);
      }
      return (await write((value) => value + BigInt(delta), checked("counter.add", options))) ?? 0n;
    },
    compareAndSet: async (expected, value, options = {}) =>
      (await write(
        (current) => (current === expected ? value : undefined),
        checked("counter.compareAndSet", options),
      )) !== undefined,
    close: (options = {}) => {
      const removed = whileSessionLasts(session, () => writes.run(removeMarker));
      return waitWithin(removed, checked("counter.close", options), `close counter ${path}`);
    },
  };
}

async function createMarker(session: Session, path: string): Promise<Marker> {
  await retry(() => session.ensurePath(path));
  const node = { parent: path, mark: newMark(), name: "add" };
  const created = await createMarked(session, node, "0", { mode: "ephemeral" });
  return { path: created.path, sessionId: session.id, sequence: 0 };
}

async function read(
  session: Session,
  path: string,
  options: CallOptions,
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
    await retry(() => session.ensurePath(path, options));
    return { value: 0n, version: 0 };
  }
}

/** Returns false if another client changed the counter first. */
async function writeOnce(
  session: Session,
  path: string,
  { marker, value, version }: { readonly marker: Marker; readonly value: bigint; readonly version: number },
): Promise<boolean> {
  marker.sequence += 1;
  const sequence = String(marker.sequence);
  try {
    // Do not pass the caller's signal. After an abort, it would be unknown whether the write was applied.
    await session.transaction().set(path, String(value), { version }).set(marker.path, sequence).commit();
    return true;
  } catch (thrown) {
    if (hasCode(thrown, "bad-version")) return false;
    if (!hasCode(thrown, "connection-lost")) throw thrown;
    return wasApplied(session, marker, { sequence, cause: thrown });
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
