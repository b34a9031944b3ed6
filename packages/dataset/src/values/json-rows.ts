import type { Schema } from "../plan/types/data-type.ts";
import { jsonScalars, type JsonStyle } from "./json-scalars.ts";
import { mapScalars, unchanged, type Convert } from "./map-scalars.ts";
import { scalarKindOf } from "./values.ts";

const asNull = (): string => "null";

/**
 * Converts a value to JSON. bigints keep all digits, bytes are base64, and maps are objects. Values without a JSON form
 * are null.
 */
export function jsonText(value: unknown): string {
  return encode(value, { special: asNull });
}

/** Like {@link jsonText}, for the output of a sink. NaN and the infinities are strings, as in files. */
export function outputJson(value: unknown): string {
  return encode(value, { special: (number) => `"${number}"` });
}

/**
 * Converts a value of a row to JSON, with all digits of bigints and with bytes in base64. `special` spells NaN and the
 * infinities.
 * @internal
 */
export function jsonTextWith(value: unknown, special: (number: number) => string): string {
  return encode(value, { special, negativeZero: "0" });
}

/**
 * Converts a value to one that `JSON.stringify` keeps. It is what {@link jsonText} writes, but a bigint beyond 2^53 is
 * a string.
 */
export function jsonValue(value: unknown): unknown {
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number") return Number.isFinite(value) ? value : null;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (value === null || value === undefined) return null;
  if (Array.isArray(value)) return value.map(jsonValue);
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if (value instanceof Map)
    return Object.fromEntries(Array.from(value, ([key, one]) => [keyText(key), jsonValue(one)]));
  if (hasJsonForm(value)) return scalarKindOf(value) === undefined ? JSON.parse(JSON.stringify(value)) : value.toJSON();
  const object: Record<string, unknown> = { ...value };
  for (const name of Object.keys(object)) if (typeof object[name] !== "string") object[name] = jsonValue(object[name]);
  return object;
}

function hasJsonForm(value: object): value is { readonly toJSON: () => unknown } {
  return typeof (value as { readonly toJSON?: unknown }).toJSON === "function";
}

function encode(value: unknown, style: JsonStyle): string {
  if (value === null || value === undefined) return "null";
  const kind = scalarKindOf(value);
  if (kind !== undefined) return jsonScalars[kind].encode(value as never, style);
  if (Array.isArray(value)) return `[${value.map((one) => encode(one, style)).join(",")}]`;
  if (value instanceof Map)
    return encode(Object.fromEntries(Array.from(value, ([key, one]) => [keyText(key), one as unknown])), style);
  if (hasJsonForm(value)) return JSON.stringify(value);
  return `{${Object.entries(value)
    .map(([name, one]) => `${JSON.stringify(name)}:${encode(one, style)}`)
    .join(",")}}`;
}

/** Names a key of a map by its JSON form, so that different keys stay different. */
function keyText(key: unknown): string {
  if (typeof key === "string" || typeof key === "number" || typeof key === "bigint") return String(key);
  const plain = jsonValue(key);
  return typeof plain === "string" ? plain : jsonText(key);
}

/** Returns a function that replaces each `timestamp_ntz` in a row by its ISO text. */
export function localTimestampsAsText(fields: Schema): Convert {
  return mapScalars(
    { kind: "struct", fields },
    { scalar: ({ kind }) => (kind === "timestampNtz" ? withoutZone : unchanged) },
  );
}

export function withoutZone(timestamp: unknown): string {
  return (jsonValue(timestamp) as string).replace(/Z$/, "");
}
