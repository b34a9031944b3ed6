import { AsyncLocalStorage } from "node:async_hooks";
import { packChecked, type Packed } from "../codec/pack-classes.ts";
import type { PortableError } from "../jobs/portable-error.ts";

export type SentAnswer =
  | ({ readonly kind: "value" } & Packed)
  | { readonly kind: "error"; readonly error: PortableError };

/** A message of a running call to its caller. `index` is its position in its batch. Each item of a slice has one. */
export type CallNote<Answer = SentAnswer> =
  /**
   * The call is late, or has ended its thread, so its batch shrinks to this call. `answers` are those of the calls
   * before it. The calls after it will not start. Sent at most once.
   */
  | { readonly kind: "alone"; readonly index: number; readonly answers: readonly Answer[] }
  /** The call waits for I/O, and its batch ends with it. Its thread can take another batch meanwhile. */
  | { readonly kind: "waiting"; readonly index: number }
  /** The function is about to be called. */
  | { readonly kind: "started"; readonly index: number }
  /** The batch has begun or ceased to be held up: another batch blocks its thread, or it waits for the pool. */
  | { readonly kind: "held"; readonly isHeld: boolean }
  /** The thread that this batch was to share has ended, and none of its calls has started. */
  | { readonly kind: "unstarted" }
  | ({ readonly kind: "progress"; readonly index: number } & Packed);

/** A batch that takes this long has a slow call. The other calls must not wait for it. */
export const batchLateMs = 50;

/** Consecutive items of a map. The `args` of their call are the items, and its function runs for each of them. */
export interface Slice {
  /** The index of the first item in its map. */
  readonly index: number;
  readonly count: number;
}

/** Returns the number of positions in a batch: one for each plain call, and one for each item of a slice. */
export function positionCountOf(calls: readonly { readonly slice?: Slice | undefined }[]): number {
  return calls.reduce((sum, { slice }) => sum + (slice?.count ?? 1), 0);
}

/** The notes that the caller wants. */
export interface WantedNotes {
  readonly wantsStart?: boolean | undefined;
  readonly wantsWaiting?: boolean | undefined;
  readonly wantsProgress?: boolean | undefined;
}

/**
 * True if the calls of a batch may share their thread, and can be canceled one by one: by a time limit, or by an error
 * of `onTaskProgress`. Such a batch gets the note `held`.
 */
export function canBeHeld([first]: readonly WantedNotes[]): boolean {
  return first?.wantsWaiting === true && (first.wantsStart === true || first.wantsProgress === true);
}

type Report = (value: unknown) => void;

/**
 * The store is on the global object, because a function in a thread may see another copy of this module than the thread
 * itself.
 */
const storeName: unique symbol = Symbol.for("tutti.progress") as never;
const holder = globalThis as { [storeName]?: AsyncLocalStorage<Report> };
const reports: AsyncLocalStorage<Report> = (holder[storeName] ??= new AsyncLocalStorage());

/**
 * Sends a value from a function of `submit` or `map` to the `onTaskProgress` of its caller, while the function goes on.
 * Each report is a message, so report a few times a second. Does nothing if the caller has no `onTaskProgress`. Throws
 * `cannot-travel` for a value that could not be a result.
 *
 * ```ts
 * import { createExecutor, reportProgress } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 1 });
 * const seen: unknown[] = [];
 * await executor.withOptions({ onTaskProgress: (percent) => seen.push(percent) }).submit(() => {
 *   for (const percent of [50, 100]) reportProgress(percent);
 * });
 * console.log(seen); // => [ 50, 100 ]
 * await executor.close();
 * ```
 */
export function reportProgress(value: unknown): void {
  reports.getStore()?.(value);
}

interface NoteSource {
  readonly index: number;
  /** The position of the item in its slice. Only the first one reports its start. */
  readonly offset: number;
  readonly send: (note: CallNote<never>) => void;
}

/** Calls a function, and passes the notes that its caller wants to `send`. Returns the result of the function. */
export function callWithNotes(
  call: () => unknown,
  { wantsStart, wantsWaiting, wantsProgress }: WantedNotes,
  { index, offset, send }: NoteSource,
): unknown {
  const report: Report = (value) => {
    const { value: packed, classes } = packChecked(value, { isSerialized: true }, "a report");
    send({ kind: "progress", index, value: packed, ...(classes && { classes }) });
  };
  if (wantsStart === true && offset === 0) send({ kind: "started", index });
  const result = wantsProgress === true ? reports.run(report, call) : call();
  if (wantsWaiting !== true || !isThenable(result)) return result;
  // A promise that settles without a turn of the event loop has not waited for I/O.
  const turn = setImmediate(() => send({ kind: "waiting", index }));
  return Promise.resolve(result).finally(() => clearImmediate(turn));
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && value !== null && typeof (value as { then?: unknown }).then === "function";
}
