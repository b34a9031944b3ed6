// Runs the fallback of a plan that has failed, perhaps on a row that no reader needs.
import { warnOnce } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { fallbackOf } from "../../frame/session/fallback-plans.ts";
import type { QueryRun } from "../../frame/session/frame-engine.ts";
import { jsFunctionIds } from "../../frame/session/js-functions.ts";
import type { ColumnBatch } from "../../plan/column-batch.ts";
import { mayFailLate, nodesWithExtraRows } from "../../plan/content/extra-rows.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { FirstAttempt } from "./first-attempt.ts";

/** Runs work on a plan, and again on its fallback if that may avoid a failure. */
export async function runOrFallBack<T>(
  plan: ResolvedPlan,
  run: QueryRun,
  work: (plan: ResolvedPlan, run: QueryRun) => Promise<T>,
): Promise<T> {
  const fallback = fallbackOf(plan);
  if (fallback === undefined) return await work(plan, run);
  const first = new FirstAttempt();
  const attempt = { mayFailLate: mayFailLate(plan), onRowsTaken: first.makeFinal, onSuccess: first.makeFinal };
  try {
    return await first.run(() => work(plan, { ...run, attempt }));
  } catch (thrown) {
    if (first.isFinal || !isAvoidable(thrown, plan, run)) {
      first.makeFinal();
      throw thrown;
    }
    return await work(await fallback(), { ...run, attempt: { onSuccess: () => warnOfFallback(thrown) } });
  }
}

/** Like {@link runOrFallBack} for a result in batches. It can fall back until the first batch. */
export async function* streamOrFallBack(
  plan: ResolvedPlan,
  run: QueryRun,
  batchesOf: (plan: ResolvedPlan, run: QueryRun) => AsyncGenerator<ColumnBatch>,
): AsyncGenerator<ColumnBatch> {
  const { first, batches, attempt } = await runOrFallBack(plan, run, async (tried, own) => {
    const opened = batchesOf(tried, own);
    return { first: await opened.next(), batches: opened, attempt: own.attempt };
  });
  try {
    attempt?.onSuccess?.();
    if (first.done !== true) yield first.value;
    yield* batches;
  } finally {
    await batches.return(undefined);
  }
}

/** The errors that a value, a file or the number of rows can cause. */
const codesOfRows: ReadonlySet<DatasetErrorCode> = new Set([
  "division-by-zero",
  "overflow",
  "invalid-argument",
  "invalid-cast",
  "invalid-value",
  "type-mismatch",
  "schema-mismatch",
  "unsupported-type",
  "unreadable",
  "query-failed",
  "out-of-memory",
  "warning-as-error",
]);

function isAvoidable(thrown: unknown, plan: ResolvedPlan, { scope }: QueryRun): thrown is DatasetError {
  if (!(thrown instanceof DatasetError) || thrown.maybeApplied || scope.signal.aborted) return false;
  if (thrown.code !== "task-failed") return codesOfRows.has(thrown.code);
  // A user's function has thrown. A second run repeats its effects, so it needs a reason.
  return nodesWithExtraRows(plan).some((node) => jsFunctionIds(node).size > 0);
}

function warnOfFallback({ plainMessage }: DatasetError): void {
  const [error] = plainMessage.split("\n");
  const cause = `the query failed on a value that its result does not need (${error}), so it ran again with its filters first`;
  const effect =
    "a filter may then choose the rows of dropDuplicates, two uses of a frame may see different rows, and a window may ignore an earlier sort";
  warnOnce("TUTTI_VARYING_ROWS", `${cause}; ${effect}; filter before the step that fails, or use tryCast`);
}
