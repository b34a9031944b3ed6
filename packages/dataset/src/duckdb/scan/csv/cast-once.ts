// The engine shares nothing below a CASE, and copies the values of each branch. So large files cast their numbers in a column of their own.
import type { DataType } from "../../../plan/data-type.ts";
import { sqlType } from "../../../plan/functions/sql-type.ts";
import type { FoundColumn } from "../scan-format.ts";

/** For smaller files, planning the longer SQL takes more than it saves. */
export const castOnceBytesMin: number = 1024 * 1024;

export interface EarlyCast {
  /** The column of its own, for a select list. */
  readonly item: string;
  /** Returns the value, which is `exact` for all but the usual spellings. */
  readonly valueOr: (exact: string) => string;
}

/** undefined: the column has no numbers in the engine's spelling. */
export function castOnce({ sql, format }: FoundColumn, type: DataType): EarlyCast | undefined {
  const isPlain = format?.decimal === "." && format.thousands === "" && (format.symbols ?? []).length === 0;
  if (!isPlain || !/^v\d+$/.test(sql) || (type.kind !== "long" && type.kind !== "double")) return undefined;
  const name = `tutti_${type.kind}_${sql}`;
  // These are among the usual spellings of `text-codec.ts`.
  const isUsual =
    type.kind === "long"
      ? `${name}::VARCHAR = ${sql}`
      : `${name} IS NOT NULL AND (${sql} BETWEEN '1' AND ':' OR ${sql} BETWEEN '-1' AND '0/' OR ${sql} BETWEEN '-0.' AND '-0/') AND strlen(${sql}) <= 16 AND NOT contains(${sql}, '_')`;
  return {
    item: `TRY_CAST(${sql} AS ${sqlType(type)}) AS ${name}`,
    valueOr: (exact) => `CASE WHEN ${isUsual} THEN ${name} ELSE ${exact} END`,
  };
}
