// Replaces the input of a query for top rows by a cheaper one that has all rows of the result. The query itself stays.
import { isKeyType } from "../../plan/passes/rewrites/expressions.ts";
import { narrowed } from "../../plan/lower/nodes.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import {
  rowNumberColumn,
  type PlanOf,
  type ResolvedPlan,
  type ResolvedSortKey,
} from "../../plan/nodes/resolved-plan.ts";

/** The rows that a limit takes. */
export interface Page {
  /** Includes the rows that an offset skips. */
  readonly count: number;
  readonly offset: number;
}

export type Direction = Pick<ResolvedSortKey, "direction" | "nulls">;

interface ColumnKey extends Direction {
  readonly column: number;
}

/** A query needs only the first rows of each partition. Columns are positions in its input. */
export interface TopRows extends Page {
  /** The first sort key. */
  readonly key: ColumnKey;
  /** The next sort keys, as far as they are columns. */
  readonly laterKeys: readonly ColumnKey[];
  /** True if no other key follows the first one, so that any of its ties will do. */
  readonly isOnlyKey: boolean;
  readonly partitionBy: readonly number[];
}

/** `column` is undefined for a computed key. undefined: the first key is computed. */
export function topRowsBy(
  keys: readonly (Direction & { readonly column: number | undefined })[],
  { count, offset }: Page,
): TopRows | undefined {
  const end = keys.findIndex(({ column }) => column === undefined);
  const [key, ...laterKeys] = (end === -1 ? keys : keys.slice(0, end)) as readonly ColumnKey[];
  return key && { key, laterKeys, isOnlyKey: keys.length === 1, partitionBy: [], count, offset };
}

/** True if the engine compares the first key and the partitions as it sorts and groups them. */
export function hasPlainKeys({ key, partitionBy }: TopRows, schema: Schema): boolean {
  return [key.column, ...partitionBy].every((column) => isPlainKey(column, schema));
}

function isPlainKey(column: number, schema: Schema): boolean {
  const type = schema[column]?.type;
  return type !== undefined && (isKeyType(type) || type.kind === "double" || type.kind === "float");
}

interface Inputs {
  readonly rows: ResolvedPlan;
  /** The rows among which the query chooses: all, or those that pass its condition. */
  readonly ranked: ResolvedPlan;
}

/** More keys rarely exclude more rows, and the first scan must decode each. */
const keyCountMax = 3;
/** A join with the keys of more rows takes longer than a comparison with the last one. */
const joinedRowsMax = 10_000;

/**
 * Finds the first keys in a scan of their columns alone, and returns the rows up to the last of them. The engine passes
 * that bound to the second scan, which then decodes few values of the other columns. It passes no bound that admits
 * NULL, so the rows with NULL have a scan of their own, which it skips unless they are needed.
 */
export function rowsUpToLastKey(top: TopRows, inputs: Inputs): ResolvedPlan {
  if (top.isOnlyKey) return rowsWithFewTies(top, inputs);
  const { rows, ranked } = inputs;
  const keys = [top.key];
  for (const key of top.count <= joinedRowsMax ? top.laterKeys : []) {
    const mayGain = keys.length < Math.min(keyCountMax, rows.schema.length - 1);
    if (!mayGain || !isPlainKey(key.column, rows.schema)) break;
    keys.push(key);
  }
  const columns = [...new Set(keys.map(({ column }) => `c${column}`))];
  // A condition on the position would keep the engine from skipping the scan for NULL by its statistics.
  const nullable = [
    ...new Set(
      keys.filter(({ column }) => rows.schema[column]?.name !== rowNumberColumn).map(({ column }) => `c${column}`),
    ),
  ];
  const hasNull = (table: string): string => nullable.map((column) => `${table}.${column} IS NULL`).join(" OR ");
  const within =
    keys.length > 1
      ? `SEMI JOIN tutti_keys USING (${columns.join(", ")})`
      : `WHERE ${columns[0]} ${isBefore(top.key)}= (SELECT ${lastOf(top.key)} FROM tutti_keys)`;
  const parts = [
    `WITH tutti_keys AS MATERIALIZED (SELECT ${columns.join(", ")} FROM `,
    ` ORDER BY ${keys.map(orderBy).join(", ")} LIMIT ${top.count})\nSELECT r.* FROM `,
    ` r ${within}\nUNION ALL SELECT r.* FROM `,
    ` r, (FROM tutti_keys k WHERE ${hasNull("k")} LIMIT 1) WHERE ${hasNull("r")}`,
  ];
  return textOf(parts, [ranked, rows, rows], rows.schema);
}

