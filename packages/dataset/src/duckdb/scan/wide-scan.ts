// The engine plans the checked conversion of a column in more than a millisecond, and that of many columns in quadratic time.
import { decodeText, isFilled } from "../../plan/codecs/text-codec.ts";
import { typeText, type DataType } from "../../plan/data-type.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import { badValueStart } from "./read-error.ts";
import { readingOf } from "./text-reading.ts";

/** A scan that converts this many columns is wide. */
export const wideColumnsMin = 32;

/** With fewer bytes for each column, planning its conversion takes longer than running it twice. */
export const shortColumnBytesMax: number = 16 * 1024;

/** A column of strings in the spelling of CSV. */
export interface SpelledColumn {
  readonly name: string;
  readonly sql: string;
  readonly type: DataType;
}

/**
 * Converts all columns of a type as one list. Returns items for a subquery, and the SQL of each column on top of that. A value that does not
 * fit still fails only a query that uses it.
 */
export function convertAsLists(
  scan: ScanNode,
  columns: readonly SpelledColumn[],
): { readonly items: readonly string[]; readonly values: ReadonlyMap<string, string> } {
  const { file, fail } = readingOf(scan, "");
  const items: string[] = [];
  const values = new Map<string, string>();
  for (const [typeName, same] of Map.groupBy(columns, ({ type }) => typeText(type))) {
    const list = `tutti_list${items.length}`;
    const value = decodeText("tutti_w", (same[0] as SpelledColumn).type, file);
    items.push(
      `[${same.map(({ sql }) => sql).join(", ")}] AS ${list}`,
      `list_transform(${list}, lambda tutti_w: ${value}) AS ${list}v`,
    );
    for (const [index, { name }] of same.entries()) {
      const element = `${list}v[${index + 1}]`;
      // Without a message, `error` returns NULL.
      values.set(name, fail === undefined ? element : `coalesce(${element}, error(${list}e[${index + 1}]))`);
    }
    if (fail === undefined) continue;
    const starts = same.map(({ name }) =>
      badValueStart({ column: name, type: typeName, isGuessed: file.isGuessed, paths: scan.paths }),
    );
    const message = `string_split(${sqlText(starts.join("\n"))}, chr(10))[tutti_i] || tutti_w`;
    const isBad = `CASE WHEN ${value} IS NULL THEN ${isFilled("tutti_w")} END`;
    items.push(`list_transform(${list}, lambda tutti_w, tutti_i: CASE WHEN ${isBad} THEN ${message} END) AS ${list}e`);
  }
  return { items, values };
}
