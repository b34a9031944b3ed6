import { resolve } from "node:path";
import { DatasetError } from "../../base/dataset-error.ts";
import { entryName } from "../../files/location.ts";
import type { WriteOptions } from "../../frame/frame-writer.ts";
import { shorten } from "../../base/shorten.ts";
import { optionChecker, type OptionChecker } from "../../base/option-checker.ts";
import type { StreamSink } from "../stream-sink.ts";
import { checkWriteValues, writeOptionValues } from "../../frame/frame-writer-handle.ts";

/** A directory for the output of a stream. Each batch is a directory `batch=N` in it. */
export interface DirectoryTarget extends Pick<WriteOptions, "compression" | "header" | "separator"> {
  readonly directory: string;
  /** Default: `parquet`. */
  readonly format?: "parquet" | "csv" | "json" | "text";
}

const formats = ["parquet", "csv", "json", "text"];

/** The sink passes all options of `write` on, also those that its type does not list. */
const checkTarget: OptionChecker<DirectoryTarget & WriteOptions> = optionChecker<DirectoryTarget & WriteOptions>(
  { directory: true, format: true, ...writeOptionValues },
  {
    isStrict: true,
    aliases: { sep: "separator", delimiter: "separator" },
    foreign: {
      checkpoint: misplaced("checkpoint"),
      checkpointLocation: misplaced("checkpoint"),
      mode: misplaced("mode"),
      outputMode: misplaced("mode"),
      trigger: misplaced("trigger"),
    },
  },
);

function misplaced(name: string): { readonly remedy: string } {
  return { remedy: `pass ${name} in the second argument` };
}

/** Writes each batch exactly once: its directory appears when it is complete, and is never replaced. */
export function directorySink(target: DirectoryTarget): StreamSink {
  const { directory, format = "parquet", ...options } = checkTarget("the target of writeTo", target);
  if (!formats.includes(format))
    throw new DatasetError(
      "invalid-argument",
      `writeTo: format must be one of ${formats.join(", ")}, got ${shorten(format)}`,
    );
  checkWriteValues("writeTo", format, options);
  return {
    modes: ["append"],
    location: `file:${resolve(directory)}`,
    async write({ batch, rows }) {
      if (await rows.isEmpty()) return;
      await rows.write.mode("ignore")[format](entryName(directory, `batch=${batch}`), options);
    },
  };
}
