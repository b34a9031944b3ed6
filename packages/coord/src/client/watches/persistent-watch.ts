import { offAbort, onAbort } from "@tutti/stdx";
import { CoordError } from "../../coord-error.ts";
import { isFinal, type SessionState } from "../../core/client/session-state.ts";
import type { WatchCallback, WatchKind } from "../../core/client/watch-registry.ts";
import { errorCodes } from "../../protocol/error-codes.ts";
import { addWatchModes } from "../../protocol/opcodes.ts";
import { inBackground, withBackground } from "../calls/background.ts";
import { ChangeQueue } from "./change-queue.ts";
import { validatePath, withChroot } from "../session/client-path.ts";
import { refusalOf } from "../session/refusal.ts";
import type { PersistentWatchOptions, Session, WatchedChange } from "../session/session.ts";
import { emulateWatch } from "./watch-emulation.ts";
import type { WireSession } from "../connection/wire-session.ts";

const bufferMaxDefault = 10_000;

interface WatchParts {
  readonly session: Session;
  readonly wire: WireSession;
  readonly path: string;
  /** True if the request that sets the watch is a background call. */
  readonly isBackground: boolean;
}

/** Iterates over the changes of a persistent watch. The watch exists only during the iteration. */
export async function* watchChanges(
  { session, wire, path, isBackground }: WatchParts,
  { recursive = false, initial = false, signal, bufferMax = bufferMaxDefault }: PersistentWatchOptions,
): AsyncGenerator<WatchedChange, void> {
  validatePath(path, "watch");
  const kind = recursive ? "persistentRecursive" : "persistent";
  const queue = new ChangeQueue(path, bufferMax);
  const push = (change: WatchedChange): void => queue.push(change);
  const onResumed = (): void => queue.push({ type: "resync", path });
  const onState = ({ to }: { readonly to: SessionState }): void => {
    if (!isFinal(to) || (to === "expired" && wire.state !== "expired")) return;
    const code = to === "expired" ? "session-expired" : "auth-failed";
    const remedy = to === "expired" ? `; ${wire.renewal.explainEnd()}` : "";
    const over = new CoordError(code, `watch ${path}: the session has ended${remedy}`, { path, operation: "watch" });
    queue.end(to === "closed" ? undefined : over);
  };
  const abort = (): void => {
    queue.end(new CoordError("aborted", `watch ${path}`, { path, cause: signal?.reason }));
    // The loop may need a long time for the queued changes.
    release?.();
  };
  let release = await withBackground(isBackground, () => addWatch(wire, { path, kind, callback: push, signal }));
  if (release === undefined) {
    const fail = (thrown: unknown): void => queue.end(CoordError.from(thrown, "system-error"));
    const emulation = await emulateWatch(inBackground(session), { path, recursive, signal, push, fail });
    release = () => emulation[Symbol.dispose]();
  }
  try {
    wire.resumed.add(onResumed);
    wire.events.on("state", onState);
    onAbort(signal, abort);
    if (initial) onResumed();
    if (signal?.aborted === true) abort();
    yield* queue.read();
  } finally {
    offAbort(signal, abort);
    wire.events.off("state", onState);
    wire.resumed.delete(onResumed);
    release();
  }
}

interface Added {
  readonly path: string;
  readonly kind: WatchKind & keyof typeof addWatchModes;
  readonly callback: WatchCallback;
  readonly signal: AbortSignal | undefined;
}

/**
 * Sets a persistent watch. Returns a function that removes it; undefined if the server does not support it, as before
 * 3.6.
 */
async function addWatch(wire: WireSession, { path, kind, callback, signal }: Added): Promise<(() => void) | undefined> {
  if (wire.lacksPersistentWatches) return undefined;
  const real = withChroot(wire.chroot, path);
  const onAnswer = (err: number): void => {
    // Register the watch before its first event can arrive, but only after the server has accepted it. An old server
    // closes the connection for this request, and would do so after each reconnect if the watch were set again.
    if (err === errorCodes.ok) wire.watches.add(kind, real, callback);
    if (err === errorCodes.unimplemented) wire.lacksPersistentWatches = true;
  };
  const request = { type: "addWatch", path: real, mode: addWatchModes[kind] } as const;
  const { err } = await wire.callWithWatch(kind, request, { path, signal, onAnswer });
  if (err === errorCodes.unimplemented) return undefined;
  if (err !== errorCodes.ok) throw refusalOf("addWatch", err, path);
  return () => wire.watches.remove(kind, real, callback);
}
