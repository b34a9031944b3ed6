import { plainName } from "../../files/location.ts";
import type { DataType } from "../../plan/types/data-type.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import type { TextRule } from "../../plan/functions/codecs/text-codec.ts";
import type { TextFormat } from "../../plan/functions/codecs/text-format.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fetchRanges, type FetchOptions } from "./fetch-ranges.ts";
import type { ByteRange, RemoteCopies, RemoteCopy } from "../../files/remote-copies.ts";
import type { FoundFile } from "../../files/find-files.ts";
import { isCompressed } from "../../formats/compression/decompressed.ts";
import type { RowPosition } from "../../formats/text/line-of-row.ts";
import type { StoredNode } from "./stored-tree.ts";
import type { FileCopy, TextCopies } from "./text-copies.ts";
import type { TableLayout } from "../../formats/text/odd-rows.ts";
import type { StringWarning } from "../../formats/text/string-columns.ts";

export interface ScanTools {
  readonly engine: EngineConnection;
  readonly copies: TextCopies;
  readonly remoteCopies: RemoteCopies;
  readonly signal: AbortSignal | undefined;
  /** True if the query will probably not read most of the files. */
  readonly isShort?: boolean | undefined;
  /** The partition columns of all files, if only some files are opened. */
  readonly partitions?: readonly PartitionColumn[] | undefined;
}

/** A column whose values are in the names of directories. */
export interface PartitionColumn {
  readonly name: string;
  readonly type: DataType;
  readonly hasNull: boolean;
  /** A file that is not in a directory of this column. undefined: all files are. */
  readonly stray: FoundFile | undefined;
  /** True if a value in the file wins over the name of the directory, as in streams. */
  readonly prefersStored: boolean;
}

/** The place of a value in a file. */
export interface ValuePlace {
  readonly file: string;
  readonly line: number | undefined;
  /** The number of the row, if the file has no line for each. */
  readonly row?: number | undefined;
  /** Replaces the usual remedy for a malformed row of this file. */
  readonly advice?: string | undefined;
}

/** A file of a scan. */
export interface ScanFile extends FoundFile {
  /** The file that the engine reads: the file itself, a copy in UTF-8, or the copy of a file in another store. */
  readonly source: string;
  readonly remote: RemoteCopy | undefined;
  /** Writes the source. undefined: it is no rewritten copy. */
  readonly prepare?: FileCopy["prepare"];
}

/** The part of a file that a task reads. */
export interface FilePart {
  readonly engine: EngineConnection;
  readonly columns: readonly string[];
  /** undefined: all rows. */
  readonly rows: readonly RowSpan[] | undefined;
}

/** The rows [from, to) of a file. */
export interface RowSpan {
  readonly from: number;
  readonly to: number;
}

export interface RemoteBytes {
  readonly copy: RemoteCopy;
  readonly ranges: readonly ByteRange[];
}

interface SourceFetchOptions extends FetchOptions {
  /** The paths of files that the query does not read. */
  readonly excluded?: ReadonlySet<string>;
  /** The rows that the query reads, by the plain name of a Parquet file. A missing file is read whole. */
  readonly spans?: ReadonlyMap<string, readonly RowSpan[]>;
}

export interface ColumnFetchOptions extends SourceFetchOptions {
  /**
   * True if an audit need not look for late digits, and only for keys that differ from the inferred columns in case.
   */
  readonly ignoresLateData?: boolean;
  /** True if the query reads its files to their ends before it has a result. */
  readonly readsAll?: boolean;
  readonly engine: EngineConnection;
}

export interface ProbeOptions extends ColumnFetchOptions {
  /** The query reads only this many rows from the start of the scan. Infinity: it may read any. */
  readonly firstRowCount: number;
  /** True if the attempt guesses that the files are regular, so a trait that the engine reports needs no search. */
  readonly expectsRegular: boolean;
}

