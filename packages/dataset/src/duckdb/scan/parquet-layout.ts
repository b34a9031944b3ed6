import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { hideSecrets } from "../../base/hide-secrets.ts";
import { plainName } from "../../files/location.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import type { EngineColumn } from "../connection/engine-result.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { leavesOfSchema, schemaNodeColumns, type SchemaLeaf, type SchemaNode } from "./parquet-schema.ts";
import { fileList, type ScanFile } from "./scan-format.ts";
import { warnOfUnread } from "./unread-columns.ts";

/** A column or a nested field of Parquet files that has no fields itself. */
export interface ParquetLeaf {
  /** The column's name, followed by the names of the fields: `address.city`. */
  readonly name: string;
  readonly column: string;
  /** True if it is inside a struct, a list or a map. */
  readonly isNested: boolean;
  /** The engine's types for it. */
  readonly types: readonly string[];
  /** The first file with each of the types. */
  readonly files: readonly string[];
  /** True if the first file of the scan has it. */
  readonly isInFirst: boolean;
  /** True if all files have it, and spell a nested name in the same case. */
  readonly isInAll: boolean;
  /** The maximum precision if it is a decimal, else 0. */
  readonly digits: number;
}

/** Reads the leaves from the footers of all files. Empty: a file is damaged. */
export async function leavesOf(found: readonly ScanFile[], engine: EngineConnection): Promise<readonly ParquetLeaf[]> {
  const paths = new Map(found.map(({ source, path }) => [plainName(source), plainName(path)]));
  const sources = [...paths.keys()];
  // A damaged file is reported when its rows are read, because a filter may exclude it.
  const fields = await fieldsOf(sources, engine).catch(() => []);
  const fileCount = new Set(fields.map(({ file }) => file)).size;
  // The engine matches the columns of different files without regard to case.
  const byName = [...Map.groupBy(fields, ({ name }) => name.toLowerCase())];
  return byName
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([, named]) => {
      const filesByType = new Map<string, string>();
      const byFile = Map.groupBy(named, (field) => field.file);
      // A file has several types for a name if the names of its columns differ only in case.
      for (const [file, own] of byFile) {
        const type = own.map((field) => field.type).join(", ");
        if (!filesByType.has(type)) filesByType.set(type, paths.get(file) ?? file);
      }
      const { name, column, isNested } = named[0] as StoredField;
      return {
        name,
        column,
        isNested,
        types: [...filesByType.keys()],
        files: [...filesByType.values()],
        isInFirst: named.some(({ file }) => file === sources[0]),
        isInAll: byFile.size === fileCount && (!isNested || named.every((field) => field.name === name)),
        digits: named.reduce((most, { digits }) => Math.max(most, digits), 0),
      };
    });
}

/** A leaf of one file. */
interface StoredField extends SchemaLeaf {
  readonly file: string;
}

/** Up to this many files, reading all their leaves takes less than a query that finds the files with other schemas. */
const fewFilesMax = 16;

/** Returns the leaves of the first file, and at least of the first file with each schema, ordered by the names of the files. */
async function fieldsOf(sources: readonly string[], engine: EngineConnection): Promise<readonly StoredField[]> {
  let files = sources;
  if (sources.length > fewFilesMax) {
    const firsts = await engine.rows(`SELECT min(file_name) FROM (${schemasSql(sources)}) GROUP BY nodes`);
    files = [...new Set([...sources.slice(0, 1), ...firsts.map(([file]) => file as string)])];
  }
  const query = `SELECT file_name, column_id, ${schemaNodeColumns} FROM parquet_schema(${fileList(files)})`;
  const rows = (await engine.rows(query)) as readonly (readonly [string, bigint, ...SchemaNode])[];
  return [...Map.groupBy(rows, ([file]) => file)]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([file, own]) => {
      const nodes = own.sort((left, right) => Number(left[1] - right[1])).map(([, , ...node]) => node);
      return leavesOfSchema(nodes).map((leaf) => ({ ...leaf, file }));
    });
}

