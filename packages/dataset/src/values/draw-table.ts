import { isNumeric, type Schema } from "../plan/types/data-type.ts";
import { jsonText } from "./json-rows.ts";

export interface TableParts {
  readonly schema: Schema;
  readonly rows: readonly (readonly unknown[])[];
  /** 0 cuts nothing. */
  readonly truncate: number;
}

/** A table of text: numbers to the right, everything else to the left. */
export function drawTable({ schema, rows, truncate }: TableParts): string {
  const texts = rows.map((row) => row.map((value) => cut(cellText(value), truncate)));
  const widths = schema.map(({ name }, column) =>
    texts.reduce((width, row) => Math.max(width, widthOf(row[column] ?? "")), Math.max(widthOf(name), 3)),
  );
  const line = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+`;
  const draw = (cells: readonly string[]): string => {
    const padded = cells.map((cell, column) => {
      const space = " ".repeat(Math.max(0, (widths[column] ?? 0) - widthOf(cell)));
      const type = schema[column]?.type;
      return type !== undefined && isNumeric(type) ? ` ${space}${cell} ` : ` ${cell}${space} `;
    });
    return `|${padded.join("|")}|`;
  };
  return [line, draw(schema.map(({ name }) => name)), line, ...texts.map(draw), line].join("\n");
}

/**
 * Draws each row as a block with one line for each column. A value continues in the next line where it would exceed
 * `widthMax`.
 */
export function drawRecords({ schema, rows, truncate }: TableParts, widthMax: number = Infinity): string {
  const names = schema.map(({ name }) => cut(cellText(name), Number.isFinite(widthMax) ? Math.ceil(widthMax / 2) : 0));
  const nameWidth = names.reduce((width, name) => Math.max(width, widthOf(name)), 0);
  const line = (name: string, text: string): string => `${name}${" ".repeat(nameWidth - widthOf(name))} | ${text}`;
  if (rows.length === 0) return "(0 rows)";
  return rows
    .flatMap((row, index) => [
      `-[ row ${index + 1} ]`.padEnd(nameWidth + 3, "-"),
      ...names.flatMap((name, column) =>
        wrapped(cut(cellText(row[column]), truncate), widthMax - nameWidth - 3).map((text, at) =>
          line(at === 0 ? name : "", text),
        ),
      ),
    ])
    .join("\n");
}

function wrapped(text: string, widthMax: number): readonly string[] {
  const lines = [""];
  let width = 0;
  for (const character of text) {
    const own = widthOf(character);
    if (width > 0 && width + own > widthMax) {
      lines.push("");
      width = 0;
    }
    lines[lines.length - 1] += character;
    width += own;
  }
  return lines;
}

export function cellText(value: unknown): string {
  if (value === null || value === undefined) return "NULL";
  if (typeof value === "string") return value.replaceAll("\n", "\\n").replaceAll("\r", "\\r").replaceAll("\t", "\\t");
  return valueText(value);
}

/** Formats a value that is not NULL. Nested values are JSON. */
export function valueText(value: unknown): string {
  if (typeof value === "string") return value;
  if (value instanceof Date) return value.toISOString().replace("T00:00:00.000Z", "");
  if (typeof value === "number") return String(value);
  const text = jsonText(value);
  return text.startsWith('"') ? (JSON.parse(text) as string) : text;
}

export function cut(text: string, truncate: number): string {
  const characters = Array.from(text);
  return truncate === 0 || characters.length <= truncate
    ? text
    : `${characters.slice(0, Math.max(1, truncate - 1)).join("")}…`;
}

/** Columns on a terminal: characters of East Asia and pictures take two, marks that combine none. */
function widthOf(text: string): number {
  let width = 0;
  for (const character of text) {
    if (/\p{Mark}|\u200d|\ufe0f/u.test(character)) continue;
    width +=
      /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe4f\uff00-\uff60\uffe0-\uffe6]|\p{Emoji_Presentation}/u.test(
        character,
      )
        ? 2
        : 1;
  }
  return width;
}
