// The engine plans the checked conversion of a column in more than a millisecond, and that of many columns in quadratic
// time.
import { decodeText, doublePattern, isFilled } from "../../plan/functions/codecs/text-codec.ts";
import { typeText, type DataType } from "../../plan/types/data-type.ts";
import { sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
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
  readonly keepsNan: boolean;
  /**
   * True if inference has seen that all values fit. Unless the file changes meanwhile, it does not matter when they are
   * checked.
   */
  readonly isProven: boolean;
}

/**
 * Converts all columns of a type as one list, or checks them as one string if they are proven. Returns the relation
 * with those lists, and the SQL of each column in it. An unproven value that does not fit fails only a query that uses
 * it.
 */
export function convertAsLists(
  scan: ScanNode,
  relation: string,
  columns: readonly SpelledColumn[],
): { readonly rows: string; readonly values: ReadonlyMap<string, string> } {
  const { file, fail } = readingOf(scan, { name: "", keepsNan: columns.some(({ keepsNan }) => keepsNan) });
  const guess = file.isGuessed ? "column" : undefined;
  const lists: string[] = [];
  const items: string[] = [];
  const guards: string[] = [];
  const values = new Map<string, string>();
  for (const same of Map.groupBy(columns, ({ type, isProven }) => `${typeText(type)} ${isProven}`).values()) {
    const { type, isProven } = same[0] as SpelledColumn;
    if (isProven && fail !== undefined && file.format.decimal === "." && file.format.thousands === "") {
      guards.push(guardOf(same, scan));
      for (const { name, sql } of same) values.set(name, `TRY_CAST(${sql} AS ${sqlType(type)})`);
      continue;
    }
    const list = `tutti_list${lists.length}`;
    const each = (body: string): string => `list_transform(${list}, lambda tutti_w, tutti_i: ${body})`;
    const value = decodeText("tutti_w", type, file);
    const starts = same.map(({ name }) =>
      badValueStart({ column: name, type: typeText(type), guess, paths: scan.paths }),
    );
    // `error` returns NULL if its message is NULL.
    const message = `CASE WHEN ${isFilled("tutti_w")} THEN string_split(${sqlText(starts.join("\n"))}, chr(10))[tutti_i] || tutti_w END`;
    const failsInList = fail !== undefined && isProven;
    const failsInColumn = fail !== undefined && !isProven;
    lists.push(`[${same.map(({ sql }) => sql).join(", ")}] AS ${list}`);
    items.push(`${each(failsInList ? `coalesce(${value}, error(${message}))` : value)} AS ${list}v`);
    // With the same index in both lists, all columns would have one hash in the engine's binder.
    if (failsInColumn) items.push(`[NULL] || ${each(`CASE WHEN ${value} IS NULL THEN ${message} END`)} AS ${list}e`);
    for (const [index, { name }] of same.entries()) {
      const element = `${list}v[${index + 1}]`;
      values.set(name, failsInColumn ? `coalesce(${element}, error(${list}e[${index + 2}]))` : element);
    }
  }
  const checked = guards.length === 0 ? relation : `(FROM ${relation} WHERE ${guards.join(" AND ")})`;
  const rows = `(SELECT *, ${items.join(", ")} FROM (SELECT *, ${lists.join(", ")} FROM ${checked}))`;
  return { rows: lists.length === 0 ? checked : rows, values };
}

/**
 * Returns a condition that fails unless proven numbers of one type still have a spelling for which the engine's cast is
 * exact.
 */
function guardOf(columns: readonly SpelledColumn[], { paths }: ScanNode): string {
  const number = columns[0]?.type.kind === "long" ? "0|-?[1-9][0-9]{0,18}" : doublePattern;
  const row = `concat_ws(chr(1), ${columns.map(({ sql }) => sql).join(", ")})`;
  const message = `tutti:unreadable:${paths.join(", ")}\nthe file has changed while it was read\nread it again`;
  return `CASE WHEN regexp_full_match(${row}, '(${number})?(\\x01(${number})?)*') THEN true ELSE error(${sqlText(message)}) END`;
}
