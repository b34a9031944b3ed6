import type { TaskMeter } from "@tutti/runtime";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { connectEngine } from "../connection/engine-instance.ts";
import { sqlName } from "../../plan/functions/sql-type.ts";
import type { EngineColumn } from "../connection/engine-result.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fromEngine } from "../connection/engine-error.ts";
import { openFragmentDirectory } from "../../files/fragment-directory.ts";
import { meterQueries } from "../connection/meter-queries.ts";
import { createRowBuilder } from "../connection/row-builder.ts";
import { plainName } from "../../files/location.ts";
import { findDirectFiles } from "../../files/find-files.ts";
import { fileList } from "./scan-format.ts";

/** Rows of one Parquet file, from `start` up to but not with `end`. */
export interface ParquetRange {
  readonly path: string;
  readonly columns: readonly string[];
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
  const engine = await connectEngine({ signal });
  try {
    const layouts = [];
    for (const file of files) layouts.push(await layoutOf(engine, plainName(file.path), columns));
    const rowCount = layouts.reduce((sum, layout) => sum + (layout.groupEnds.at(-1) ?? 0), 0);
    const rangeRows = Math.max(1, Math.ceil(rowCount / partitionsMin));
    return layouts.flatMap((layout) => rangesOf(layout, rangeRows));
  } finally {
    await engine.close();
  }
}

interface ParquetLayout {
  readonly path: string;
  readonly columns: readonly string[];
  /** Number of rows up to the end of each row group. */
  readonly groupEnds: readonly number[];
}

async function layoutOf(
  engine: EngineConnection,
  path: string,
  wanted: readonly string[] | undefined,
): Promise<ParquetLayout> {
  const present = (
    await resultColumns(engine, `select * from read_parquet(${fileList([path])}, hive_partitioning = false)`, path)
  ).map((column) => column.name);
  const columns = wanted ?? present;
  const missing = columns.find((column) => !present.includes(column));
  if (missing !== undefined) {
    throw new DatasetError(
      "invalid-argument",
      `${path} has no column ${missing}; available columns: ${present.join(", ")}`,
    );
  }
  // Refuses types without a JavaScript value before any task starts.
  createRowBuilder(await resultColumns(engine, selectRows(path, columns), path));
  const groups = await engine.rows(
    `select row_group_num_rows::double from parquet_metadata(${fileList([path])}) where column_id = 0 order by row_group_id`,
  );
  let end = 0;
  return { path, columns, groupEnds: groups.map(([rows]) => (end += Number(rows))) };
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
  const engine = await connectEngine({ signal });
  let report: (() => Promise<void>) | undefined;
  try {
    report = meter && directory && (await meterQueries(engine, meter, directory.path));
    // The engine skips row groups outside of the range without reading them.
    const range = `where file_row_number >= ${start} and file_row_number < ${end}`;
    const result = await engine.open(`${selectRows(path, columns)} ${range}`);
    const build = createRowBuilder(
      (await result.columns()).map(({ type }, index) => ({ name: columns[index] ?? "", type })),
    );
    for (;;) {
      const rows = await result.next(build);
      if (rows === undefined) return;
      yield rows;
    }
  } catch (thrown) {
    throw thrown instanceof DatasetError ? thrown : unreadable(path, thrown);
  } finally {
    await engine.close();
    await report?.();
    await directory?.remove();
  }
}

function parquetFile(path: string): string {
  return `read_parquet(${fileList([path])}, file_row_number = true, hive_partitioning = false)`;
}

function selectRows(path: string, columns: readonly string[]): string {
  return `select ${columns.map(sqlName).join(", ")} from ${parquetFile(path)}`;
}

async function resultColumns(engine: EngineConnection, sql: string, path: string): Promise<readonly EngineColumn[]> {
  try {
    return await engine.columns(sql);
  } catch (thrown) {
    throw unreadable(path, thrown);
  }
}

/** Errors whose cause is not the file. */
const ownCodes: ReadonlySet<DatasetErrorCode> = new Set(["canceled", "out-of-memory"]);

function unreadable(path: string, thrown: unknown): DatasetError {
  const known = fromEngine(thrown);
  if (ownCodes.has(known.code)) return known;
  const what = thrown instanceof Error ? thrown.message : String(thrown);
  return new DatasetError("unreadable", `${path} cannot be read as Parquet: ${what}`, { cause: thrown });
}
