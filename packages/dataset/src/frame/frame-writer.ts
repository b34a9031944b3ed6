import type { SaveMode } from "../files/save-mode.ts";
import type { QueryOptions } from "./data-frame.ts";

/** A written output. */
export interface WrittenFrame {
  /** The directory, or the file with `singleFile`. */
  readonly directory: string;
  readonly rowCount: number;
}

/** A written table. */
export interface WrittenTable {
  readonly table: string;
  readonly rowCount: number;
}

/** Options for writing a table of a catalog. */
export interface TableOptions extends QueryOptions {
  /** The format of a new table, such as `delta`. Default: that of the cluster. */
  readonly format?: string;
}

/** How files are written. */
export interface WriteOptions extends QueryOptions {
  /** Default: snappy for Parquet, none for other formats, which have gzip and zstd. */
  readonly compression?: "none" | "snappy" | "gzip" | "zstd";
  /** CSV: true if the first line has the names of the columns. Default: true. */
  readonly header?: boolean;
  /** CSV: between values. Default: a comma. Spark: `sep`. */
  readonly separator?: string;
  /** CSV: before a quote in a value. Default: another quote, as Excel and pandas read it. Spark reads a backslash. */
  readonly escape?: '"' | "\\";
  /**
   * CSV: `text` writes an apostrophe before texts that begin with `=`, `+`, `-`, `@`, a tab or a carriage return, because spreadsheets run
   * them as formulas. Default: `keep` writes values as they are.
   */
  readonly formulas?: "keep" | "text";
  /** True if the path is the name of one file instead of a directory. A single task writes it. Default: false. */
  readonly singleFile?: boolean;
}

/** Writes a frame into a directory, which appears whole or not at all. */
export interface FrameWriter {
  /** Default: errorIfExists. */
  mode(mode: SaveMode): FrameWriter;
  /** Writes a directory `name=value` for each value of these columns. NULL and the empty text are the same there, as in Spark. */
  partitionBy(...names: readonly string[]): FrameWriter;
  parquet(directory: string, options?: WriteOptions): Promise<WrittenFrame>;
  csv(directory: string, options?: WriteOptions): Promise<WrittenFrame>;
  /** Writes one JSON object a line. `NaN` is a text, because JSON has no number for it. */
  json(directory: string, options?: WriteOptions): Promise<WrittenFrame>;
  /** Writes the only column, a text, one line for each row. */
  text(directory: string, options?: WriteOptions): Promise<WrittenFrame>;
  /** Writes a table of a cluster's catalog, and creates it if it does not exist. Only frames of Spark have a catalog. */
  saveAsTable(table: string, options?: TableOptions): Promise<WrittenTable>;
  /** Adds the rows to a table that exists. Columns go to its columns by position. `mode("overwrite")` replaces its rows. */
  insertInto(table: string, options?: QueryOptions): Promise<WrittenTable>;
}
