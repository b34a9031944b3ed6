import { csvField } from "../../formats/csv/csv-records.ts";
import { encodingOf } from "../../formats/text/text-encoding.ts";
import type { RowFormat } from "../../formats/row-format.ts";
import type { SaveTarget } from "../../frame/session/frame-engine.ts";
import { encodeJsonColumn } from "../../plan/functions/codecs/json-codec.ts";
import { encodeText } from "../../plan/functions/codecs/text-codec.ts";
import { plainFormat } from "../../plan/functions/codecs/text-format.ts";
import {
  spelledNumberType,
  timestampType,
  type DataType,
  type Field,
  type Schema,
  isNested,
} from "../../plan/types/data-type.ts";
import { sqlError, sqlName, sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import { isPeerFormat, type FileFormat, type PeerFormat } from "../../plan/nodes/plan-node.ts";
import { parquetType } from "../sql/exchange-columns.ts";
import { hasOwnQuotes, quotedCell } from "./csv-quotes.ts";
import { mapParts } from "../../plan/functions/codecs/map-parts.ts";

/** How rows are written to files, in SQL. */
export interface FileForm {
  /** Gives the columns `c0`, `c1` … their names and types. */
  readonly columns: string;
  /**
   * The same, but quicker. It fails with {@link notFinite} for NaN and infinities. undefined: there is no such form.
   */
  readonly finiteColumns: string | undefined;
  /** Options of COPY. */
  readonly clauses: readonly string[];
  /** The columns that name folders, and the values of those that are partitions. */
  readonly folders: { readonly names: readonly string[]; readonly values: readonly string[] };
  /** File name extension, without the dot. */
  readonly ending: string;
  /** True if the engine writes folders that are named by values. */
  readonly isPartitioned: boolean;
  /** True if the number of files is set, so that one task must write them all. */
  readonly hasOneWriter: boolean;
  /** True if the rows must keep their order even if they are divided among files. */
  readonly isOrdered?: boolean;
  /** undefined: a task writes one file, or one for each folder. */
  readonly division: Division | undefined;
  /** undefined: the files stay as the engine wrote them. */
  readonly recoding: Recoding | undefined;
  /** Set if the engine writes Parquet, which JavaScript then encodes. */
  readonly encoding?: RowEncoding;
}

/** How a task divides its rows among several files. */
export interface Division {
  /**
   * SQL for the number of each row's part, which becomes the column {@link sliceColumn}. undefined: there is one part.
   */
  readonly slice: string | undefined;
  readonly fileBytesMax: number | undefined;
  /** Options of COPY for a single file without rows. */
  readonly emptyClauses: readonly string[];
}

export interface RowEncoding {
  readonly format: PeerFormat;
  /** The columns that the files store. */
  readonly schema: Schema;
  readonly options: Parameters<RowFormat["write"]>[1];
}

const notFinite = sqlError("invalid-value", "a double is not finite", { kind: "wrong-guess", guess: "finiteDoubles" });

export const sliceColumn = "tutti_part";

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
  const spelling = {
    ...plainFormat,
    decimal: options.decimal ?? ".",
    date: options.dateFormat,
    timestamp: options.timestampFormat,
  };
  const columns = schema.map((field, index) => {
    const sql = `CAST(c${index} AS ${sqlType(field.type)})`;
    if (partitionBy.includes(field.name)) return `${partitionValue(field, index)} AS ${sqlName(field.name)}`;
    if (format === "parquet")
      return `${optional(`c${index}`, inMilliseconds(sql, field.type, field.name))} AS ${sqlName(field.name)}`;
    if (isPeerFormat(format))
      return `${format === "excel" ? cellText(sql, field.type) : `CAST(${sql} AS ${sqlType(parquetType(field.type))})`} AS tutti_c${index}`;
    if (format === "json") return `${encodeJsonColumn(sql, field.type)} AS ${sqlName(field.name)}`;
    if (format === "text") return `${sql} AS ${sqlName(field.name)}`;
    const cell = encodeText(sql, field.type, spelling);
    const { value, name } = guarded(cell, field, formulaPattern(options));
    if (!hasOwnQuotes(options)) return `${value} AS ${sqlName(name)}`;
    return `${quotedCell(value, options)} AS ${sqlName(csvField(name, options))}`;
  });
  const clauses = formatClauses(format, recoding === undefined ? options : { ...options, compression: "none" });
  const { fileBytesMax } = options;
  // The engine counts bytes of UTF-8, and UTF-16 needs at most twice as many.
  const growth = encodingOf(encoding).startsWith("utf-16") ? 2 : 1;
  const slice = sliceOf(schema, target);
  const isDivided = slice !== undefined || fileBytesMax !== undefined;
  const folders = slice === undefined ? partitionBy : [...partitionBy, sliceColumn];
  return {
    columns: columns.join(", "),
    finiteColumns:
      format === "json" && folders.length === 0 && !isDivided ? finiteColumnsOf(schema, columns) : undefined,
    clauses: [
      ...clauses,
      ...(fileBytesMax === undefined ? [] : sizeClauses(format, fileBytesMax / growth)),
      ...(folders.length > 0 || isDivided
        ? ["FILENAME_PATTERN 'part-{i}'", `FILE_EXTENSION '${ending}'`, "OVERWRITE_OR_IGNORE true"]
        : []),
    ],
    folders: {
      names: folders.map(sqlName),
      values: schema.flatMap((field, index) =>
        partitionBy.includes(field.name) ? [partitionValue(field, index)] : [],
      ),
    },
    ending,
    isPartitioned: partitionBy.length > 0,
    hasOneWriter: target.layout !== undefined || format === "excel",
    division: isDivided ? { slice, fileBytesMax, emptyClauses: clauses } : undefined,
    recoding,
    ...(isPeerFormat(format) && { encoding: rowEncodingOf(format, schema, target) }),
  };
}

