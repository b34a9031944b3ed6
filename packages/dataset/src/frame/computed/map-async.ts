import { DatasetError } from "../../base/dataset-error.ts";
import { optionChecker, type OptionChecker } from "../../base/option-checker.ts";
import { shorten } from "../../base/shorten.ts";

/** Options of `mapAsync`. */
export interface MapAsyncOptions {
  /** Maximum number of calls in flight. Default: 16. */
  readonly concurrency?: number;
}

/** Options of `mapBatchesAsync`. */
export interface MapBatchesAsyncOptions extends MapAsyncOptions {
  /** Maximum number of rows in one call. Default: 1,000. */
  readonly batchSize?: number;
}

/** The second argument of an asynchronous function over rows. */
export interface AsyncCall {
  /** Aborts when another call has failed, or when the query is aborted. */
  readonly signal: AbortSignal;
}

type AnyRow = Record<string, unknown>;

/** An asynchronous step with checked options. */
export interface AsyncStep extends Required<MapBatchesAsyncOptions> {
  readonly method: string;
  readonly call: (rows: readonly AnyRow[], call: AsyncCall) => Promise<unknown>;
}

const checkRowOptions: OptionChecker<MapAsyncOptions> = optionChecker<MapAsyncOptions>(
  { concurrency: true },
  { bare: "concurrency" },
);
const checkBatchOptions: OptionChecker<MapBatchesAsyncOptions> = optionChecker<MapBatchesAsyncOptions>(
  { concurrency: true, batchSize: true },
  { bare: "concurrency" },
);

type AsyncFunction = (input: unknown, call: AsyncCall) => unknown;

export function rowStep(fn: AsyncFunction, options: MapAsyncOptions | undefined): AsyncStep {
  const { concurrency } = checkRowOptions("mapAsync", options);
  return checked({ method: "mapAsync", call: async ([row], call) => [await fn(row, call)], batchSize: 1 }, concurrency);
}

export function batchStep(fn: AsyncFunction, options: MapBatchesAsyncOptions | undefined): AsyncStep {
  const { concurrency, batchSize = 1_000 } = checkBatchOptions("mapBatchesAsync", options);
  return checked(
    { method: "mapBatchesAsync", call: async (rows, call) => await fn(rows, call), batchSize },
    concurrency,
  );
}

function checked(step: Omit<AsyncStep, "concurrency">, concurrency: number = 16): AsyncStep {
  for (const [name, value] of Object.entries({ concurrency, batchSize: step.batchSize })) {
    if (value !== Infinity && !(Number.isSafeInteger(value) && value > 0))
      throw new DatasetError(
        "invalid-argument",
        `${step.method}: ${name} must be a positive integer, got ${shorten(value)}`,
      );
  }
  return { ...step, concurrency };
}