/** Downloads or writes the sources of the files that a query reads, and returns those files. */
export async function fetchSources<File extends ScanFile>(
  all: readonly File[],
  options: ColumnFetchOptions,
): Promise<readonly File[]> {
  const files = all.filter(({ path }) => options.excluded?.has(path) !== true);
  const wanted = files.flatMap(({ source, remote: copy, bytes }) =>
    source === copy?.path ? [{ copy, ranges: [{ start: 0, end: bytes }] }] : [],
  );
  await fetchRanges(wanted, options);
  for (const { prepare } of files) await prepare?.(options);
  return files;
}

/** Names the files of a scan in a message. */
export function placeOf({ paths }: ScanNode, [first, second]: readonly ScanFile[]): string {
  return first !== undefined && second === undefined ? plainName(first.path) : paths.join(", ");
}

/** Returns the names of the sources that the engine decompresses. */
export function compressedSources(files: readonly ScanFile[]): readonly string[] {
  return files.map(({ source }) => source).filter(isCompressed);
}

/** The part of a scan that a query needs. */
export interface ScanUsage {
  readonly columns: ReadonlySet<string>;
  /** True if all columns may reach the result. */
  readonly takesAll: boolean;
  /** The types of the values that the query returns, compares or spells whole. */
  readonly wholeTypes: readonly DataType[];
}

/** The result of a format's reader: columns, and SQL for the rows. */
export interface FoundFormat {
  /** Paths on this machine, in order. */
  readonly files: readonly string[];
  readonly columns: readonly FoundColumn[];
  /** The columns that stay strings, although they look like numbers or dates. undefined: there are none. */
  readonly strings?: readonly StringWarning[];
  /** The separator of CSV. undefined: the files have none, or several. */
  readonly separator?: string | undefined;
  /** The options that find the table of a file. undefined: the present ones do. */
  readonly layout?: TableLayout | undefined;
  /** undefined: files must not be pruned, because the columns or types of the relation depend on all of them. */
  readonly partitions?: readonly PartitionColumn[];
  /** Lowercase names of the columns that are right only if all files are read together. undefined: there are none. */
  readonly uneven?: ReadonlySet<string>;
  /** Returns SQL for the rows of some of the files, to stand after FROM. */
  readonly relationOf: (files: readonly string[]) => string;
  /** A condition on the relation that is false for the row of a malformed record. undefined: there are no such rows. */
  readonly isRecord?: string;
  /**
   * Returns conditions on the relation that skip or reject rows which contradict the sample. `guess` asks whether they
   * may fail with a `wrong-guess`, instead of reading more than the `used` columns. undefined: there are no such rows.
   */
  readonly conditionsFor?: ((used: readonly FoundColumn[], guess?: () => boolean) => readonly string[]) | undefined;
  /** The rows as `dropMalformed` sees them, before it drops any. undefined: they are the same in every mode. */
  readonly checked?: Pick<FoundFormat, "relationOf" | "isRecord">;
  /**
   * Finds the place of a row, by the name of its file or of the copy. undefined: the format has no lines, or the file
   * is not one of these.
   */
  readonly locate?: (file: string, position: RowPosition) => Promise<ValuePlace | undefined>;
  /**
   * The files on this machine that the engine decompresses: the same ones, or copies of files in other stores. Not for
   * Parquet.
   */
  readonly compressed?: readonly string[];
  /** True if the engine reads copies, which other machines do not see. */
  readonly isCopied: boolean;
  /** Returns the name by which the engine reads a file. Only for Parquet. */
  readonly sourceOf?: (file: string) => string;
  /**
   * Returns the bytes that a task needs of a file in another store. undefined: tasks cannot read the files by
   * themselves.
   */
  readonly remoteBytes?: (file: string, part: FilePart) => Promise<RemoteBytes>;
  /**
   * Finds the data in the files that the columns do not cover. Reads the files, so it runs once, with a query that
   * reads them whole.
   */
  readonly audit?: (options: ColumnFetchOptions) => Promise<void>;
  /** Throws after the audit if a query would lose the data that it has found. */
  readonly checkUse?: (use: ScanUsage) => void;
  /** Brings columns to this machine, before a query reads them. */
  readonly fetch?: (columns: readonly string[], options: ColumnFetchOptions) => Promise<unknown>;
  /**
   * Reads the files to find those that need a copy. True if it has learned of one, so that the scan must be found
   * again.
   */
  readonly probe?: ((options: ProbeOptions) => Promise<boolean>) | undefined;
  /** Throws the error about a trait of a file that a query would meet later. */
  readonly search?: ((options: ColumnFetchOptions) => Promise<void>) | undefined;
  /** The files with the sources that the engine reads. Only for formats that have modes. */
  readonly opened?: readonly ScanFile[];
}

