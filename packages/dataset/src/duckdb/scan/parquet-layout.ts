import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { plainName } from "../../files/location.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fileList, type ScanFile } from "./scan-format.ts";
import { warnOfUnread } from "./unread-columns.ts";

/** A column or a nested field of Parquet files that has no fields itself. */
export interface ParquetLeaf {
  readonly name: string;
  /** The engine's types for it. */
  readonly types: readonly string[];
  /** The first file with each of the types. */
  readonly files: readonly string[];
  /** True if the first file of the scan has it. */
  readonly isInFirst: boolean;
  /** The maximum precision if it is a decimal, else 0. */
  readonly digits: number;
}

/** Reads the leaves from the footers of all files. Empty: a file is damaged. */
export async function leavesOf(found: readonly ScanFile[], engine: EngineConnection): Promise<readonly ParquetLeaf[]> {
  const sources = found.map(({ source }) => plainName(source));
  // Nested fields may have the name of a column, so that a file has a list of types for a name.
  const ofFiles = `SELECT file_name, name, string_agg(duckdb_type, ', ' ORDER BY column_id) AS type, max(precision) AS digits FROM parquet_schema(${fileList(sources)}) WHERE num_children IS NULL GROUP BY ALL`;
  const first = `SELECT lower(name) FROM parquet_schema(${fileList(sources.slice(0, 1))})`;
  const types = `SELECT name, type, min(file_name) AS file, max(digits) AS digits FROM (${ofFiles}) GROUP BY ALL`;
  const query = `SELECT name, list(type ORDER BY file), list(file ORDER BY file), lower(name) IN (${first}), coalesce(max(digits), 0)::INTEGER FROM (${types}) GROUP BY name ORDER BY name`;
  // A damaged file is reported when its rows are read, because a filter may exclude it.
  const rows = (await engine.rows(query).catch(() => [])) as [string, string[], string[], boolean, number][];
  const paths = new Map(found.map(({ source, path }) => [plainName(source), plainName(path)]));
  return rows.map(([name, all, files, isInFirst, digits]) => ({
    name,
    types: all,
    files: files.map((file) => paths.get(file) ?? file),
    isInFirst,
    digits,
  }));
}

/** Types that hold all values of the types before them. */
const widenings: readonly (readonly string[])[] = [
  ["TINYINT", "SMALLINT", "INTEGER", "BIGINT"],
  ["TINYINT", "SMALLINT", "INTEGER", "DOUBLE"],
  ["TINYINT", "SMALLINT", "FLOAT", "DOUBLE"],
  ["TIMESTAMP WITH TIME ZONE", "TIMESTAMPTZ_NS"],
  ["TIME", "TIME_NS"],
];

/** The type that Arrow gives to a column that has only NULL. It fits every other type. */
const nullType = '"NULL"';

/**
 * True if a column has different types in different files. The engine would read all files in the types of the first one, and round
 * what does not fit. Throws if no type holds all values, unless a schema declares one.
 */
export function hasSeveralTypes({ schema, paths }: ScanNode, leaves: readonly ParquetLeaf[]): boolean {
  const declared = new Set(schema?.map(({ name }) => name.toLowerCase()));
  for (const { name, types, files } of leaves) {
    const typed = types.filter((type) => type !== nullType);
    const fits = typed.length < 2 || widenings.some((wide) => typed.every((type) => wide.includes(type)));
    if (fits || declared.has(name.toLowerCase())) continue;
    const [one, other] = typed.map((type) => `${type} in ${files[types.indexOf(type)]}`);
    throw new DatasetError(
      "schema-mismatch",
      `${paths.join(", ")}, column ${JSON.stringify(name)}\nthe type is ${one}, and ${other}\ndeclare a type that fits both with read.schema`,
    );
  }
  return leaves.some(({ types }) => types.length > 1);
}

const decimalDigitsMax = 38;
/** Writers use different names for the element of a list. */
const elementNames: ReadonlySet<string> = new Set(["element", "item", "array", "array_element"]);

/** Warns of columns that the frame lacks, and of digits that its types cut. */
export function warnOfLosses({ schema, options }: ScanNode, leaves: readonly ParquetLeaf[]): void {
  const warn = ({ name, files }: ParquetLeaf, what: string): void =>
    warnOnce(hideSecrets(`${files[0]}, column ${JSON.stringify(name)}: ${what}`));
  for (const leaf of leaves) {
    const declared = schema?.find(({ name }) => name.toLowerCase() === leaf.name.toLowerCase());
    const isRead = schema === undefined || (declared !== undefined && declared.type.kind !== "double");
    if (leaf.digits > decimalDigitsMax && isRead) {
      warn(
        leaf,
        `decimals of ${leaf.digits} digits are read as doubles, which keep 15; to accept that, declare a double with read.schema`,
      );
    }
    if (schema === undefined && leaf.types.some((type) => type.includes("_NS"))) {
      warn(leaf, "nanoseconds are truncated to microseconds; to accept that, declare the column with read.schema");
    }
  }
  if (schema !== undefined || options["mergeSchema"] === true) return;
  const added = leaves.filter(({ name, isInFirst }) => !isInFirst && !elementNames.has(name));
  for (const [file = "", own] of Map.groupBy(added, ({ files }) => files[0])) {
    warnOfUnread(
      file,
      own.map(({ name }) => name),
      "because the first file decides the columns; pass mergeSchema: true",
    );
  }
}
