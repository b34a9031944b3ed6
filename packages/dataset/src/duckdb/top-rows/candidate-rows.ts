// Replaces the input of a query for top rows by a cheaper one that has all rows of the result. The query itself stays.
import { callWith } from "../../plan/analyze/resolve-call.ts";
import { lastColumnOf, withColumn } from "../../plan/order/row-orderer.ts";
import { isKeyType } from "../../plan/rewrites/expressions.ts";
import { filtered, narrowed } from "../../plan/rewrites/nodes.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { ResolvedPlan, ResolvedSortKey } from "../../plan/resolved-plan.ts";

/** The rows that a limit takes. */
export interface Page {
  /** Includes the rows that an offset skips. */
  readonly count: number;
  readonly offset: number;
}

/** A query needs only the first rows of each partition. Columns are positions in its input. */
export interface TopRows extends Page, Pick<ResolvedSortKey, "direction" | "nulls"> {
  /** The first sort key. */
  readonly key: number;
  readonly partitionBy: readonly number[];
}

/** True if the engine compares the keys as it sorts and groups them. */
export function hasPlainKeys({ key, partitionBy }: TopRows, schema: Schema): boolean {
  const types = [key, ...partitionBy].flatMap((index) => schema[index]?.type ?? []);
  return types.every((type) => isKeyType(type) || type.kind === "double" || type.kind === "float");
}

interface Inputs {
  readonly rows: ResolvedPlan;
  /** The rows among which the query chooses: all, or those that pass its condition. */
  readonly ranked: ResolvedPlan;
}

/**
 * Finds the first keys in a scan of their column alone, and returns the rows up to the last of them. The engine passes
 * that bound to the second scan, which then decodes few values of the other columns. It passes no bound that admits
 * NULL, so the rows with NULL have a scan of their own, which it skips unless they are needed.
 */
export function rowsUpToLastKey({ key, direction, nulls, count }: TopRows, { rows, ranked }: Inputs): ResolvedPlan {
  const column = `c${key}`;
  const isWithin = direction === "asc" ? "<= (SELECT max" : ">= (SELECT min";
  const parts = [
    `WITH tutti_keys AS MATERIALIZED (SELECT ${column} FROM `,
    ` ORDER BY 1 ${direction} NULLS ${nulls} LIMIT ${count})\nSELECT * FROM `,
    ` WHERE ${column} ${isWithin}(${column}) FROM tutti_keys)\nUNION ALL SELECT r.* FROM `,
    ` r, (FROM tutti_keys WHERE ${column} IS NULL LIMIT 1) WHERE r.${column} IS NULL`,
  ];
  return textOf(parts, [ranked, rows, rows], rows.schema);
}

/** Finds the last key that each partition needs, so that a window sorts few rows. NULL must sort last. */
export function rowsUpToLastKeys(
  { key, direction, partitionBy, count }: TopRows,
  { rows, ranked }: Inputs,
): ResolvedPlan {
  const best = direction === "asc" ? "min" : "max";
  const last = count === 1 ? `${best}(c${key})` : `${best}(c${key}, ${count})[${count}]`;
  const isWithin =
    count === 1
      ? `r.c${key} IS NOT DISTINCT FROM b.last`
      : `coalesce(r.c${key} ${direction === "asc" ? "<=" : ">="} b.last, true)`;
  const groups = partitionBy.map((index, position) => `c${index} AS p${position}`);
  const isSameGroup = partitionBy.map((index, position) => `r.c${index} IS NOT DISTINCT FROM b.p${position}`);
  const parts = [
    "SELECT r.* FROM ",
    ` r SEMI JOIN (SELECT ${groups.join(", ")}, ${last} AS last FROM `,
    ` GROUP BY ALL) b ON ${[...isSameGroup, isWithin].join(" AND ")}`,
  ];
  return textOf(parts, [rows, ranked], rows.schema);
}

/** Returns the first rows by all keys, with their ties. That sorts all rows. */
export function rowsUpToRank(rows: ResolvedPlan, keys: readonly ResolvedSortKey[], count: number): ResolvedPlan {
  const rank = callWith("rank", []);
  const window = {
    kind: "window",
    input: rank,
    partitionBy: [],
    orderBy: keys,
    type: rank.type,
    nullable: false,
  } as const;
  const ranked = withColumn(rows, window);
  return narrowed(filtered(ranked, [callWith("le", [lastColumnOf(ranked), count])]), rows.schema);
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
