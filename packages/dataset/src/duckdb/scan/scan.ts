import { ContextWarnings } from "../../base/warnings/context-warnings.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { shownFileName } from "../../base/hide-secrets.ts";
import { versionKey } from "../../files/file-version.ts";
import { below, findFiles, type FoundFile } from "../../files/find-files.ts";
import { plainName } from "../../files/location.ts";
import { chunksOfWhole } from "../../files/read-file.ts";
import { otherFormatError } from "../../formats/file-signature.ts";
import { layoutHint } from "../../formats/text/odd-rows.ts";
import { decodeJson, fitsJson } from "../../plan/functions/codecs/decode-json.ts";
import { decodeText, isFilled } from "../../plan/functions/codecs/text-codec.ts";
import { commonType } from "../../plan/functions/calls/coercion.ts";
import { isNested, isSameType, typeText, type DataType, type Field, type Schema } from "../../plan/types/data-type.ts";
import { sqlError, sqlText, sqlType } from "../../plan/functions/sql-type.ts";
import { suggest } from "../../plan/types/nearest-names.ts";
import { typedColumn, type ScanNode } from "../../plan/nodes/plan-node.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";
import { fileNameColumn, rowKeyColumn, rowNumberColumn } from "../../plan/nodes/resolved-plan.ts";
import { fromEngine } from "../connection/engine-error.ts";
import type { LeafGuard } from "../sql/compile-plan.ts";
import { emptySql } from "../sql/exchange-columns.ts";
import { toEngineType } from "../values/engine-type.ts";
import { convertStored } from "./convert-stored.ts";
import { castOnce, castOnceBytesMin } from "./csv/cast-once.ts";
import { findCsv } from "./csv/csv-scan.ts";
import { findDecoded } from "./decoded/decoded-scan.ts";
import { findJson } from "./json/json-scan.ts";
import { reportMalformed, reportNulled } from "./malformed-rows.ts";
import { mayBeSpelled, needsAdvice } from "./needs-advice.ts";
import { findParquet } from "./parquet/parquet-scan.ts";
import { withDeclaredNulls } from "./partition-columns.ts";
import {
  hidesVirtualColumn,
  type FoundColumn,
  type FoundFormat,
  type FoundScan,
  type ScanFile,
  type ScanTools,
} from "./scan-format.ts";
import { declaredRules, mayBeAbsent } from "./stored-rules.ts";
import { indexOfStored, plainNode } from "./stored-tree.ts";
import { droppingMalformed, isTolerant, readingOf, textOf } from "./text-reading.ts";
import { findText } from "./text/text-scan.ts";
import { unionAll } from "./union-all.ts";
import { convertAsLists, shortColumnBytesMax, wideColumnsMin } from "./wide-scan.ts";
import { reportLoss } from "../../base/warnings/report-loss.ts";

/**
 * Lists the files of a scan. The internal option `basePath` of streams names the directory below which partitions
 * count.
 */
export async function filesOfScan(
  { paths, options, types, schema = types }: ScanNode,
  signal?: AbortSignal,
): Promise<readonly FoundFile[]> {
  const { rawFiles, basePath } = settingsOf({ options });
  const lists = await Promise.all(paths.map((one) => findFiles(one, { isRecursive: true, isRaw: rawFiles, signal })));
  const files = basePath !== undefined ? lists.flat().map((file) => below(basePath, file)) : lists.flat();
  return schema === undefined ? files : withDeclaredNulls(files, schema);
}

