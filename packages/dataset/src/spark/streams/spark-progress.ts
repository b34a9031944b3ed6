import type { SourceProgress, StreamProgress } from "../../frame/streams/stream-progress.ts";

/** The fields that we use of Spark's `StreamingQueryProgress`. */
interface SparkReport {
  readonly batchId: number;
  readonly durationMs: Readonly<Record<string, number | undefined>>;
  readonly eventTime?: { readonly watermark?: string };
  readonly stateOperators: readonly {
    readonly operatorName: string;
    readonly numRowsTotal: number;
    readonly numRowsDroppedByWatermark: number;
    readonly commitTimeMs: number;
  }[];
  readonly sources: readonly SparkSource[];
}

interface SparkSource {
  readonly description: string;
  readonly numInputRows: number;
  readonly inputRowsPerSecond: number | string;
  readonly startOffset?: unknown;
  readonly endOffset?: unknown;
  readonly latestOffset?: unknown;
}

/** Converts a report of Spark. undefined: it reports that the query is idle. */
export function progressOf(json: string, isFirst: boolean): StreamProgress | undefined {
  const { batchId, durationMs: ms, eventTime, stateOperators, sources } = JSON.parse(json) as SparkReport;
  if (ms["addBatch"] === undefined) return undefined;
  const phases = (...names: readonly string[]): number => sumOf(names, (name) => ms[name] ?? 0);
  const inputRows = sumOf(sources, (one) => one.numInputRows);
  const durationMs = phases("triggerExecution");
  // Spark's watermark starts in 1970.
  const watermarkMs = Date.parse(eventTime?.watermark ?? "");
  return {
    batch: batchId,
    inputRows,
    inputRowsPerSecond: isFirst ? undefined : sumOf(sources, (one) => Number(one.inputRowsPerSecond) || 0),
    processedRowsPerSecond: (inputRows * 1000) / Math.max(1, durationMs),
    lateRows: sumOf(stateOperators, (one) => one.numRowsDroppedByWatermark),
    sources: sources.map(sourceOf),
    watermark: watermarkMs > 0 ? new Date(watermarkMs) : undefined,
    stateRows: Object.fromEntries(
      stateOperators.map((one, index) => [`${one.operatorName} ${index}`, one.numRowsTotal]),
    ),
    durationMs,
    phasesMs: {
      read: phases("latestOffset", "getOffset", "getBatch"),
      write: phases("queryPlanning", "addBatch"),
      state: sumOf(stateOperators, (one) => one.commitTimeMs),
      log: phases("walCommit", "commitOffsets"),
    },
  };
}

function sourceOf({ description, numInputRows, ...offsets }: SparkSource): SourceProgress {
  const [startOffset, endOffset, latest] = [offsets.startOffset, offsets.endOffset, offsets.latestOffset].map(
    (offset): unknown => (typeof offset === "string" ? JSON.parse(offset) : (offset ?? null)),
  );
  const lag = description.startsWith("Kafka") && latest !== null ? totalOf(latest) - totalOf(endOffset) : undefined;
  return { name: description, inputRows: numInputRows, startOffset, endOffset, lag, badRecords: 0, missingFiles: 0 };
}

/** Adds up the offsets of all topics and partitions. */
function totalOf(offsets: unknown): number {
  return typeof offsets === "number" ? offsets : sumOf(Object.values(offsets ?? {}), totalOf);
}

function sumOf<T>(items: readonly T[], count: (item: T) => number): number {
  return items.reduce((sum, item) => sum + count(item), 0);
}