/** Groups the files that have the same schema. */
export async function filesBySchema(
  sources: readonly string[],
  engine: EngineConnection,
): Promise<readonly (readonly string[])[]> {
  const rows = await engine.rows(
    `SELECT list(file_name ORDER BY file_name) FROM (${schemasSql(sources)}) GROUP BY nodes ORDER BY 1`,
  );
  return rows.map(([files]) => files as readonly string[]);
}

function schemasSql(sources: readonly string[]): string {
  const nodes = `list((${schemaNodeColumns}) ORDER BY column_id)`;
  return `SELECT file_name, ${nodes} AS nodes FROM parquet_schema(${fileList(sources)}) GROUP BY 1`;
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
 * what does not fit. Without a declared schema, throws if no type holds all values.
 */
export function hasSeveralTypes({ schema, paths }: ScanNode, leaves: readonly ParquetLeaf[]): boolean {
  for (const leaf of schema === undefined ? leaves : []) {
    const { name, types, files } = leaf;
    const typed = typesOfValues(leaf);
    if (typed.length < 2 || widenings.some((wide) => typed.every((type) => wide.includes(type)))) continue;
    const [one, other] = typed.map((type) => `${type} in ${files[types.indexOf(type)]}`);
    throw new DatasetError(
      "schema-mismatch",
      `${paths.join(", ")}, column ${JSON.stringify(name)}\nthe type is ${one}, and ${other}\ndeclare a type that fits both with read.schema`,
    );
  }
  return leaves.some(({ types }) => types.length > 1);
}

function typesOfValues({ types }: ParquetLeaf): readonly string[] {
  return types.filter((type) => type !== nullType);
}

/** Returns the declared columns whose values have different types in different files. */
export function driftingFields({ schema = [] }: ScanNode, leaves: readonly ParquetLeaf[]): Schema {
  const drifting = columnNames(leaves.filter((leaf) => typesOfValues(leaf).length > 1));
  return schema.filter(({ name }) => drifting.has(name.toLowerCase()));
}

/** Returns the lowercase names of the columns that have these leaves. */
export function columnNames(leaves: readonly ParquetLeaf[]): ReadonlySet<string> {
  return new Set(leaves.map(({ column }) => column.toLowerCase()));
}

/** True if a later file adds a field to a declared column. The engine would drop it, because the first file lacks it. */
export function addsDeclaredFields({ schema }: ScanNode, leaves: readonly ParquetLeaf[]): boolean {
  const declared = new Set(schema?.map(({ name }) => name.toLowerCase()));
  return leaves.some(({ column, isNested, isInFirst }) => isNested && !isInFirst && declared.has(column.toLowerCase()));
}

const decimalDigitsMax = 38;

/** False if `warnOfLosses` would find nothing in a single file with these columns. The engine reads long decimals as doubles. */
export function mayLoseDigits({ schema }: ScanNode, columns: readonly EngineColumn[]): boolean {
  return columns.some(({ name, type }) => {
    const declared = schema?.find((field) => field.name.toLowerCase() === name.toLowerCase());
    return declared?.type.kind !== "double" && /DOUBLE|_NS/.test(String(type));
  });
}

/** Warns of columns that the frame lacks, and of digits that its types cut. */
export function warnOfLosses({ schema, options }: ScanNode, leaves: readonly ParquetLeaf[], isUnion: boolean): void {
  const warn = ({ name, files }: ParquetLeaf, what: string): void =>
    warnOnce(hideSecrets(`${files[0]}, column ${JSON.stringify(name)}: ${what}`));
  for (const leaf of leaves) {
    const declared = schema?.find(({ name }) => !leaf.isNested && name.toLowerCase() === leaf.name.toLowerCase());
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
  // A union of the files' schemas has all fields of the first file's columns.
  const whole = new Set(leaves.flatMap(({ column, isInFirst }) => (isUnion && isInFirst ? column.toLowerCase() : [])));
  const added = leaves.filter(({ column, isInFirst }) => !isInFirst && !whole.has(column.toLowerCase()));
  for (const [file = "", own] of Map.groupBy(added, ({ files }) => files[0])) {
    warnOfUnread(
      file,
      own.map(({ name }) => name),
      "because the first file decides the columns; pass mergeSchema: true",
    );
  }
}
