// The text format of `COPY`.
import { DatasetError, type DataType, type Row } from "@tutti/dataset";
import { jsonTextWith } from "@tutti/dataset/internal";
import { arrayText, valueText } from "./value-text.ts";
import type { WrittenColumn } from "./written-column.ts";

/** Returns the function that encodes rows as lines. `lineEnd` follows the last column. */
export function lineEncoder(columns: readonly WrittenColumn[], lineEnd: string): (rows: readonly Row[]) => Buffer {
  const cells = columns.map((column, index) => ({
    textOf: cellOf(column),
    end: index < columns.length - 1 ? "\t" : lineEnd,
  }));
  return (rows) => {
    let text = "";
    for (const row of rows) for (const { textOf, end } of cells) text += textOf(row) + end;
    return Buffer.from(text);
  };
}

/** Returns the values of each line. */
export function decodeLines(lines: Buffer): readonly (readonly (string | null)[])[] {
  const decode = (cell: string): string | null =>
    cell === "\\N" ? null : cell.replaceAll(/\\./g, (pair) => characters.get(pair) ?? pair);
  return lines
    .toString()
    .split("\n")
    .slice(0, -1)
    .map((line) => line.split("\t").map(decode));
}

const escapes: Readonly<Record<string, string>> = { "\\": "\\\\", "\n": "\\n", "\r": "\\r", "\t": "\\t" };
const characters = new Map(Object.entries(escapes).map(([character, pair]) => [pair, character]));

function isOfFloats(type: DataType): boolean {
  return type.kind === "array" ? isOfFloats(type.element) : type.kind === "float";
}

/** Replaces a float, or each one of an array, by the number with the fewest digits that is rounded to it. */
function shortestFloats(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shortestFloats);
  if (typeof value !== "number" || value === 0) return value;
  for (let digits = 1; digits <= 9; digits += 1) {
    const shorter = Number(value.toPrecision(digits));
    if (Math.fround(shorter) === value) return shorter;
  }
  return value;
}

/** Returns the function that spells a column in the text format of `COPY`. */
function cellOf({ field: { name, type }, typeSql, json }: WrittenColumn): (row: Row) => string {
  const column = `column ${JSON.stringify(name)}`;
  const needsEscapes = json !== undefined || ["string", "binary", "array"].includes(type.kind);
  const escape = (character: string): string => {
    if (character !== "\0") return escapes[character] ?? character;
    throw new DatasetError(
      "invalid-value",
      `${column} has a NUL character, which PostgreSQL cannot store; cast it to binary`,
    );
  };
  const jsonOf = (value: unknown): string =>
    jsonTextWith(value, (number) => {
      throw new DatasetError("schema-mismatch", `${column} has the value ${number}, which JSON cannot hold`);
    });
  // Only a `real` rounds the digits away that a float has gained as a number of JavaScript.
  const isShortened = isOfFloats(type) && !typeSql.startsWith("real");
  const textOf = (value: unknown): string => {
    if (json === undefined) return valueText(isShortened ? shortestFloats(value) : value, type);
    return json === "value"
      ? jsonOf(value)
      : arrayText((value as readonly unknown[]).map((one) => (one === null ? null : jsonOf(one))));
  };
  return (row) => {
    const value = row[name];
    if (value === null) return "\\N";
    const text = textOf(value);
    return needsEscapes ? text.replaceAll(/[\\\n\r\t\0]/g, escape) : text;
  };
}