/**
 * A column that may have "NaN" in quotes has the type JSON, so the engine prints each double, parses it and prints it
 * again.
 */
function finiteColumnsOf(schema: Schema, columns: readonly string[]): string | undefined {
  if (!schema.some(({ type }) => type.kind === "double")) return undefined;
  const quick = schema.map(({ name, type }, index) => {
    const sql = `CAST(c${index} AS DOUBLE)`;
    if (type.kind !== "double") return columns[index];
    return `CASE WHEN isfinite(${sql}) THEN ${sql} WHEN ${sql} IS NOT NULL THEN ${notFinite} END AS ${sqlName(name)}`;
  });
  return quick.join(", ");
}

/** Returns SQL for the same value that fails for an interval with microseconds, which Parquet cannot store. */
function inMilliseconds(sql: string, type: DataType, column: string): string {
  if (isNested(type)) return mapParts(sql, type, (part, own) => inMilliseconds(part, own, column));
  if (type.kind !== "interval") return sql;
  const what = `write.parquet: an interval of column ${JSON.stringify(column)} has microseconds, but Parquet keeps milliseconds; cast it to a string`;
  return `(CASE WHEN microsecond(${sql}) % 1000 <> 0 THEN ${sqlError("invalid-value", what, { kind: "placed" })} ELSE ${sql} END)`;
}

/** Spark reads an empty value in the name of a directory as NULL. */
function partitionValue({ type }: Field, index: number): string {
  const sql = `CAST(c${index} AS ${sqlType(type)})`;
  return type.kind === "string" ? `nullif(${sql}, '')` : sql;
}

function rowEncodingOf(format: PeerFormat, schema: Schema, { partitionBy, options }: SaveTarget): RowEncoding {
  const { compression = "snappy", header = true, sheet = "Sheet1" } = options;
  return {
    format,
    schema: schema.filter(({ name }) => !partitionBy.includes(name)),
    options: { compression, header, sheet },
  };
}

/** Excel has no time zones. An instant keeps its offset only if the local time means another instant. */
function cellText(sql: string, type: DataType): string {
  if (type.kind === "double" || type.kind === "float") return encodeText(sql, type, plainFormat);
  if (type.kind !== "timestamp") return `${sql}::VARCHAR`;
  return `CASE WHEN tutti_here(${sql}::TIMESTAMP) = ${sql} THEN ${sql}::TIMESTAMP::VARCHAR ELSE ${encodeText(sql, timestampType, plainFormat)} END`;
}

/**
 * Hides from the engine that a column has no NULL. It would declare the column as required, so that the files of one
 * output could differ in their schema.
 */
function optional(column: string, value: string): string {
  return `CASE WHEN ${column} IS NOT NULL THEN ${value} END`;
}

/** Readers go by the name of a file, so that of a single file decides if no option does. */
function compressionOf({ directory, format, options }: SaveTarget): SaveTarget["options"]["compression"] {
  if (options.compression !== undefined || options.singleFile !== true || format === "parquet")
    return options.compression;
  return directory.endsWith(".gz") ? "gzip" : directory.endsWith(".zst") ? "zstd" : undefined;
}

