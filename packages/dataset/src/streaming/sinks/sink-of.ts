import { DatasetError } from "../../base/dataset-error.ts";
import type { RowOf, Shape } from "../../frame/column-types.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { shorten } from "../../base/shorten.ts";
import type { StreamSink } from "../stream-sink.ts";
import { directorySink, type DirectoryTarget } from "./directory-sink.ts";

/** Processes each row of a stream. After a failure, a batch may be repeated with the same number and rows. */
export interface RowWriter<S extends Shape> {
  /** Called before the rows of a batch. Return false to skip the batch. */
  open?(batch: number): boolean | void | Promise<boolean | void>;
  process(row: RowOf<S>): void | Promise<void>;
  /** Called after the rows of a batch, also if it failed. */
  close?(error: unknown): void | Promise<void>;
}

/** Processes each batch as a frame. After a failure, a batch may be repeated with the same number and rows. */
export type BatchWriter<S extends Shape> = (rows: DataFrame<S>, batch: number) => void | Promise<void>;

/** Destinations of `writeTo`. `console` prints each batch as a table. */
export type StreamTarget<S extends Shape> = DirectoryTarget | BatchWriter<S> | RowWriter<S> | StreamSink<S> | "console";

export function sinkOf(target: unknown): StreamSink {
  if (target === "console") return { write: ({ batch, rows }) => printBatch(batch, rows) };
  if (typeof target === "function") {
    const write = target as BatchWriter<Shape>;
    return {
      async write({ batch, rows }) {
        await write(rows, batch);
      },
    };
  }
  if (typeof target === "object" && target !== null) {
    if ("directory" in target) return directorySink(target as DirectoryTarget);
    if ("write" in target) return target as StreamSink;
    if ("process" in target) return rowSink(target as RowWriter<Shape>);
  }
  throw new DatasetError(
    "invalid-argument",
    `writeTo: the target must be { directory }, a batch function, { process }, a sink or "console", got ${shorten(target)}`,
  );
}

async function printBatch(batch: number, rows: DataFrame<Shape>): Promise<void> {
  console.log(`batch ${batch}`);
  await rows.show();
}

function rowSink(writer: RowWriter<Shape>): StreamSink {
  return {
    async write({ batch, rows }) {
      if ((await writer.open?.(batch)) === false) return;
      let error: unknown;
      try {
        for await (const row of rows) await writer.process(row);
      } catch (thrown) {
        error = thrown;
        throw thrown;
      } finally {
        await writer.close?.(error);
      }
    },
  };
}
