const charactersMax = 120;

/** Formats a rejected value for a message, so that `"5"`, `5n` and `[5]` do not look like the number 5. */
export function showValue(value: unknown): string {
  if (typeof value === "string")
    return JSON.stringify(value.length > charactersMax ? `${value.slice(0, charactersMax)}…` : value);
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  return Array.isArray(value) ? "an array" : "an object";
}
