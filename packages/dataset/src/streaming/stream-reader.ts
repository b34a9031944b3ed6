import type { Context } from "../context.ts";
import { DatasetError } from "../base/dataset-error.ts";
import type { AnyFrame, Row, RowOf, Shape } from "../frame/column-types.ts";
import { createFrame, sessionOf } from "../frame/data-frame-handle.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import {
  checkReadOptions,
  createFrameReader,
  type CsvReadOptions,
  type FrameReader,
  type JsonReadOptions,
  type ParquetReadOptions,
} from "../frame/frame-reader.ts";
import type { FrameSession } from "../frame/frame-host.ts";
import { t, struct, type Struct } from "../frame/schema.ts";
import type { Timestamp } from "../frame/rows/values.ts";
import type { Schema } from "../plan/data-type.ts";
import { shorten } from "../base/shorten.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import { fileSource } from "./sources/file-source.ts";
import { iterableSource } from "./sources/iterable-source.ts";
import { queueSource } from "./sources/queue-source.ts";
import { rateSource } from "./sources/rate-source.ts";
import { socketLines, type SocketAddress } from "./sources/socket-lines.ts";
import { streamPlan } from "./stream-leaves.ts";
import type { StreamSource } from "./stream-source.ts";

/** Options of streams from files. */
export interface FileStreamOptions {
  /** Maximum number of files in one batch. Default: no limit. Spark: `maxFilesPerTrigger`. */
  readonly filesPerBatch?: number;
}

/** Creates frames whose rows arrive over time. They have the methods of other frames, and `writeTo` runs them. */
export interface StreamReader<S extends Shape = Row> {
  /** Declares the columns of the stream. Files and rows of the program need them. */
  schema<R extends Shape>(columns: Struct<R>): StreamReader<R>;
  /** Reads new files of a directory or glob. Files must be complete when they appear. */
  json(directory: string, options?: JsonReadOptions & FileStreamOptions): DataFrame<S>;
  csv(directory: string, options?: CsvReadOptions & FileStreamOptions): DataFrame<S>;
  parquet(directory: string, options?: ParquetReadOptions & FileStreamOptions): DataFrame<S>;
  text(directory: string, options?: FileStreamOptions): DataFrame<{ readonly value: string }>;
  /** Reads lines from a TCP server. Lines cannot be read again, so the query cannot have a checkpoint. */
  socket(address: SocketAddress): DataFrame<{ readonly value: string }>;
  /** Creates rows at a constant rate, for tests. */
  rate(options: {
    readonly rowsPerSecond: number;
  }): DataFrame<{ readonly timestamp: Timestamp; readonly value: bigint }>;
  /** Reads rows from a source that knows its columns, such as `kafkaSource`. */
  from<R extends Shape>(source: StreamSource & { readonly columns: Struct<R> }): DataFrame<R>;
  /** Reads rows from an async iterable, or from your own source. */
  from(rows: AsyncIterable<RowOf<S>> | StreamSource): DataFrame<S>;
  /** Creates a stream whose rows the program adds. */
  queue(): StreamQueue<S>;
}

/** A stream whose rows the program adds. */
export interface StreamQueue<S extends Shape> {
  readonly frame: DataFrame<S>;
  add(...rows: readonly RowOf<S>[]): void;
  /** Declares that no more rows will follow, so that the query ends. */
  end(): void;
}

const lines = struct({ value: t.string });
const ticks = struct({ timestamp: t.timestamp, value: t.long });

const checkAddress: OptionChecker<SocketAddress> = optionChecker<SocketAddress>(
  { host: true, port: true },
  { aliases: { hostname: "host" } },
);

interface RateOptions {
  readonly rowsPerSecond: number;
}

const checkRateOptions: OptionChecker<RateOptions> = optionChecker<RateOptions>(
  { rowsPerSecond: true },
  { bare: "rowsPerSecond" },
);