/** Spreadsheets may run cells that begin so as formulas. An apostrophe makes them strings. */
const formulaStart = "^([\\t\\r\\n]|[\\s\u00a0\u3000]*[=+@＝＋＠－-])";
/** The cells among those that compute or call something. `+49 30 1234` and `@ada` do not. */
const activeFormula = "^[\\s\u00a0\u3000]*([=＝][\\s\\S]|[+@＋＠－-][\\s\\S]*[(|!（])";

/** Returns the pattern of the strings that get an apostrophe. undefined: none do, as in the parts of a directory. */
function formulaPattern({ formulas, singleFile, byteOrderMark }: SaveTarget["options"]): string | undefined {
  if (formulas !== undefined) return formulas === "text" ? formulaStart : undefined;
  return singleFile === true || byteOrderMark === true ? activeFormula : undefined;
}

function guarded(
  sql: string,
  { name, type }: Field,
  pattern: string | undefined,
): { readonly value: string; readonly name: string } {
  if (pattern === undefined) return { value: sql, name };
  const shown = new RegExp(pattern).test(name) ? `'${name}` : name;
  if (type.kind !== "string" || type === spelledNumberType) return { value: sql, name: shown };
  // Most cells start with an ASCII letter or a digit, and skip the slower pattern. Codes have no collation.
  const mayBeFormula = `ascii(${sql}) NOT BETWEEN 65 AND 122 AND ascii(${sql}) NOT BETWEEN 48 AND 60`;
  const isFormula = `${mayBeFormula} AND regexp_matches(${sql}, ${sqlText(pattern)})`;
  return { value: `CASE WHEN ${isFormula} THEN chr(39) || ${sql} ELSE ${sql} END`, name: shown };
}

const endings: Readonly<Record<FileFormat, string>> = {
  parquet: "parquet",
  csv: "csv",
  json: "json",
  text: "txt",
  excel: "xlsx",
  arrow: "arrow",
  avro: "avro",
};

/** Readers recognise the compression by the extension, except for binary formats, which record it in the file. */
function endingOf(format: FileFormat, { compression }: SaveTarget["options"]): string {
  const packed = compression === "gzip" ? ".gz" : compression === "zstd" ? ".zst" : "";
  return `${endings[format]}${format === "parquet" || isPeerFormat(format) ? "" : packed}`;
}

function sliceOf(schema: Schema, { layout }: SaveTarget): string | undefined {
  if (layout === undefined || layout.isMaximum || layout.count === 1) return undefined;
  const keys = layout.keys.map((key) => `c${schema.findIndex(({ name }) => name === key)}`);
  return `${keys.length === 0 ? "(row_number() OVER () - 1)" : `hash(${keys.join(", ")})`} % ${layout.count}`;
}

/** Row groups of the default number of rows rarely have more bytes. */
const groupBytesMax = 128 * 1024 * 1024;

/** The engine ends a file after the batch or the row group that passes its limit, so that limit leaves room for one. */
function sizeClauses(format: FileFormat, fileBytesMax: number): readonly string[] {
  const groupBytes = Math.ceil(fileBytesMax / 8);
  const groups = format === "parquet" && groupBytes < groupBytesMax ? [`ROW_GROUP_SIZE_BYTES ${groupBytes}`] : [];
  return [`FILE_SIZE_BYTES ${Math.ceil(fileBytesMax * 0.75)}`, ...groups];
}

function formatClauses(format: FileFormat, options: SaveTarget["options"]): readonly string[] {
  const { compression, header = true, separator = ",", escape = '"', nullValue = "", lineEnding } = options;
  const packed = compression === undefined ? [] : [`COMPRESSION '${compression}'`];
  switch (format) {
    case "parquet":
      return ["FORMAT parquet", `COMPRESSION ${compression === "none" ? "uncompressed" : (compression ?? "snappy")}`];
    case "excel":
    case "arrow":
    case "avro":
      return ["FORMAT parquet"];
    case "csv":
      return [
        "FORMAT csv",
        `HEADER ${header}`,
        `DELIMITER ${sqlText(separator)}`,
        ...(hasOwnQuotes(options)
          ? ["QUOTE ''", "ESCAPE ''", `NULLSTR ${sqlText(nullValue)}`]
          : [`ESCAPE ${sqlText(escape)}`]),
        ...(lineEnding === undefined ? [] : [`NEW_LINE ${sqlText(lineEnding)}`]),
        ...packed,
      ];
    case "json":
      return ["FORMAT json", ...packed];
    case "text":
      return ["FORMAT csv", "HEADER false", "QUOTE ''", "ESCAPE ''", "DELIMITER '\x01'", ...packed];
  }
}
