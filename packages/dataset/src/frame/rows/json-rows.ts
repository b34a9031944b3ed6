import { warnOnce } from "@tutti/stdx";

/**
 * Converts a value to JSON. bigints keep all digits, bytes are base64, and maps are objects. Values without a JSON form
 * are null.
 */
export function jsonText(value: unknown): string {
  return jsonTextWith(value, () => "null");
}

/** Like {@link jsonText}, for the output of a sink. Warns of the numbers that are lost. */
export function outputJson(value: unknown): string {
  return jsonTextWith(value, warnOfNull);
}

function warnOfNull(): string {
  warnOnce("NaN or infinity is written as null, because JSON lacks it; to keep it, cast the column to a string");
  return "null";
}

/** Converts a value of a row to JSON, with all digits of bigints and with bytes in base64. `special` spells NaN and the infinities. */
export function jsonTextWith(value: unknown, special: (number: number) => string): string {
  if (value === null || value === undefined) return "null";
  switch (typeof value) {
    case "bigint":
      return String(value);
    case "number":
      return Number.isFinite(value) ? String(value) : special(value);
    case "string":
    case "boolean":
      return JSON.stringify(value);
    default:
      return objectText(value, special);
  }
}

function objectText(value: object, special: (number: number) => string): string {
  if (Array.isArray(value)) return `[${value.map((one) => jsonTextWith(one, special)).join(",")}]`;
  if (value instanceof Uint8Array) return JSON.stringify(Buffer.from(value).toString("base64"));
  if (value instanceof Map)
    return objectText(Object.fromEntries(Array.from(value, ([key, one]) => [keyText(key), one as unknown])), special);
  if ("toJSON" in value && typeof value.toJSON === "function")
    return JSON.stringify((value as { toJSON(): unknown }).toJSON());
  const fields = Object.entries(value).map(([name, one]) => `${JSON.stringify(name)}:${jsonTextWith(one, special)}`);
  return `{${fields.join(",")}}`;
}

/** Converts a value to one that `JSON.stringify` keeps. It is what {@link jsonText} writes, but a bigint beyond 2^53 is a string. */
export function jsonValue(value: unknown): unknown {
  if (value === null || value === undefined) return null;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === "number") return Number.isFinite(value) ? value : null;
  if (typeof value !== "object") return value;
  if (Array.isArray(value)) return value.map(jsonValue);
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if ("toJSON" in value && typeof value.toJSON === "function") return (value as { toJSON(): unknown }).toJSON();
  const entries: Iterable<readonly [unknown, unknown]> = value instanceof Map ? value : Object.entries(value);
  return Object.fromEntries(Array.from(entries, ([key, one]) => [keyText(key), jsonValue(one)]));
}

/** Names a key of a map by its JSON form, so that different keys stay different. */
function keyText(key: unknown): string {
  if (typeof key === "number" || typeof key === "bigint") return String(key);
  const plain = jsonValue(key);
  return typeof plain === "string" ? plain : jsonText(key);
}
