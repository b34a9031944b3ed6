import type { DataFrame, FrameSource, QueryOptions, Shape } from "@tutti/dataset";
import { isOnSpark } from "@tutti/dataset/internal";
import { invalidArgument } from "../shared/check-store-options.ts";
import { valuesOf } from "./operations/assignments.ts";
import { changeRows, readTarget } from "./operations/change-rows.ts";
import {
  checkDelete,
  checkMerge,
  checkOptimize,
  checkProperties,
  checkRestore,
  checkUpdate,
  checkVacuum,
} from "./operations/check-operations.ts";
import { optimize } from "./operations/compact-files.ts";
import { deleteRows } from "./operations/delete-rows.ts";
import type { DeltaLog } from "./log/delta-log.ts";
import { checkLatest, type DeltaOptions } from "./delta-options.ts";
import { mergeRows } from "./operations/merge-rows.ts";
import type {
  DeltaCommit,
  DeltaDeleteOptions,
  DeltaMergeMetrics,
  DeltaMergeOptions,
  DeltaOptimizeMetrics,
  DeltaOptimizeOptions,
  DeltaRestoreMetrics,
  DeltaRestoreOptions,
  DeltaUpdateOptions,
  DeltaVacuumOptions,
} from "./operations/operation-options.ts";
import { restore } from "./operations/restore.ts";
import { repeatTransaction, runOperation, type OperationCall } from "./operations/run-operation.ts";
import { deleteOnSpark, mergeOnSpark, updateOnSpark } from "./spark/row-statements.ts";
import { optimizeOnSpark, restoreOnSpark, setPropertiesOnSpark, vacuumOnSpark } from "./spark/table-statements.ts";
import { columnOf, predicateOf, type Summary, type Transaction } from "./operations/transaction.ts";
import { vacuum } from "./operations/vacuum.ts";

/**
 * Changes of an existing table. Each is one commit, and starts again after a conflict, in at most ten attempts. `tutti`
 * runs its queries.
 */
export interface DeltaOperations {
  /** Inserts, updates and deletes rows by a join with a frame, which is computed once. SQL: `MERGE INTO`. */
  merge<S extends Shape>(source: DataFrame<S>, options: DeltaMergeOptions): Promise<DeltaCommit & DeltaMergeMetrics>;
  /** Changes the rows that meet a condition. SQL: `UPDATE`. */
  update(tutti: FrameSource, options: DeltaUpdateOptions): Promise<DeltaCommit & { readonly numUpdatedRows: number }>;
  /** Removes the rows that meet a condition. SQL: `DELETE FROM`. */
  delete(tutti: FrameSource, options: DeltaDeleteOptions): Promise<DeltaCommit & { readonly numDeletedRows: number }>;
  /** Compacts small files, without changing a row. SQL: `OPTIMIZE`. */
  optimize(tutti: FrameSource, options?: DeltaOptimizeOptions): Promise<DeltaCommit & DeltaOptimizeMetrics>;
  /**
   * Removes the files that no version within the retention needs, without a commit. Returns their relative paths. SQL:
   * `VACUUM`.
   */
  vacuum(tutti: FrameSource, options?: DeltaVacuumOptions): Promise<readonly string[]>;
  /**
   * Brings back the rows, columns and properties of an earlier version. Fails with `not-found` if one of its files is
   * gone. SQL: `RESTORE`.
   */
  restore(tutti: FrameSource, options: DeltaRestoreOptions): Promise<DeltaCommit & DeltaRestoreMetrics>;
  /**
   * Sets properties such as `delta.autoOptimize.autoCompact`. null removes one. SQL: `ALTER TABLE … SET TBLPROPERTIES`.
   */
  setProperties(
    tutti: FrameSource,
    properties: Readonly<Record<string, string | null>>,
    options?: QueryOptions,
  ): Promise<DeltaCommit>;
}