/** Finds the columns of some or all files of a scan. Reads only headers, footers and first rows. */
export async function findScan(scan: ScanNode, found: readonly FoundFile[], tools: ScanTools): Promise<FoundScan> {
  const isTruncated = (file: FoundFile): boolean => tools.copies.traitsOf(file).has("truncated");
  const files = await Promise.all(
    found.map(async (file): Promise<ScanFile> => {
      const remote = await tools.remoteCopies.copyOf(file);
      // The engine rejects a truncated `.gz` file at once. From a copy, a query can still take its first rows.
      if (isTruncated(file))
        return { ...file, ...(await tools.copies.copyOf(file, { encoding: "utf-8", isTruncated: true })), remote };
      return { ...file, source: remote?.path ?? file.path, remote };
    }),
  );
  const bytes = found.reduce((sum, file) => sum + file.bytes, 0);
  if (files.length === 0 && scan.schema === undefined) {
    throw new DatasetError(
      "not-found",
      `no files found in ${scan.paths.join(", ")}; declare a schema to read them as an empty frame`,
    );
  }
  if (files.length === 0) return { files: [], listed: [], bytes, columns: [], relationOf: () => "", isCopied: false };
  try {
    const plain = await findFormat(scan, files, tools);
    checkTypedNames(scan, plain);
    const format = mayBeSpelled(scan, plain) ? (await import("./settle-values.ts")).settleValues(scan, plain) : plain;
    const strings = needsAdvice(scan, format)
      ? (await import("./scan-advice.ts")).adviseOnScan(scan, format)
      : format.strings;
    const truncated = found.filter(isTruncated).map(({ path }) => path);
    const isCopied = format.isCopied || settingsOf(scan).isSpooled;
    const audit: FoundFormat["audit"] = async (options) => {
      await format.audit?.(options);
      if (!isTolerant(scan) || format.opened === undefined || settingsOf(scan).isSalvaged) return;
      await reportMalformed(scan, format, { ...options, conditions: conditionsOf(scan, format) });
      // This pass converts every column, which may cost more than the query itself.
      if (settingsOf(scan).mode === "permissive" && ContextWarnings.failsOnData)
        await reportNulled(scan, format, { ...options, checks: checksOf(droppingMalformed(scan), format) });
    };
    return {
      bytes,
      listed: files,
      ...format,
      ...(strings && { strings }),
      audit,
      isCopied,
      compressed: [...(format.compressed ?? []), ...truncated],
    };
  } catch (thrown) {
    throw (scan.format === "parquet" ? await notParquet(files, thrown) : undefined) ?? unreadable(scan, thrown);
  }
}

function checkTypedNames({ paths, types = [] }: ScanNode, { columns, layout }: FoundFormat): void {
  const names = columns.map(({ name }) => name);
  const missing = types.find(({ name }) => !names.includes(name));
  if (missing === undefined) return;
  const what = `${paths.join(", ")} has no column ${JSON.stringify(missing.name)}, which the option types names`;
  throw new DatasetError("schema-mismatch", `${what}; ${layoutHint(layout, "start") ?? suggest(missing.name, names)}`);
}

async function findFormat(scan: ScanNode, files: readonly ScanFile[], tools: ScanTools): Promise<FoundFormat> {
  switch (scan.format) {
    case "parquet":
      return await findParquet(scan, files, tools);
    case "csv":
      return await findCsv(scan, files, tools);
    case "json":
      return await findJson(scan, files, tools);
    case "text":
      return await findText(scan, files, tools);
    case "excel":
    case "arrow":
    case "avro":
      return await findDecoded(scan, files, tools);
    case "table":
    case "external":
      throw new DatasetError(
        "unknown-table",
        `the embedded engine does not support ${scan.provider ?? "catalog tables"}: ${scan.paths.join(", ")}`,
      );
  }
}

/**
 * Returns an error that names the format of the file that the engine rejected. undefined: the format is unknown, or
 * Parquet.
 */
async function notParquet(files: readonly ScanFile[], thrown: unknown): Promise<DatasetError | undefined> {
  const file = files.find(({ source }) => String(thrown).includes(`'${plainName(source)}'`));
  if (file === undefined) return undefined;
  for await (const start of chunksOfWhole(file.path)) {
    return start.toString("latin1", 0, 4) === "PAR1" ? undefined : otherFormatError(file.path, start);
  }
  return undefined;
}

