import type { SaveTarget } from "../../frame/frame-engine.ts";
import type { DataType, Field, Schema } from "../../plan/data-type.ts";
import type { FileFormat } from "../../plan/plan-node.ts";
import { encodingOf } from "../../formats/text/text-encoding.ts";
import { formatDate } from "../../plan/functions/format-date.ts";
import { jsonColumn } from "../sql/json-column.ts";
import { sqlName, sqlText, sqlType } from "../../plan/functions/sql-type.ts";

/** How rows are written to files, in SQL. */
export interface FileForm {
  /** Gives the columns `c0`, `c1` … their names and types. */
  readonly columns: string;
  /** Options of COPY. */
  readonly clauses: readonly string[];
  /** File name extension, without the dot. */
  readonly ending: string;
  /** True if the engine writes folders that are named by values. */
  readonly isPartitioned: boolean;
  /** undefined: the files stay as the engine wrote them. */
  readonly recoding: Recoding | undefined;
}

/** The final form of text files that the engine writes in UTF-8 and without compression. */
export interface Recoding {
  readonly encoding: string;
  readonly hasMark: boolean;
  readonly compression: SaveTarget["options"]["compression"];
}

export function fileFormOf(schema: Schema, target: SaveTarget): FileForm {
  const { format, partitionBy } = target;
  const compression = compressionOf(target);
  const options = compression === undefined ? target.options : { ...target.options, compression };
  const ending = endingOf(format, options);
  const { encoding = "utf-8", byteOrderMark: hasMark = false } = options;
  const recoding = hasMark || encodingOf(encoding) !== "utf-8" ? { encoding, hasMark, compression } : undefined;
  const columns = schema.map((field, index) => {
    const sql = `CAST(c${index} AS ${sqlType(field.type)})`;
    if (partitionBy.includes(field.name)) {
      // Spark reads an empty value in the name of a directory as NULL.
      return `${field.type.kind === "string" ? `nullif(${sql}, '')` : sql} AS ${sqlName(field.name)}`;
    }
    if (format === "parquet") return `${optional(sql)} AS ${sqlName(field.name)}`;
    if (format === "json") return `${jsonColumn(sql, field.type)} AS ${sqlName(field.name)}`;
    if (format === "text") return `${sql} AS ${sqlName(field.name)}`;
    const cell = spelled(sql, field.type, options);
    return options.formulas === "text" ? cellSql(cell, field) : `${cell} AS ${sqlName(field.name)}`;
  });
  return {
    columns: columns.join(", "),
    clauses: [
      ...formatClauses(format, recoding === undefined ? options : { ...options, compression: "none" }),
      ...partitionClauses(partitionBy, ending),
    ],
    ending,
    isPartitioned: partitionBy.length > 0,
    recoding,
  };
}

/**
 * Hides from the engine that a column has no NULL. It would declare the column as required, so that the files of one output
 * could differ in their schema.
 */
function optional(sql: string): string {
  return `CASE WHEN ${sql} IS NOT NULL THEN ${sql} END`;
}

/** Readers go by the name of a file, so that of a single file decides if no option does. */
function compressionOf({ directory, format, options }: SaveTarget): SaveTarget["options"]["compression"] {
  if (options.compression !== undefined || options.singleFile !== true || format === "parquet")
    return options.compression;
  return directory.endsWith(".gz") ? "gzip" : directory.endsWith(".zst") ? "zstd" : undefined;
}

/** Returns a CSV value in the spelling that the options ask for. */
function spelled(sql: string, type: DataType, { decimal, dateFormat, timestampFormat }: SaveTarget["options"]): string {
  if (decimal === "," && ["float", "double", "decimal"].includes(type.kind))
    return `replace(${sql}::VARCHAR, '.', ',')`;
  const isTimestamp = type.kind === "timestamp" || type.kind === "timestampNtz";
  const pattern = type.kind === "date" ? dateFormat : isTimestamp ? timestampFormat : undefined;
  if (pattern === undefined) return sql;
  return pattern.includes("%") ? `strftime(${sql}, ${sqlText(pattern)})` : formatDate({ sql, type }, pattern);
}

/** Spreadsheets run cells that begin so as formulas. An apostrophe makes them texts. */
const formulaStart = "^([\\t\\r\\n]|[\\s\u00a0\u3000]*[=+@＝＋＠－-])";

function cellSql(sql: string, { name, type }: Field): string {
  const shown = new RegExp(formulaStart).test(name) ? `'${name}` : name;
  if (type.kind !== "string") return `${sql} AS ${sqlName(shown)}`;
  const prefix = `CASE WHEN regexp_matches(${sql}, ${sqlText(formulaStart)}) THEN '''' ELSE '' END`;
  return `${prefix} || ${sql} AS ${sqlName(shown)}`;
}

const endings: Readonly<Record<FileFormat, string>> = { parquet: "parquet", csv: "csv", json: "json", text: "txt" };

/** Readers recognise the compression by the extension, except for Parquet, which records it in the file. */
function endingOf(format: FileFormat, { compression }: SaveTarget["options"]): string {
  const packed = compression === "gzip" ? ".gz" : compression === "zstd" ? ".zst" : "";
  return `${endings[format]}${format === "parquet" ? "" : packed}`;
}

function partitionClauses(names: readonly string[], ending: string): readonly string[] {
  if (names.length === 0) return [];
  return [
    `PARTITION_BY (${names.map(sqlName).join(", ")})`,
    "FILENAME_PATTERN 'part-{i}'",
    `FILE_EXTENSION '${ending}'`,
    "OVERWRITE_OR_IGNORE true",
  ];
}

function formatClauses(
  format: FileFormat,
  { compression, header = true, separator = ",", escape = '"', nullValue, lineEnding }: SaveTarget["options"],
): readonly string[] {
  const packed = compression === undefined ? [] : [`COMPRESSION '${compression}'`];
  switch (format) {
    case "parquet":
      return ["FORMAT parquet", `COMPRESSION ${compression === "none" ? "uncompressed" : (compression ?? "snappy")}`];
    case "csv":
      return [
        "FORMAT csv",
        `HEADER ${header}`,
        `DELIMITER ${sqlText(separator)}`,
        `ESCAPE ${sqlText(escape)}`,
        ...(nullValue === undefined ? [] : [`NULLSTR ${sqlText(nullValue)}`]),
        ...(lineEnding === undefined ? [] : [`NEW_LINE ${sqlText(lineEnding)}`]),
        ...packed,
      ];
    case "json":
      return ["FORMAT json", ...packed];
    case "text":
      return ["FORMAT csv", "HEADER false", "QUOTE ''", "ESCAPE ''", "DELIMITER '\x01'", ...packed];
  }
}
