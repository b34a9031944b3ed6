/** A finished batch of a stream. */
export interface StreamBatchReport {
  /** Number of the batch. */
  readonly batch: number;
  /** Number of its input rows. */
  readonly rowCount: number;
  /** Duration of the batch. */
  readonly durationMs: number;
  /** Its end, in milliseconds since 1970. */
  readonly endedAtMs: number;
}

/**
 * State of a query on a stream, for the web page and its metrics. Counts are totals since the query started.
 */
export interface StreamReport {
  /** Id of the query. It stays the same when the query continues from its checkpoint. */
  readonly stream: string;
  /** Name of the query, for people. undefined: it has none. */
  readonly name?: string | undefined;
  /** The call that has started it, such as `writeTo at clicks.ts:12`. */
  readonly label?: string | undefined;
  /** Its work since `sinceMs`, in milliseconds since 1970, such as `writing`. undefined: nobody has asked. */
  readonly phase?: { readonly name: string; readonly sinceMs: number } | undefined;
  /** Input that no finished batch has. undefined: it is unknown. */
  readonly lag?: number | undefined;
  /** The message of the error that has ended the query. */
  readonly error?: string | undefined;
  /** The last few batches, oldest first. */
  readonly lastBatches?: readonly StreamBatchReport[];
  /** `lost`: the process of the query cannot be reached. */
  readonly state: "running" | "finished" | "failed" | "lost";
  /** Number of finished batches. */
  readonly batchCount: number;
  /** Number of input rows. */
  readonly rowCount: number;
  /** Rows that came too late and were ignored. */
  readonly lateRowCount: number;
  /** Rows that the query keeps for later batches. */
  readonly storedRowCount: number;
  /** New rows per second in the last batch. */
  readonly rowsPerSecond: number;
  /** Duration of the last batch. */
  readonly batchMs: number;
  /** Event time up to which windows are closed. undefined: there is none. */
  readonly watermarkMs: number | undefined;
}