function unreadable(scan: ScanNode, thrown: unknown): DatasetError {
  if (thrown instanceof DatasetError) return thrown;
  const error = fromEngine(thrown);
  const code = error.code === "query-failed" ? "unreadable" : error.code;
  return new DatasetError(code, `${scan.paths.join(", ")}: ${error.plainMessage}`, error);
}

type FoundColumns = Pick<FoundScan, "columns" | "isRecord" | "layout" | "conditionsFor"> & { readonly bytes?: number };

/** Returns the columns of the files. Those that the option `types` does not name are nullable. */
export function schemaOfScan(scan: ScanNode, { columns }: FoundColumns): Schema {
  return columns.map(({ name, type }) => typedColumn(scan, name) ?? { name, type, nullable: true });
}

/** Returns a query for columns of a scan, in the types of the plan. `files`: a part of the files of the scan. */
export function scanSql(
  scan: ScanNode,
  found: FoundScan,
  {
    files = found.files,
    ...own
  }: Pick<ScanParts, "fields" | "guard" | "guess"> & { readonly files?: readonly string[] },
): string {
  const { fields } = own;
  if (files.length === 0) return emptySql(fields);
  const parts = { scan, found, ...own };
  const has = (column: string): boolean => fields.some(({ name }) => name === column);
  const isNumbered = has(rowKeyColumn) || has(rowNumberColumn);
  if (!has(fileNameColumn) && !isNumbered) return selectFrom(found.relationOf(files), parts);
  if (isNumbered && hidesVirtualColumn(found.columns)) {
    const numbered = (file: string): string =>
      `(SELECT *, row_number() OVER () AS tutti_row FROM ${found.relationOf([file])})`;
    return unionAll(
      files.map((file) =>
        selectFrom(numbered(file), { ...parts, fileName: sqlText(shownFileName(file)), rowNumber: "tutti_row" }),
      ),
    );
  }
  // The engine knows the names of Parquet files. Other formats may have several relations, and copies have other names.
  if (scan.format === "parquet" && !found.isCopied)
    return selectFrom(found.relationOf(files), { ...parts, fileName: "filename" });
  return unionAll(
    files.map((file) => selectFrom(found.relationOf([file]), { ...parts, fileName: sqlText(shownFileName(file)) })),
  );
}

interface ScanParts {
  readonly scan: ScanNode;
  readonly found: FoundColumns;
  readonly fields: Schema;
  /** SQL for the name of the file. */
  readonly fileName?: string;
  /** SQL for the position of a row in its file. Default: the virtual column of Parquet. */
  readonly rowNumber?: string;
  readonly guard?: LeafGuard | undefined;
  /** Makes the guess `dataRows`. False or undefined: the query must not fail because of a guess. */
  readonly guess?: () => boolean;
}

