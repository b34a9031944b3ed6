/** Formats a value on one line, as the examples in doc comments show their results. */
export function showValue(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (value === null) return "null";
  if (typeof value !== "object") return typeof value;
  if (value instanceof Date) return value.toISOString().slice(0, 10);
  if (value instanceof Uint8Array) return `<${Buffer.from(value).toString("hex")}>`;
  if (Array.isArray(value)) return `[${value.map(showValue).join(", ")}]`;
  if (value instanceof Map)
    return `{ ${Array.from(value, ([key, one]) => `${showValue(key)} => ${showValue(one)}`).join(", ")} }`;
  if ("toJSON" in value) return (value as { toString(): string }).toString();
  const fields = Object.entries(value).map(([key, one]) => `${key}: ${showValue(one)}`);
  return `{ ${fields.join(", ")} }`;
}
