// Examines values before they go through V8's serializer.
import { types } from "node:util";
import { isError } from "@tutti/stdx";
import { RuntimeError } from "../runtime-error.ts";
import { addInstance, type ValueInstances } from "./value-classes.ts";

export interface TravelRules {
  /** True if arguments and results are serialized. */
  readonly isSerialized: boolean;
  /** The check ends after this many objects, because the value is checked again when it is sent. Default: it checks all. */
  readonly checkedObjectsMax?: number;
}

/** The place of a value in a call, for errors. A number is the index of an argument. */
type ValuePlace = number | "the result";

/**
 * Throws `cannot-travel` if V8's serializer would silently change the value. If the value `isSerialized`, it also throws for what the
 * serializer refuses, because that would fail a whole batch.
 */
export function checkTravels(
  value: unknown,
  { isSerialized, checkedObjectsMax: objectsMax }: TravelRules,
  place?: ValuePlace,
): void {
  if (typeof value === "function" || typeof value === "symbol" || (typeof value === "object" && value !== null)) {
    const seen = new Set<object>();
    refuseWhatWouldChange(value, seen, { objectsMax, place });
    if (isSerialized) for (const part of seen) refuseUnserializable(part, place);
  }
}

function refuseUnserializable(part: object, place: ValuePlace | undefined): void {
  if (types.isProxy(part)) throw cannotTravel("a Proxy", place);
  if (Array.isArray(part)) return;
  const buffer = ArrayBuffer.isView(part) ? part.buffer : part;
  if (buffer instanceof ArrayBuffer && buffer.detached) {
    throw new RuntimeError("invalid-argument", "a buffer is detached, because it was already moved");
  }
}

/** Prototypes that V8's serializer restores, and the null that it makes plain. */
const restoredPrototypes: ReadonlySet<unknown> = new Set<unknown>([
  null,
  Object.prototype,
  Array.prototype,
  Date.prototype,
  RegExp.prototype,
  Map.prototype,
  Set.prototype,
  Boolean.prototype,
  Number.prototype,
  String.prototype,
  ArrayBuffer.prototype,
  Buffer.prototype,
  DataView.prototype,
  ...[Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError].map(
    (one) => one.prototype as unknown,
  ),
  ...[Int8Array, Uint8Array, Uint8ClampedArray, Int16Array, Uint16Array, Int32Array, Uint32Array].map(
    (one) => one.prototype as unknown,
  ),
  ...[Float32Array, Float64Array, BigInt64Array, BigUint64Array].map((one) => one.prototype as unknown),
]);

/**
 * Throws for classes, symbol keys and properties of errors, which V8's serializer drops silently. With `instances`, it collects
 * those of registered classes instead.
 */
export function refuseWhatWouldChange(
  root: unknown,
  seen: Set<object>,
  {
    instances,
    objectsMax = Infinity,
    place,
  }: {
    readonly instances?: ValueInstances;
    readonly objectsMax?: number | undefined;
    readonly place?: ValuePlace | undefined;
  } = {},
): void {
  const pending: unknown[] = [root];
  while (pending.length > 0 && seen.size < objectsMax) {
    const value = pending.pop();
    if (typeof value === "function" || typeof value === "symbol")
      throw cannotTravel(`the ${typeof value} ${String(value)}`, place);
    if (typeof value !== "object" || value === null || seen.has(value)) continue;
    seen.add(value);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (!restoredPrototypes.has(prototype) && !(instances && addInstance(instances, value)))
      throw cannotTravel(`an instance of ${classNameOf(value)}`, place);
    if (Object.getOwnPropertySymbols(value).length > 0) throw cannotTravel("an object with symbol keys", place);
    if (prototype === Object.prototype || prototype === Array.prototype) {
      // The usual case has a path of its own, which takes half the time.
      for (const part of Object.values(value) as unknown[])
        if (typeof part !== "number" && typeof part !== "string") pending.push(part);
      continue;
    }
    if (isError(value) && Object.keys(value).length > 0) throw cannotTravel("an Error with own properties", place);
    if (value instanceof Map) for (const [key, item] of value) pending.push(key, item);
    else if (value instanceof Set) for (const item of value) pending.push(item);
    else if (!ArrayBuffer.isView(value)) {
      for (const key of Object.keys(value)) pending.push((value as Readonly<Record<string, unknown>>)[key]);
    }
  }
}

function classNameOf(value: object): string {
  const name = (value as { readonly constructor?: { readonly name?: string } }).constructor?.name;
  return name === undefined || name === "" || name === "Object" ? "an anonymous class" : name;
}

function cannotTravel(what: string, place: ValuePlace | undefined): RuntimeError {
  const found = place === undefined ? "" : `; found in ${typeof place === "number" ? `argument ${place + 1}` : place}`;
  return new RuntimeError(
    "cannot-travel",
    `${what} cannot be serialized for another thread: map it to plain values (numbers, strings, arrays, objects, Map, Set, Date)${found}`,
  );
}

/** Size of a number with its tag. Other small values and the heads of objects take about as much. */
const smallValueBytes = 9;

/** Estimates the size of a serialized value. Objects in `seen` count as references, and it gets the new ones. */
export function estimateBytes(root: unknown, seen: Set<object>): number {
  const pending: unknown[] = [root];
  let byteCount = 0;
  while (pending.length > 0) {
    const value = pending.pop();
    byteCount += smallValueBytes;
    if (typeof value === "string") byteCount += 2 * value.length;
    if (typeof value !== "object" || value === null || seen.has(value)) continue;
    seen.add(value);
    if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) byteCount += value.byteLength;
    else if (isError(value)) pending.push(value.message, value.stack);
    else if (Array.isArray(value) || value instanceof Set) for (const item of value) pending.push(item);
    else for (const [key, item] of value instanceof Map ? value : Object.entries(value)) pending.push(key, item);
  }
  return byteCount;
}
