import { resolve } from "node:path";
import { DatasetError } from "../../base/dataset-error.ts";
import { entryName } from "../../files/location.ts";
import type { WriteOptions } from "../../frame/frame-writer.ts";
import { shorten } from "../../base/shorten.ts";
import type { StreamSink } from "../stream-sink.ts";

/** A directory for the output of a stream. Each batch is a directory `batch=N` in it. */
export interface DirectoryTarget extends Pick<WriteOptions, "compression" | "header" | "separator"> {
  readonly directory: string;
  /** Default: `parquet`. */
  readonly format?: "parquet" | "csv" | "json" | "text";
}

const formats = ["parquet", "csv", "json", "text"];

/** Writes each batch exactly once: its directory appears when it is complete, and is never replaced. */
export function directorySink({ directory, format = "parquet", ...options }: DirectoryTarget): StreamSink {
  if (!formats.includes(format))
    throw new DatasetError(
      "invalid-argument",
      `the format is ${shorten(format)}; it must be one of ${formats.join(", ")}`,
    );
  return {
    modes: ["append"],
    location: `file:${resolve(directory)}`,
    async write({ batch, rows }) {
      if (await rows.isEmpty()) return;
      await rows.write.mode("ignore")[format](entryName(directory, `batch=${batch}`), options);
    },
  };
}