/** The files of a scan, as they are on disk now. */
export interface FoundScan extends FoundFormat {
  /** All files that the paths mean, also empty ones. */
  readonly listed: readonly ScanFile[];
  /** Total size of the files. */
  readonly bytes: number;
}

export interface FoundColumn {
  readonly name: string;
  readonly type: DataType;
  /** The column in the relation, exactly in the engine's type for `type`; or its text, if there is a `format`. */
  readonly sql: string;
  /** The column before its conversion to `type`. A declared type is converted from this. */
  readonly stored?: { readonly sql: string; readonly node: StoredNode } | undefined;
  /** How texts of the file become values. undefined: the format of the file has types. */
  readonly format?: TextFormat;
  /** The spelling that the sample has decided. undefined: the options of the scan apply. */
  readonly settled?: Pick<TextRule, "format" | "isGuessed" | "isLenient">;
  /** True if `nan` means NaN in all its files. The sample has the usual spelling for each such value. */
  readonly keepsNan?: boolean | "in-some-files" | undefined;
  /** Returns the part of `sample` that decides its type, and is quicker to get. undefined: all of it does. */
  readonly tellingValues?: () => readonly string[];
  /** Returns the first strings of the column, without NULL and blank ones. undefined: the format keeps none. */
  readonly sample?: (() => readonly string[]) | undefined;
  /** True if inference has seen all values, and each is a number of `type` without blanks. */
  readonly isProven?: () => boolean;
  /** True if the statistics of the files exclude NULL. */
  readonly hasNoNull: boolean;
  /** True if the files store numbers of several types, which are converted to `type` file by file. */
  readonly isWidened?: boolean;
  /** True if it is a partition column of a stream, and only some Parquet files of the batch store it. */
  readonly isPartial?: boolean;
}

/** Returns a list of files for a table function. Escapes what the engine would take for a pattern. */
export function fileList(paths: readonly string[]): string {
  return `[${paths.map((path) => sqlText(path.replaceAll(/[*?[]/g, "[$&]"))).join(", ")}]`;
}

/** True if a stored column hides the engine's column with the name of the file or the number of the row. */
export function hidesVirtualColumn(columns: readonly { readonly name: string }[]): boolean {
  return columns.some(({ name }) => /^(filename|file_row_number)$/i.test(name));
}

/**
 * Returns the parts of a format that depend only on its files. `lineOf` finds the line of a row in a source, if the
 * format can.
 */
export function formatOfFiles<File extends ScanFile>(
  files: readonly File[],
  relationOf: (some: readonly File[]) => string,
  lineOf?: (file: File, position: RowPosition) => Promise<number | undefined>,
): Omit<FoundFormat, "columns"> {
  const byName = new Map(files.map((file) => [plainName(file.path), file]));
  return {
    files: [...byName.keys()],
    relationOf: (names) => relationOf(names.flatMap((name) => byName.get(name) ?? [])),
    async locate(name, position) {
      const file = byName.get(name) ?? files.find(({ source }) => plainName(source) === name);
      // The line is a detail of another error. The file may be damaged, or its copy not written yet.
      return (
        file && lineOf && { file: plainName(file.path), line: await lineOf(file, position).catch(() => undefined) }
      );
    },
    opened: files,
    compressed: compressedSources(files),
    isCopied: files.some(({ path, source }) => source !== path),
    fetch: (_, options) => fetchSources(files, options),
  };
}