/**
 * Creates streams for a context.
 *
 * ```ts
 * import { count, createContext, struct, t } from "@tutti/dataset";
 * import { memorySink, stream } from "@tutti/dataset/streaming";
 *
 * const tutti = createContext();
 * const words = stream(tutti).schema(struct({ word: t.string })).queue();
 * const counts = memorySink<{ word: string; n: bigint }>();
 * const query = await words.frame
 *   .groupBy("word")
 *   .agg(() => ({ n: count() }))
 *   .writeTo(counts, { mode: "update" });
 *
 * words.add({ word: "to" }, { word: "be" });
 * await query.processAllAvailable();
 * words.add({ word: "to" });
 * await query.processAllAvailable();
 * console.log(counts.lastRows); // => [ { word: 'to', n: 2n } ]
 *
 * await query.stop();
 * await tutti.close();
 * ```
 */
export function stream(tutti: Context): StreamReader {
  return readerFor(sessionOf(tutti.rangeFrame(0, 0)), undefined);
}

function readerFor(session: FrameSession, schema: Schema | undefined): StreamReader {
  const frameOf = <F>(source: StreamSource, name: string, columns: Schema): F =>
    createFrame<F>(session, streamPlan(session, { source, name, schema: columns }));
  const declared = (what: string): Schema => {
    if (schema !== undefined) return schema;
    throw new DatasetError(
      "invalid-argument",
      `${what} requires a schema for the stream; call schema(struct({ … })) first`,
    );
  };
  const files =
    (format: "json" | "csv" | "parquet" | "text") =>
    <F>(directory: string, given: FileStreamOptions = {}): F => {
      const options = checkReadOptions(`stream(…).${format}`, {
        format,
        options: given,
        otherNames: { filesPerBatch: true },
      });
      const { filesPerBatch = Infinity } = given;
      const columns = format === "text" ? lines.schema : declared(format);
      if (filesPerBatch !== Infinity && (!Number.isInteger(filesPerBatch) || filesPerBatch < 1))
        throw new DatasetError(
          "invalid-argument",
          `filesPerBatch must be a positive integer, got ${shorten(filesPerBatch)}`,
        );
      const read = (paths: readonly string[], basePath?: string): AnyFrame => {
        const reader = createFrameReader(session, columns, basePath) as FrameReader<Shape>;
        const open: (paths: readonly string[], own: object) => AnyFrame = reader[format];
        return open(paths, options);
      };
      // An invalid path fails here, not in the first batch.
      read([directory]);
      return frameOf(
        fileSource({ path: directory, filesPerBatch, isRaw: options["rawFiles"] === true, read }),
        `${format} files of ${directory}`,
        columns,
      );
    };
  const reader = {
    schema: ({ schema: columns }: Struct<unknown>) => readerFor(session, columns),
    json: files("json"),
    csv: files("csv"),
    parquet: files("parquet"),
    text: files("text"),
    socket: (address: SocketAddress) =>
      frameOf(socketLines(checkAddress("socket", address)), `lines of ${address.host}:${address.port}`, lines.schema),
    rate: (options: RateOptions) =>
      frameOf(rateSource(checkRateOptions("rate", options).rowsPerSecond), "rate", ticks.schema),
    from(rows: AsyncIterable<object> | StreamSource) {
      const own = "columns" in rows ? (rows.columns as Struct<unknown> | undefined) : undefined;
      const columns = schema ?? own?.schema ?? declared("from");
      if (Symbol.asyncIterator in rows) return frameOf(iterableSource(rows), "an iterable", columns);
      return frameOf(rows, "a source of the program", columns);
    },
    queue() {
      const queue = queueSource();
      return {
        frame: frameOf(queue, "a queue", declared("queue")),
        add: (...rows: readonly object[]) => queue.add(rows),
        end: () => queue.end(),
      };
    },
  };
  return reader as unknown as StreamReader;
}