export function createOperations(log: DeltaLog, table: DeltaOptions): DeltaOperations {
  const inputOf = (caller: string, tutti: FrameSource): DataFrame => {
    checkLatest(table);
    if (typeof tutti?.rangeFrame === "function") return tutti.rangeFrame(0) as unknown as DataFrame;
    throw invalidArgument(`${caller}: the first argument must be a context, as in table.${caller}(tutti, { … })`);
  };
  const run = <Metrics extends object>(
    call: Omit<OperationCall<DeltaCommit & Metrics>, "log">,
    plan: (transaction: Transaction) => Promise<Summary<Metrics>>,
  ): Promise<DeltaCommit & Metrics> =>
    runOperation({ ...call, log }, (operation) => repeatTransaction(operation, plan));
  return {
    async merge(source, options) {
      checkLatest(table);
      if (typeof source?.selectExpr !== "function")
        throw invalidArgument("merge: the first argument must be a frame, as in table.merge(frame, { on, … })");
      checkMerge(options);
      // The alias makes it another frame, so that a cache of the caller stays. On Spark, Delta keeps the source itself.
      const aliased = source.alias("source") as unknown as DataFrame;
      const input = isOnSpark(source) ? aliased : aliased.cache();
      const plan = { ...options, mergeSchema: table.mergeSchema === true };
      try {
        return await run(
          { input, options, kind: "merge", onSpark: (change) => mergeOnSpark(change, plan) },
          (transaction) => mergeRows(transaction, input, plan),
        );
      } finally {
        // A failure here must not hide the outcome of the commit.
        await input.unpersist().catch(() => undefined);
      }
    },
    async update(tutti, options) {
      const input = inputOf("update", tutti);
      checkUpdate(options);
      return await run(
        { input, options, kind: "update", onSpark: (change) => updateOnSpark(change, options) },
        (transaction) => updateRows(transaction, options),
      );
    },
    async delete(tutti, options) {
      const input = inputOf("delete", tutti);
      checkDelete(options);
      return await run(
        { input, options, kind: "delete", onSpark: (change) => deleteOnSpark(change, options) },
        async (transaction) => {
          const numDeletedRows = await deleteRows(transaction, options.where, options.targetAlias);
          return { name: "DELETE", parameters: predicateOf(options.where), metrics: { numDeletedRows } };
        },
      );
    },
    async optimize(tutti, options = {}) {
      checkOptimize(options);
      return await run(
        { input: inputOf("optimize", tutti), options, onSpark: (change) => optimizeOnSpark(change, options) },
        (transaction) => optimize(transaction, options),
      );
    },
    async vacuum(tutti, options = {}) {
      checkVacuum(options);
      return await runOperation(
        { log, input: inputOf("vacuum", tutti), options, onSpark: (change) => vacuumOnSpark(change, options) },
        (operation) => vacuum(operation, options),
      );
    },
    async restore(tutti, options = {}) {
      const input = inputOf("restore", tutti);
      checkRestore(options);
      return await run(
        { input, options, kind: "restore", onSpark: (change) => restoreOnSpark(change, options) },
        (transaction) => restore(transaction, options),
      );
    },
    async setProperties(tutti, properties, options = {}) {
      const input = inputOf("setProperties", tutti);
      checkProperties(properties, options);
      return await run<object>(
        { input, options, onSpark: (change) => setPropertiesOnSpark(change, properties) },
        async (transaction) => {
          const entries = Object.entries({ ...transaction.metadata.configuration, ...properties }).filter(
            ([, value]) => value !== null,
          );
          transaction.metadata = { ...transaction.metadata, configuration: Object.fromEntries(entries) };
          return { name: "SET TBLPROPERTIES", parameters: { properties: JSON.stringify(properties) }, metrics: {} };
        },
      );
    },
  };
}

async function updateRows(
  transaction: Transaction,
  { where, set, targetAlias: alias = "target" }: DeltaUpdateOptions,
): Promise<Summary<{ readonly numUpdatedRows: number }>> {
  const { log, job, base } = transaction;
  const values = valuesOf(transaction, set, { alias, isUpdate: true });
  const files = await log.filesOf(base, job.signal);
  const rows = readTarget(transaction, files).alias(alias).filter(columnOf<boolean>(where));
  const { update } = await changeRows(transaction, files, [
    { rows, clauses: [{ action: "update", condition: undefined, values }] },
  ]);
  return { name: "UPDATE", parameters: predicateOf(where), metrics: { numUpdatedRows: update } };
}
