import type { StreamProgress } from "./stream-progress.ts";
import type { OutputMode } from "./stream-sink.ts";

/**
 * Decides when a batch starts. Default: as soon as there are new rows.
 *
 * - `available-now`: processes the rows that exist now, in one or more batches, and then ends the query.
 * - `everyMs`: at most one batch in this time.
 * - `on`: after each call of this function has resolved, such as after a change in another system.
 */
export type StreamTrigger =
  | "available-now"
  | { readonly everyMs: number }
  | { readonly on: (signal: AbortSignal) => Promise<void> };

/** Options of a query on a stream. */
export interface StreamOptions {
  /** Default: `append`. Spark: `outputMode`. */
  readonly mode?: OutputMode;
  readonly trigger?: StreamTrigger;
  /**
   * Directory for the progress and the state of the query. If the program starts again, the query continues where it
   * stopped. Without it, the query starts from the beginning. Spark: `checkpointLocation`.
   */
  readonly checkpoint?: string;
  /**
   * Decides which watermark counts if several streams have one. `smallest` waits for the slowest stream. With `largest`, a stream that
   * lags behind loses its late rows. Default: `smallest`.
   */
  readonly watermark?: "smallest" | "largest";
  /** Aborting the signal stops the query after its current batch, like `stop()`. */
  readonly signal?: AbortSignal;
  /** Called after each batch. */
  readonly onProgress?: (progress: StreamProgress) => void;
}

/** A running query on a stream. */
export interface StreamQuery extends AsyncDisposable {
  /** Stays the same when the query continues from its checkpoint. */
  readonly id: string;
  readonly lastProgress: StreamProgress | undefined;
  /** The reports about all batches from now on. A slow reader gets the last 100. Ends with the query, and throws its error. */
  readonly progress: AsyncIterable<StreamProgress>;
  /** Resolves when the query has stopped. Rejects if it failed. */
  readonly finished: Promise<void>;
  /** Resolves when all rows that exist now are processed. Rejects if the query fails. */
  processAllAvailable(): Promise<void>;
  /** Finishes the current batch and stops. Rejects if the query failed. */
  stop(): Promise<void>;
}
