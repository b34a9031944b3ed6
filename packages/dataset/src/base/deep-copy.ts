/**
 * Returns a deep copy of a value that its owner may reuse, as mappers of Hadoop do. Instances keep their
 * class. Those with private fields cannot be copied, and are returned as they are.
 */
export function deepCopy(value: unknown, copies?: Map<object, unknown>): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (value instanceof Date || ArrayBuffer.isView(value)) return structuredClone(value);
  const known = copies?.get(value);
  if (known !== undefined) return known;
  let seen = copies;
  const within =
    (copy: object) =>
    (part: unknown): unknown =>
      typeof part === "object" && part !== null ? deepCopy(part, (seen ??= new Map()).set(value, copy)) : part;
  if (value instanceof Map) {
    const copy = new Map<unknown, unknown>();
    for (const [key, part] of value) copy.set(within(copy)(key), within(copy)(part));
    return copy;
  }
  if (value instanceof Set) {
    const copy = new Set<unknown>();
    for (const part of value) copy.add(within(copy)(part));
    return copy;
  }
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (!Array.isArray(value) && hasHiddenState(prototype)) return value;
  const copy = (Array.isArray(value) ? [] : Object.create(prototype)) as Record<string, unknown>;
  const copyPart = within(copy);
  for (const [name, part] of Object.entries(value)) {
    if (name === "__proto__") Object.defineProperty(copy, name, { value: copyPart(part), enumerable: true });
    else copy[name] = copyPart(part);
  }
  return copy;
}

const hidden = new WeakMap<object, boolean>();

/** True if a class or one of its parents has private fields, or is built in. */
function hasHiddenState(prototype: object | null): boolean {
  if (prototype === null || prototype === Object.prototype) return false;
  const isHidden =
    hidden.get(prototype) ??
    (/#[\w$]|\[native code\]/.test(String(prototype.constructor)) ||
      hasHiddenState(Object.getPrototypeOf(prototype) as object | null));
  hidden.set(prototype, isHidden);
  return isHidden;
}
