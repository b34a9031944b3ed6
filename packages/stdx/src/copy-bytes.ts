/** Returns a copy of the same class. Use it for bytes that may be a `Buffer`, whose own `slice` returns a view. */
export function copyBytes(bytes: Uint8Array, start?: number, end?: number): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes, start, end);
}