/**
 * The ties of the last key may be spread over all pages of a file, so their scan ends once it has enough. One key more
 * than the query needs shows whether it needs any of them. If not, their range is reversed, which skips all row groups.
 */
function rowsWithFewTies({ key, count }: TopRows, { rows, ranked }: Inputs): ResolvedPlan {
  const column = `c${key.column}`;
  const isBeforeLast = `${column} ${isBefore(key)} (SELECT ${lastOf(key)} FROM tutti_keys)`;
  const hasEnough = `count(*) FILTER (${isBeforeLast}) = ${count}`;
  const end = (other: string): string => `CASE WHEN ${hasEnough} THEN ${other}(${column}) ELSE ${lastOf(key)} END`;
  const parts = [
    `WITH tutti_keys AS MATERIALIZED (SELECT ${column} FROM `,
    ` ORDER BY ${orderBy(key)} LIMIT ${count + 1})\nSELECT * FROM `,
    ` WHERE ${isBeforeLast}\nUNION ALL (SELECT r.* FROM `,
    ` r, (SELECT ${end("max")} AS low, ${end("min")} AS high FROM tutti_keys) k
WHERE r.${column} >= k.low AND r.${column} <= k.high LIMIT ${count})\nUNION ALL SELECT r.* FROM `,
    ` r, (FROM tutti_keys WHERE ${column} IS NULL LIMIT 1) WHERE r.${column} IS NULL`,
  ];
  return textOf(parts, [ranked, rows, ranked, rows], rows.schema);
}

/**
 * Sorts the columns of the keys alone, and returns the rows that have the position in a file of one of the first.
 * `column`: that position.
 */
export function rowsAtTopPositions(
  sort: PlanOf<"sort">,
  { column, count }: { readonly column: number; readonly count: number },
): ResolvedPlan {
  const { schema } = sort.input;
  const first: ResolvedPlan = { kind: "limit", input: { ...sort, schema }, count, offset: 0, schema };
  const parts = [
    `WITH tutti_keys AS MATERIALIZED (SELECT c${column} FROM `,
    ")\nSELECT r.* FROM ",
    ` r SEMI JOIN tutti_keys USING (c${column})`,
  ];
  return textOf(parts, [first, sort.input], schema);
}

function orderBy({ column, direction, nulls }: ColumnKey): string {
  return `c${column} ${direction} NULLS ${nulls}`;
}

function isBefore({ direction }: ColumnKey): string {
  return direction === "asc" ? "<" : ">";
}

function lastOf({ column, direction }: ColumnKey): string {
  return `${direction === "asc" ? "max" : "min"}(c${column})`;
}

/** The rows in one chunk of the engine. */
export const lastRowCount = 2048;

/**
 * Returns all rows of a table, but its last ones first. A sort with a limit skips the row groups that are worse than
 * the rows that it has, and the last rows of a table are often its newest ones.
 */
export function lastRowsFirst(table: string, rowCount: number, schema: Schema): ResolvedPlan {
  const start = rowCount - lastRowCount;
  return textOf([`FROM ${table} WHERE rowid >= ${start} UNION ALL FROM ${table} WHERE rowid < ${start}`], [], schema);
}

/** Returns a query of the engine, in which the columns of each frame are `c0`, `c1`, …. */
function textOf(parts: readonly string[], frames: readonly ResolvedPlan[], schema: Schema): ResolvedPlan {
  const numbered = schema.map((field, index) => ({ ...field, name: `c${index}` }));
  const holes = frames.map((frame) => ({ kind: "frame" as const, plan: narrowed(frame, numbered) }));
  return { kind: "sql", parts, holes, views: [], schema, isTyped: true };
}
