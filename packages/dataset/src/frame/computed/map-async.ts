import { setMaxListeners } from "node:events";
import { DatasetError } from "../../base/dataset-error.ts";
import { optionChecker, type OptionChecker } from "../../base/option-checker.ts";
import { throwIfAborted } from "../../base/aborted.ts";
import { shorten } from "../../base/shorten.ts";
import { untilAborted } from "../session/query-signal.ts";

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

/** Calls a function for all rows, and returns its results in their order. After a failure, starts no more calls. */
export async function runAsyncStep(
  rows: readonly AnyRow[],
  { method, call, batchSize, concurrency }: AsyncStep,
  outer: AbortSignal | undefined,
): Promise<AnyRow[]> {
  const size = Math.min(batchSize, rows.length);
  const results = Array.from({ length: size === 0 ? 0 : Math.ceil(rows.length / size) }, (): readonly AnyRow[] => []);
  const failure = new AbortController();
  const signal = outer === undefined ? failure.signal : AbortSignal.any([outer, failure.signal]);
  setMaxListeners(0, signal);
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < results.length && !signal.aborted) {
      const index = next++;
      const input = rows.slice(index * size, (index + 1) * size);
      const output = await call(input, { signal }).catch((cause: unknown) => {
        const what = batchSize === 1 ? shorten(input[0]) : `${input.length} rows`;
        throw new DatasetError("task-failed", `the function of ${method} failed for ${what}: ${String(cause)}`, {
          cause,
        });
      });
      results[index] = rowsIn(output, method);
    }
  };
  try {
    await untilAborted(() => Promise.all(Array.from({ length: Math.min(concurrency, results.length) }, work)), outer);
  } catch (thrown) {
    failure.abort(thrown);
    throwIfAborted(outer);
    throw thrown;
  }
  throwIfAborted(outer);
  return results.flat();
}

function rowsIn(output: unknown, method: string): readonly AnyRow[] {
  const isList = typeof output === "object" && output !== null && Symbol.iterator in output;
  const rows = isList ? [...(output as Iterable<unknown>)] : undefined;
  const wrong = rows?.findIndex(
    (row) => typeof row !== "object" || row === null || Array.isArray(row) || row instanceof Promise,
  );
  if (rows !== undefined && wrong === -1) return rows as readonly AnyRow[];
  const wanted = method === "mapAsync" ? "an object; to drop or add rows, use mapBatchesAsync" : "an array of objects";
  throw new DatasetError(
    "type-mismatch",
    `the function of ${method} returned ${shorten(rows === undefined ? output : rows[wrong ?? 0])}, but must resolve to ${wanted}`,
  );
}
