import { jsonOf } from "./json-text.ts";

/** Formats rows as lines. Texts stay as they are, other primitives become text, and everything else becomes JSON. */
export function encodeLines(rows: readonly unknown[]): string {
  return `${rows.map(lineOf).join("\n")}\n`;
}

function lineOf(row: unknown): string {
  if (typeof row === "string") return row;
  return typeof row !== "object" || row === null ? String(row) : jsonOf(row);
}