/** Selects columns of a relation that has the columns of the files. */
export function selectFrom(
  relation: string,
  { scan, found, fields, fileName, rowNumber = "file_row_number", guard, guess }: ScanParts,
): string {
  const byName = Map.groupBy(found.columns, ({ name }) => name.toLowerCase());
  const stored = fields.map((field) =>
    [fileNameColumn, rowKeyColumn, rowNumberColumn].includes(field.name) && fileName !== undefined
      ? undefined
      : (byName.get(field.name.toLowerCase())?.[0] ?? columnFor(scan, found, field).column),
  );
  const spelled = fields.flatMap(({ type }, index) => {
    const column = stored[index];
    return column?.format === undefined ||
      column.settled !== undefined ||
      type.kind === "string" ||
      typedColumn(scan, column.name) !== undefined
      ? []
      : {
          name: column.name,
          sql: textOf(column, type),
          type,
          keepsNan: column.keepsNan === true,
          isProven: isSameType(type, column.type) && column.isProven?.() === true,
        };
  });
  const isWide = spelled.length >= wideColumnsMin;
  const isShort = (found.bytes ?? Infinity) < found.columns.length * shortColumnBytesMax;
  const { rows = relation, values } =
    isWide && isShort && scan.format !== "json" ? convertAsLists(scan, relation, spelled) : {};
  const castsOnce = scan.format === "csv" && !isWide && (found.bytes ?? 0) >= castOnceBytesMin;
  const early = fields.map(({ type }, index) =>
    castsOnce && stored[index] ? castOnce(stored[index], type) : undefined,
  );
  const columns = fields.map((field, index) => {
    const column = stored[index];
    if (field.name === rowNumberColumn) return rowNumber;
    if (field.name === rowKeyColumn) return `((hash(${fileName}) >> 2)::BIGINT + ${rowNumber})`;
    if (column === undefined) return `${fileName}`;
    if (scan.schema === undefined && typedColumn(scan, column.name) === undefined) checkNewType(scan, column, field);
    const cast = (): string => castSql(scan, column, field);
    // The search for common subexpressions, which is the quadratic step, skips a CASE.
    const isHidden = isWide && column.format !== undefined && field.type.kind !== "string";
    const value =
      values?.get(column.name) ?? (isHidden ? `CASE WHEN ${column.sql} IS NOT NULL THEN ${cast()} END` : cast());
    return withNullCheck(early[index]?.valueOr(value) ?? value, { scan, column, field, layout: found.layout });
  });
  const items = [...new Set(early.flatMap((one) => one?.item ?? []))];
  const from = items.length === 0 ? rows : `(SELECT *, ${items.join(", ")} FROM ${rows})`;
  const query = `SELECT ${columns.map((sql, index) => `${sql} AS c${index}`).join(", ") || "1"} FROM ${from}`;
  const safe = guard && columns.map((sql) => (/\b(?:error|tutti_\w+)\(/.test(sql) ? undefined : sql));
  const used = stored.filter((column) => column !== undefined);
  const ofRows = [...(found.conditionsFor?.(used, guess) ?? []), ...conditionsOf(scan, found)];
  const conditions = [...ofRows, ...((safe?.includes(undefined) && guard?.(safe)) || [])];
  return conditions.length === 0 ? query : `${query} WHERE ${conditions.join(" AND ")}`;
}

/** Conditions that exclude malformed rows, in whichever columns their faults are. */
function conditionsOf(scan: ScanNode, found: FoundColumns): string[] {
  if (settingsOf(scan).mode !== "dropMalformed") return [];
  const ofValues = (scan.schema ?? schemaOfScan(scan, found)).flatMap((field) => {
    const { column } = columnFor(scan, found, field);
    if (column.format === undefined) return [];
    const hasValue = `${castSql(scan, column, field)} IS NOT NULL`;
    const needsCheck = field.nullable ? field.type.kind !== "string" : isNested(field.type);
    return [...(field.nullable ? [] : [hasValue]), ...(needsCheck ? [fitsSql(scan, column, field)] : [])];
  });
  return found.isRecord === undefined ? ofValues : [found.isRecord, ...ofValues];
}

/** Returns, by the name of each converted column, the condition that its value fits. */
function checksOf(scan: ScanNode, found: FoundColumns): readonly (readonly [string, string])[] {
  return (scan.schema ?? schemaOfScan(scan, found)).flatMap((field) => {
    const column = found.columns[indexOfStored(found.columns, field.name)];
    if (column?.format === undefined || field.type.kind === "string") return [];
    return [[field.name, fitsSql(scan, column, field)] as const];
  });
}

/** Returns the condition that a value of a text file is blank, or fits its type. */
function fitsSql(scan: ScanNode, column: FoundColumn, field: Field): string {
  return scan.format === "json"
    ? fitsJson(column.sql, field.type, readingOfColumn(scan, column))
    : `(${castSql(scan, column, field)} IS NOT NULL OR NOT ${isFilled(column.sql)})`;
}

function columnFor(scan: ScanNode, { columns, layout }: FoundColumns, field: Field): { readonly column: FoundColumn } {
  const wanted = field.name.toLowerCase();
  const column = columns.find((one) => one.name.toLowerCase() === wanted);
  if (column !== undefined) return { column };
  const names = columns.map(({ name }) => name);
  if (mayBeAbsent(scan, field)) return { column: { ...field, sql: `NULL::${sqlType(field.type)}`, hasNoNull: false } };
  throw new DatasetError(
    "schema-mismatch",
    `${scan.paths.join(", ")} has no column ${JSON.stringify(field.name)}; ${layoutHint(layout, "start") ?? suggest(field.name, names)}`,
  );
}

function withNullCheck(
  cast: string,
  {
    scan,
    column,
    field,
    layout,
  }: { readonly scan: ScanNode; readonly column: FoundColumn; readonly field: Field } & Pick<FoundColumns, "layout">,
): string {
  if (field.nullable || (column.hasNoNull && settingsOf(scan).mode !== "permissive")) return cast;
  // Spreadsheets save their empty rows as lines of separators.
  const skipping = scan.format === "csv" ? ', or skip such rows, also empty ones, with mode: "dropMalformed"' : "";
  const hint = layoutHint(layout);
  const message = `column ${JSON.stringify(field.name)} of ${scan.paths.join(", ")} is declared non-nullable, but contains NULL; add .nullable() to its type${hint === undefined ? skipping : `; ${hint}`}`;
  return `coalesce(${cast}, ${sqlError("schema-mismatch", message)})`;
}

/** A frame keeps the types that its first query has inferred. Only a tolerant mode accepts files with wider ones. */
function checkNewType(scan: ScanNode, { name, type: now, isWidened }: FoundColumn, { type }: Field): void {
  if (now.kind === "null" || isSameType(commonType(now, type) ?? now, type)) return;
  const what = `the files now have the type ${typeText(now)}, but the frame keeps ${typeText(type)}, so values may change or become NULL`;
  const message = `${scan.paths.join(", ")}, column ${JSON.stringify(name)}: ${what}; read the files again, or use read.schema`;
  const isAccepted = isWidened !== true && settingsOf(scan).isTolerant;
  if (!isAccepted) throw new DatasetError("schema-mismatch", message);
  reportLoss(message, { kind: "changed", acceptedBy: "mode", isAccepted });
}

function readingOfColumn(scan: ScanNode, column: FoundColumn, type?: DataType): ReturnType<typeof readingOf> {
  const { settled } = column;
  const reading = readingOf(scan, column, type);
  return settled === undefined ? reading : { ...reading, file: { ...reading.file, ...settled } };
}

function castSql(scan: ScanNode, column: FoundColumn, field: Field): string {
  const { name, sql, stored } = column;
  if (column.format === undefined) {
    if (stored === undefined && isSameType(column.type, field.type)) return sql;
    const node = stored?.node ?? plainNode(name, toEngineType(column.type));
    return convertStored(stored?.sql ?? sql, node, { to: field.type, rules: declaredRules(scan), path: [field.name] });
  }
  const reading = readingOfColumn(scan, column, field.type);
  if (scan.format === "json") return decodeJson(sql, field.type, reading);
  const value = decodeText(textOf(column, field.type), field.type, reading.file);
  if (reading.fail === undefined || value === sql) return value;
  return `coalesce(${value}, CASE WHEN ${isFilled(sql)} THEN ${reading.fail(sql, field.type)} END)`;
}

/** True if a part of the files has the same types for these fields as all files together. */
export function isSplittable({ format, options }: ScanNode, { uneven }: FoundScan, fields: Schema): boolean {
  if (format === "parquet" && settingsOf({ options }).mergeSchema === true) return false;
  return !fields.some(({ name }) => uneven?.has(name.toLowerCase()) === true);
}

/** Returns a text that changes if a file of the scan changes. */
export function scanVersion(files: readonly FoundFile[]): string {
  return files.map((file) => `${file.path}:${versionKey(file)}`).join("|");
}
