import type { DataFrame, QueryOptions, TableSink } from "@tutti/dataset";
import { isOnSpark } from "@tutti/dataset/internal";
import { maintain } from "./maintain.ts";
import { commit, confirmationsOf, type Outcome } from "./commit.ts";
import { retryConflicts } from "./conflicts.ts";
import { notATable, type DeltaLog } from "../log/delta-log.ts";
import type { DeltaCommit } from "./operation-options.ts";
import { beginChange, deltaJar, type SparkChange } from "../spark/spark-change.ts";
import { checkWritable } from "../log/table-features.ts";
import { isSerializable } from "../log/table-properties.ts";
import { createTransaction, type Operation, type Summary, type Transaction } from "./transaction.ts";

/** Commits a transaction, and then does the maintenance that is due. */
export async function runTransaction<Metrics extends object>(
  transaction: Transaction,
  plan: () => Promise<Summary<Metrics>>,
): Promise<Outcome<Metrics>> {
  const outcome = await commit(transaction, plan);
  if (outcome.version !== undefined) await maintain(transaction, outcome.version);
  return outcome;
}

/**
 * Plans and commits a transaction, and starts again on the latest version after a conflict. `first` replaces the first
 * transaction.
 */
export async function repeatTransaction<Metrics extends object>(
  operation: Operation,
  plan: (transaction: Transaction) => Promise<Summary<Metrics>>,
  first?: Transaction,
): Promise<DeltaCommit & Metrics> {
  const {
    log,
    job: { signal },
  } = operation;
  const prepared = first === undefined ? [] : [first];
  const begin = async (): Promise<Transaction> => {
    const base = await log.latest(signal);
    if (base === undefined) throw notATable(log.root);
    checkWritable(base, log.root);
    return createTransaction(operation, { base, metadata: base.metadata });
  };
  const attempt = async (isLast: boolean): Promise<DeltaCommit & Metrics> => {
    const transaction = prepared.pop() ?? (await begin());
    const { version = transaction.base?.version ?? 0, metrics } = await runTransaction(transaction, async () => {
      const summary = await plan(transaction);
      // Earlier attempts try to include the appended rows.
      transaction.precedesBlindAppends =
        isLast && ["DELETE", "UPDATE"].includes(summary.name) && !isSerializable(transaction.metadata);
      return summary;
    });
    return { version, ...metrics };
  };
  return await retryConflicts(attempt, signal);
}

export interface OperationCall<T> {
  readonly log: DeltaLog;
  /** On Spark, the source of a merge. */
  readonly input: DataFrame;
  readonly options: QueryOptions;
  /** Set if the operation changes rows, so that a restarted detached program must not repeat it. */
  readonly kind?: string;
  /** Replaces the work if the frame belongs to `connectSpark`. */
  readonly onSpark: (change: SparkChange) => Promise<T>;
}

/**
 * Runs work as a write of a frame's context. So it has one timeout, ends with the context, and knows the versions from
 * which the frame was computed, if that is cached.
 */
export async function runOperation<T>(
  { log, input, options, kind, onSpark }: OperationCall<T>,
  work: (operation: Operation) => Promise<T>,
): Promise<T> {
  const { signal, timeoutMs, onProgress } = options;
  const operation: NonNullable<TableSink["operation"]> = { kind, options };
  const sink: TableSink = {
    ...confirmationsOf(log),
    name: log.root,
    announcesChanges: true,
    operation,
    begin: async (job) => void (operation.result = await work({ log, job, onProgress })),
    spark: {
      jar: deltaJar,
      async write(job, writer) {
        operation.result = await retryConflicts(
          async () => await onSpark(await beginChange({ root: log.root, job, writer })),
          job.signal,
        );
        return 0;
      },
    },
  };
  const limits = { ...(signal && { signal }), ...(timeoutMs !== undefined && { timeoutMs }) };
  if (isOnSpark(input)) await input.write.mode("append").to(sink, { ...limits, ...(onProgress && { onProgress }) });
  else await input.limit(0).write.mode("append").to(sink, limits);
  return operation.result as T;
}
