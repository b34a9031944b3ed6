import { DatasetError } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import type { RecordWriterOptions } from "./topic-log.ts";

const compressions: readonly unknown[] = ["gzip", "snappy", "lz4", "zstd", undefined];

/** Checks the options of a writer. Leaves out others. */
export function writerOptionsIn({ compression }: RecordWriterOptions): RecordWriterOptions {
  if (compressions.includes(compression)) return compression === undefined ? {} : { compression };
  throw new DatasetError(
    "invalid-argument",
    `compression must be one of gzip, snappy, lz4, zstd, got ${shorten(compression)}`,
  );
}
