import type { FilterValue, TableFilter } from "@tutti/dataset";
import { constantRange, mayMeet } from "@tutti/dataset/internal";
import type { ServerColumn } from "./catalog.ts";
import { dataTypeOf } from "./column-types.ts";
import { literal, quoted } from "./sql-names.ts";
import { arrayText, valueText } from "./value-text.ts";

export interface FilterScope {
  readonly columns: readonly ServerColumn[];
  /** True if the server stores strings in UTF-8, so that their bytes have the engine's order. */
  readonly isUtf8: boolean;
  /** False for a view or a query. The server moves a condition below their groups, even if it splits a group. */
  readonly isStored: boolean;
  /** True if the database has a collation in which strings with different bytes are equal. */
  readonly hasLaxCollation: boolean;
  /** True if a condition could change the plan of a grouping, and with it the spelling that a group shows. */
  readonly hasGroups: boolean;
}

/** Types that the server compares as the engine does. */
const comparable: ReadonlySet<string> = new Set(
  "bool int2 int4 int8 float4 float8 numeric bytea date timestamp timestamptz".split(" "),
);

const uuid = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** The server's dates begin in 4713 BC. */
const momentMsMin = Date.UTC(-4712, 0, 1);

/** Returns a condition that holds for all rows that meet the filter. undefined: the server may compare differently. */
export function filterSql(filter: TableFilter, scope: FilterScope): string | undefined {
  if ("filters" in filter) {
    const parts = filter.filters.map((one) => filterSql(one, scope));
    return parts.includes(undefined) ? undefined : `(${parts.join(` ${filter.kind.toUpperCase()} `)})`;
  }
  const column = scope.columns.find(({ name }) => name === filter.column);
  const type = column && dataTypeOf(column.type);
  if (column === undefined || type === undefined) return undefined;
  const sql = quoted(column.name);
  if (filter.kind !== "compare" && filter.kind !== "in")
    return `${sql} IS ${filter.kind === "isNull" ? "" : "NOT "}NULL`;
  const [operator, values] = filter.kind === "in" ? ["=", filter.values] : [filter.operator, [filter.value]];
  const compare = (operand: string, cast: string): string => {
    const texts = values.map((value) => valueText(value, type));
    if (filter.kind === "in") return `${operand} = ANY (${literal(arrayText(texts))}${cast && `${cast}[]`})`;
    return `${operand} ${operator} ${literal(texts[0] ?? "")}${cast}`;
  };
  const { name } = column.type;
  if (comparable.has(name)) return values.every(isInRange) ? compare(sql, `::${name}`) : undefined;
  if (name === "uuid") return values.every((one) => uuid.test(one as string)) ? compare(sql, "::uuid") : undefined;
  if (name === "enum") return labelsSql(column, filter);
  if (
    !["text", "varchar", "bpchar", "citext"].includes(name) ||
    values.some((one) => !isStorable(one as string, scope))
  )
    return undefined;
  if (scope.hasGroups && (scope.hasLaxCollation || name === "citext")) return undefined;
  // Strings with equal bytes are equal in every collation and type, so that `=` can use the column's index.
  if (operator === "=") return compare(sql, "");
  if (!scope.isStored && (scope.hasLaxCollation || name === "bpchar" || name === "citext")) return undefined;
  if (filter.kind === "compare" && filter.isPrefix === true)
    return `${sql} COLLATE "C" LIKE ${literal(`${(filter.value as string).replaceAll(/[%_\\]/g, "\\$&")}%`)}`;
  return scope.isUtf8 && ["text", "varchar"].includes(name) ? compare(`${sql} COLLATE "C"`, "::text") : undefined;
}

/** Lists the labels that meet a filter. The server rejects other strings, and orders labels by their positions. */
function labelsSql({ name, type }: ServerColumn, filter: TableFilter): string {
  const labels = type.labels.filter((label) => mayMeet([filter], () => constantRange(label, { kind: "string" })));
  // A domain over an enumeration has no operators.
  const sql = type.isDomain === true ? `${quoted(name)}::${type.sql}` : quoted(name);
  return labels.length === 0 ? "false" : `${sql} IN (${labels.map(literal).join(", ")})`;
}

function isStorable(text: string, { isUtf8 }: FilterScope): boolean {
  return !text.includes("\0") && (isUtf8 || Buffer.byteLength(text) === text.length);
}

function isInRange(value: FilterValue): boolean {
  if (value instanceof Date) return value.getTime() >= momentMsMin;
  return typeof value !== "object" || !("epochMicros" in value) || value.toDate().getTime() >= momentMsMin;
}
