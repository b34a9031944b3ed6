/** Up to this length, a loop copies ASCII faster than a native call does. */
const loopLengthMax = 32;

/** Writes the UTF-8 of a string into a buffer that has room for it. Returns its length. */
export function encodeString(value: string, target: Buffer, offset: number): number {
  if (value.length > loopLengthMax) return target.write(value, offset);
  for (let at = 0; at < value.length; at += 1) {
    const unit = value.charCodeAt(at);
    if (unit > 0x7f) return target.write(value, offset);
    target[offset + at] = unit;
  }
  return value.length;
}
