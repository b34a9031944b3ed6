import type { TaskMeter } from "@tutti/runtime";
import { messageOf } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../../base/dataset-error.ts";
import { objectBuilder } from "../../../base/values/object-builder.ts";
import { QueryScope } from "../../../base/queries/query-scope.ts";
import { findDirectFiles, type FoundFile } from "../../../files/find-files.ts";
import { openFragmentDirectory } from "../../../files/fragment-directory.ts";
import { plainName } from "../../../files/location.ts";
import type { Field } from "../../../plan/types/data-type.ts";
import { sqlName } from "../../../plan/functions/sql-type.ts";
import type { EngineConnection } from "../../connection/engine-connection.ts";
import { fromEngine } from "../../connection/engine-error.ts";
import { connectEngine } from "../../connection/engine-instance.ts";
import { meterBytes, profileStatements } from "../../profile/engine-profile.ts";
import { mapRaw, readRaw, type ColumnReader } from "../../values/column-reader.ts";
import { readerOf } from "../../values/value-reader.ts";
import { convertStored } from "../convert-stored.ts";
import { parquetFooters, readCall } from "./parquet-footers.ts";
import { fileList } from "../scan-format.ts";
import { wideningRules } from "../stored-rules.ts";
import { typeOfNode } from "../stored-tree.ts";

interface RowColumn extends Field {
  readonly sql: string;
  /** Set if rows have another form than those of frames. */
  readonly form: keyof typeof forms | undefined;
}

const forms: Readonly<Record<"date" | "unsigned", ColumnReader>> = {
  date: (vector, count) => mapRaw(vector, count, (micros) => new Date(Number((micros as bigint) / 1000n))),
  unsigned: readRaw,
};

const numbered = { options: ["file_row_number = true", "hive_partitioning = false"] };

/** Rows of one Parquet file, from `start` up to but not with `end`. */
export interface ParquetRange {
  readonly path: string;
  readonly columns: readonly RowColumn[];
  readonly start: number;
  readonly end: number;
}

/** Cuts Parquet files at their row groups, into at least `partitionsMin` ranges if there are as many row groups. */
export async function planParquetRanges(
  pattern: string,
  {
    columns,
    partitionsMin,
    signal,
  }: {
    readonly columns: readonly string[] | undefined;
    readonly partitionsMin: number;
    readonly signal?: AbortSignal | undefined;
  },
): Promise<readonly ParquetRange[]> {
  const files = await findDirectFiles(pattern);
  const engine = await connectEngine({ scope: QueryScope.root(signal) });
  try {
    const layouts: ParquetLayout[] = [];
    for (const file of files) {
      layouts.push(
        await layoutOf(engine, file, columns).catch((thrown: unknown) => Promise.reject(unreadable(file.path, thrown))),
      );
    }
    const precise = new Set(layouts.flatMap((layout) => layout.precise));
    const withMicros = (column: RowColumn): RowColumn =>
      column.form === "date" && precise.has(column.name) ? { ...column, form: undefined } : column;
    const rowCount = layouts.reduce((sum, layout) => sum + (layout.groupEnds.at(-1) ?? 0), 0);
    const rangeRows = Math.max(1, Math.ceil(rowCount / partitionsMin));
    return layouts.flatMap((layout) => rangesOf({ ...layout, columns: layout.columns.map(withMicros) }, rangeRows));
  } finally {
    await engine.close();
  }
}

interface ParquetLayout {
  readonly path: string;
  readonly columns: readonly RowColumn[];
  /** The names of the columns with a timestamp that a `Date` cannot hold. */
  readonly precise: readonly string[];
  /** Number of rows up to the end of each row group. */
  readonly groupEnds: readonly number[];
}

async function layoutOf(
  engine: EngineConnection,
  file: FoundFile,
  wanted: readonly string[] | undefined,
): Promise<ParquetLayout> {
  const path = plainName(file.path);
  const stored = (await parquetFooters([{ ...file, source: path }], engine)).get(path)?.columns ?? [];
  const present = stored.map(({ name }) => name);
  const columns = (wanted ?? present).map((name): RowColumn => {
    const node = stored[present.indexOf(name)];
    if (node === undefined)
      throw new DatasetError(
        "invalid-argument",
        `${path} has no column ${name}; available columns: ${present.join(", ")}`,
      );
    const field = { name, type: typeOfNode(node), nullable: true };
    if (/^U(INTEGER|BIGINT)$/.test(String(node.engineType))) return { ...field, sql: sqlName(name), form: "unsigned" };
    const sql = convertStored(sqlName(name), node, { to: field.type, rules: wideningRules(path), path: [name] });
    return { ...field, sql, form: field.type.kind.startsWith("timestamp") ? "date" : undefined };
  });
  const precise: string[] = [];
  for (const { name, sql } of columns.filter(({ form }) => form === "date")) {
    if (
      (await engine.rows(`select 1 from ${readCall([path], numbered)} where epoch_us(${sql}) % 1000 <> 0 limit 1`))
        .length > 0
    )
      precise.push(name);
  }
  const groups = await engine.rows(
    `select row_group_num_rows::double from parquet_metadata(${fileList([path])}) where column_id = 0 order by row_group_id`,
  );
  let end = 0;
  return { path, columns, precise, groupEnds: groups.map(([rows]) => (end += Number(rows))) };
}

function rangesOf({ path, columns, groupEnds }: ParquetLayout, rangeRows: number): ParquetRange[] {
  const ranges: ParquetRange[] = [];
  let start = 0;
  groupEnds.forEach((end, index) => {
    const isLast = index === groupEnds.length - 1;
    if (end - start < rangeRows && !isLast) return;
    if (end > start) ranges.push({ path, columns, start, end });
    start = end;
  });
  return ranges;
}

/** Reads the rows of a range as batches of objects, in the order of the file. */
export async function* readParquetRows(
  { path, columns, start, end }: ParquetRange,
  { meter, signal }: { readonly meter?: TaskMeter | undefined; readonly signal?: AbortSignal } = {},
): AsyncGenerator<Record<string, unknown>[]> {
  const directory = meter && (await openFragmentDirectory());
  const engine = await connectEngine({ scope: QueryScope.root(signal) });
  try {
    if (meter && directory) await profileStatements(engine, directory.path, (profile) => meterBytes(profile, meter));
    // The engine skips row groups outside of the range without reading them.
    const range = `where file_row_number >= ${start} and file_row_number < ${end}`;
    const result = await engine.open(
      `select ${columns.map(({ sql }) => sql).join(", ")} from ${readCall([path], numbered)} ${range}`,
    );
    const readers = columns.map((column) => (column.form === undefined ? readerOf(column) : forms[column.form]));
    const build = objectBuilder(columns.map(({ name }) => name));
    for (;;) {
      const rows = await result.next((chunk) =>
        build(
          readers.map((read, index) => read(chunk.getColumnVector(index), chunk.rowCount)),
          chunk.rowCount,
        ),
      );
      if (rows === undefined) return;
      yield rows;
    }
  } catch (thrown) {
    throw unreadable(path, thrown);
  } finally {
    await engine.close();
    await directory?.remove();
  }
}

/** Errors whose cause is not the file. */
const ownCodes: ReadonlySet<DatasetErrorCode> = new Set(["canceled", "out-of-memory"]);

function unreadable(path: string, thrown: unknown): DatasetError {
  if (thrown instanceof DatasetError) return thrown;
  const known = fromEngine(thrown);
  if (ownCodes.has(known.code)) return known;
  const what = messageOf(thrown);
  return new DatasetError("unreadable", `${path} cannot be read as Parquet: ${what}`, { cause: thrown });
}
