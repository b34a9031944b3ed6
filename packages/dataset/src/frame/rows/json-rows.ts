/**
 * Converts a value to JSON. bigints keep all digits, bytes are base64, and maps are objects. Values without a JSON form
 * are null.
 */
export function jsonText(value: unknown): string {
  if (value === null || value === undefined) return "null";
  switch (typeof value) {
    case "bigint":
      return String(value);
    case "number":
      return Number.isFinite(value) ? String(value) : "null";
    case "string":
    case "boolean":
      return JSON.stringify(value);
    default:
      return objectText(value);
  }
}

function objectText(value: object): string {
  if (Array.isArray(value)) return `[${value.map(jsonText).join(",")}]`;
  if (value instanceof Uint8Array) return JSON.stringify(Buffer.from(value).toString("base64"));
  if (value instanceof Map)
    return objectText(Object.fromEntries(Array.from(value, ([key, one]) => [keyText(key), one as unknown])));
  if ("toJSON" in value && typeof value.toJSON === "function")
    return JSON.stringify((value as { toJSON(): unknown }).toJSON());
  const fields = Object.entries(value).map(([name, one]) => `${JSON.stringify(name)}:${jsonText(one)}`);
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
