import { types } from "node:util";
// `isMarkedAsUntransferable` is not imported by name, because Bun does not have it and would reject the whole package.
import threads from "node:worker_threads";
import { showValue } from "@tutti/stdx";
import { markForMove } from "../codec/flat-bytes.ts";
import { kindOf, walkValue } from "../codec/value-kinds.ts";
import { RuntimeError } from "../runtime-error.ts";

/** A buffer, or a view of a buffer, that can be moved. */
export type Movable = ArrayBuffer | NodeJS.TypedArray<ArrayBuffer>;

interface Registry {
  /** The values of `move` and `transfer`, each with its buffers or views. */
  readonly lists: WeakMap<object, readonly Movable[]>;
  /** False until the first of them, so that other programs do not pay for the search of nested ones. */
  isUsed: boolean;
}

/** On the global object, because a function in a thread may see another copy of this module than the thread itself. */
const registry: Registry = ((globalThis as Record<symbol, Registry | undefined>)[Symbol.for("tutti.transfers")] ??= {
  lists: new WeakMap(),
  isUsed: false,
});

/**
 * Moves a buffer to the other thread instead of copying it, as an argument or as the result of a call. The buffer is
 * empty here afterwards, so a call with such an argument is not repeated if its worker is lost. In process nothing
 * moves. A small `Buffer` is copied, because it shares its memory with others. For buffers inside an object, use
 * {@link transfer}.
 *
 * ```ts
 * import { createExecutor, move } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 1 });
 * const pixels = new Uint8Array(1_000_000).fill(1);
 * const sum = await executor.submit((bytes: Uint8Array) => bytes.reduce((a, b) => a + b, 0), move(pixels));
 * console.log(sum, pixels.length); // => 1000000 0
 * await executor.close();
 * ```
 */
export function move<T extends Movable>(value: T): T {
  return mark(value, [value]);
}

/**
 * Moves buffers that are inside an argument or a result, as {@link move} does for a single one. Returns `value`, which
 * must be the argument or the result itself. piscina and `postMessage`: `transferList`.
 *
 * ```ts
 * import { createExecutor, transfer } from "@tutti/runtime";
 *
 * const executor = createExecutor({ threads: 1 });
 * const image = { width: 1000, pixels: new Uint8Array(1_000_000) };
 * const height = await executor.submit(({ width, pixels }) => pixels.length / width, transfer(image, [image.pixels]));
 * console.log(height, image.pixels.length); // => 1000 0
 * await executor.close();
 * ```
 */
export function transfer<T extends object>(value: T, buffers: readonly Movable[]): T {
  const given: unknown = buffers;
  if (kindOf(value) === "scalar")
    throw new RuntimeError("invalid-argument", `transfer: value must be an object, got ${showValue(value)}`);
  if (!Array.isArray(given) || given.some((one) => kindOf(one) !== "bytes"))
    throw new RuntimeError(
      "invalid-argument",
      `transfer: buffers must be an array of buffers or views, got ${showValue(given)}`,
    );
  return mark(value, [...buffers]);
}

function mark<T extends object>(value: T, buffers: readonly Movable[]): T {
  registry.lists.set(value, buffers);
  for (const one of buffers) markForMove(bufferOf(one));
  registry.isUsed = true;
  return value;
}

/** Gives the copies of some values the buffers that the values move. Returns the copies. */
export function withTransfersOf(values: readonly unknown[], copies: readonly unknown[]): readonly unknown[] {
  for (const [index, value] of values.entries()) {
    const buffers = registry.lists.get(value as object);
    if (buffers !== undefined) mark(copies[index] as object, buffers);
  }
  return copies;
}

const none: readonly ArrayBuffer[] = [];

/** Returns the buffers that these values move, without those that Node.js cannot transfer. */
export function transfersOf(values: readonly unknown[]): readonly ArrayBuffer[] {
  if (!registry.isUsed) return none;
  const buffers = new Set(values.flatMap(buffersOf));
  return [...buffers].filter(
    (one) => threads.isMarkedAsUntransferable?.(one) !== true && !types.isSharedArrayBuffer(one),
  );
}

/** An object may be sent again with other buffers. The list of its earlier call then no longer applies. */
function buffersOf(value: unknown): readonly ArrayBuffer[] {
  const listed = registry.lists.get(value as object)?.map(bufferOf) ?? none;
  if (!listed.some(isSpent)) return listed;
  const held = new Set<ArrayBuffer>();
  walkValue([value], (part, kind) => void (kind === "bytes" && held.add(bufferOf(part as Movable))));
  return listed.filter((one) => held.has(one));
}

function bufferOf(bytes: Movable): ArrayBuffer {
  return ArrayBuffer.isView(bytes) ? bytes.buffer : bytes;
}

function isSpent(buffer: ArrayBuffer): boolean {
  return buffer.detached || claimed.has(buffer);
}

/** Buffers that belong to a call already. */
const claimed = new WeakSet<ArrayBuffer>();

/** Like {@link transfersOf} for the arguments of a call. Throws if another call has one of the buffers. */
export function claimTransfers(args: readonly unknown[]): readonly ArrayBuffer[] {
  const buffers = transfersOf(args);
  if (buffers.length === 0) return buffers;
  if (buffers.some((buffer) => claimed.has(buffer))) {
    throw new RuntimeError("invalid-argument", "a buffer was passed to move() twice; the first call owns it");
  }
  for (const buffer of buffers) claimed.add(buffer);
  return buffers;
}
