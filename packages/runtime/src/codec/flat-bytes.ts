// Small buffers are sent as text, with one character for each byte. That takes a copy more than V8's serializer, but
// spares the walks that check, copy and measure a value which is not flat.
import { types } from "node:util";
import { typedArrayClasses } from "./column-format.ts";

/** For a larger buffer, the copy takes longer than those walks. */
const bytesMax = 96 * 1024;

/**
 * The buffers that were given to `move` or `transfer`, and so must not be copied. On the global object, because a
 * function in a thread may see another copy of this module than the thread itself.
 */
const markedBuffers: WeakSet<object> = ((globalThis as Record<symbol, WeakSet<object> | undefined>)[
  Symbol.for("tutti.markedBuffers")
] ??= new WeakSet());

/** Keeps a buffer from being copied into a flat value. */
export function markForMove(buffer: ArrayBuffer): void {
  markedBuffers.add(buffer);
}

const viewPrototypes: readonly unknown[] = [Buffer, ...typedArrayClasses].map((type) => type.prototype as unknown);

/** The {@link viewKindOf} of a `Buffer`. */
export const bufferKind = 0;

/** Returns the number of a view's class. -1: it is no `Buffer` or built-in typed array. */
export function viewKindOf(view: ArrayBufferView): number {
  return types.isTypedArray(view) ? viewPrototypes.indexOf(Object.getPrototypeOf(view)) : -1;
}

/** Returns a range of a buffer as text. undefined: it is large, shared, resizable, detached or to be moved. */
export function textOfBytes(buffer: ArrayBufferLike, byteOffset: number, byteLength: number): string | undefined {
  if (byteLength > bytesMax || Object.getPrototypeOf(buffer) !== ArrayBuffer.prototype) return undefined;
  if ((buffer as ArrayBuffer).resizable || (buffer as ArrayBuffer).detached || markedBuffers.has(buffer))
    return undefined;
  return Buffer.from(buffer, byteOffset, byteLength).toString("latin1");
}

export function bytesOfText(text: string): ArrayBuffer {
  const bytes = Buffer.allocUnsafeSlow(text.length);
  bytes.write(text, "latin1");
  return bytes.buffer;
}

export function createView(kind: number, buffer: ArrayBuffer, [byteOffset, length]: readonly [number, number]): object {
  if (kind === bufferKind) return Buffer.from(buffer, byteOffset, length);
  return new (typedArrayClasses[kind - 1] as Uint8ArrayConstructor)(buffer, byteOffset, length);
}
