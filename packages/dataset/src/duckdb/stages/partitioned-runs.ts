import type { Executor, JobGraph } from "@tutti/runtime";
import type { StagedRows } from "../../frame/session/frame-engine.ts";
import type { ColumnBatch } from "../../plan/types/column-batch.ts";
import { retryLostOutputs } from "../../base/queries/retry-lost-outputs.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { walkPlan } from "../../plan/nodes/walk-plan.ts";
import { withWantedKeys } from "../../plan/passes/content/wanted-keys.ts";
import { cutPlan } from "../../plan/stages/cut-plan.ts";
import { fixTime } from "../../plan/passes/fix-time.ts";
import type { LeafPlan, PhysicalPlan } from "../../plan/stages/physical-plan.ts";
import { plannedLines, sourcesOf } from "../profile/profile-query.ts";
import type { PlanSource } from "../profile/plan-lines.ts";
import { fromEngine } from "../connection/engine-error.ts";
import { openFragmentDirectory } from "../../files/fragment-directory.ts";
import { parquetOf, writePieces } from "./parquet-pieces.ts";
import { throwIfAborted } from "../../base/aborted.ts";
import type { EngineHost } from "./engine-host.ts";
import type { PartitionedOptions } from "./engine-options.ts";
import { cutRows } from "./cut-rows.ts";
import { exchangeColumns } from "../sql/exchange-columns.ts";
import { filesOfTasks, type CopiedFile, type CopyTarget, type WrittenFiles } from "../write/copy-files.ts";
import { jobOfStages, runStages, type LeafSplit } from "./run-stages.ts";
import type { LeafPart } from "./fragment.ts";
import { withLending, type Lending } from "./lending.ts";
import { hasLoan, remotePartOf } from "./remote-part.ts";
import type { AttemptRun } from "../run/attempt.ts";
import { plannedTableOf } from "../tables/open-tables.ts";
import type { Staging } from "../tables/stage-rows.ts";
import type { LeafGuard } from "../sql/compile-plan.ts";
import { splitRange, splitScan, splitStored } from "./split-leaf.ts";
import { withSharedTables } from "./shared-tables.ts";

export interface PartitionedRuns {
  /** Cuts a plan into stages. undefined: the plan runs as a single stage. `isGathered`: one task has the result. */
  readonly cut: (plan: ResolvedPlan, run: AttemptRun, isGathered?: boolean) => Promise<PhysicalPlan | undefined>;
  readonly run: (plan: PhysicalPlan, run: AttemptRun) => AsyncGenerator<ColumnBatch>;
  /** The tasks of the last stage write files. */
  readonly copy: (plan: PhysicalPlan, target: CopyTarget, run: AttemptRun) => Promise<WrittenFiles>;
  /** The tasks of the last stage write to the sink of a table. */
  readonly stage: (plan: PhysicalPlan, staging: Staging, run: AttemptRun) => Promise<StagedRows>;
}

/** Runs plans in stages on an executor. */
export function createPartitionedRuns(options: PartitionedOptions, host: EngineHost): PartitionedRuns {
  const sliceCount = (): number => options.partitionCount ?? Math.max(2, options.executor().slotCount);

  const split = async (
    leaf: LeafPlan,
    run: AttemptRun,
    { lending, guard }: { readonly lending: Lending; readonly guard: LeafGuard | undefined },
  ): Promise<LeafSplit> => {
    const count = sliceCount();
    if (leaf.kind === "range") return { kind: "queries", parts: splitRange(leaf, count).map((query) => ({ query })) };
    const stored = leaf.kind === "local" ? await splitStored(leaf, { run, count, isRemote: host.isRemote }) : undefined;
    if (stored !== undefined)
      return Array.isArray(stored) ? { kind: "queries", parts: stored.map((query) => ({ query })) } : stored;
    if (leaf.kind !== "scan" || plannedTableOf(leaf.scan)?.rows?.isLocal === true)
      return { kind: "pieces", pieces: await host.execute(leaf, cutRows(leaf.schema, count, host.taskOptions), run) };
    const { rows } = plannedTableOf(leaf.scan) ?? {};
    if (rows !== undefined) {
      const own = rows.splits.map(({ part }): LeafPart => ({ split: { part } }));
      return { kind: "queries", parts: own.length === 0 ? [{}] : own, reader: rows.reader };
    }
    const parts = await host.withConnection(async (connection) => {
      const found = await host.find(leaf.scan, connection);
      const isFine = options.mode === "always";
      if (found.isCopied && found.remoteBytes === undefined) return undefined;
      // The masters store a detached job, and so would store the credentials.
      if ((lending.isOff || options.executor().isDetached === true) && hasLoan(found)) return undefined;
      const reading = { columns: leaf.schema.map(({ name }) => name), engine: connection, loginOf: lending.loginOf };
      return await Promise.all(
        (await splitScan(leaf, found, { connection, count, isFine, guard })).map(async (part): Promise<LeafPart> => ({
          query: part.query,
          remote: await remotePartOf(part, found, reading),
        })),
      );
    }, run.scope);
    if (parts !== undefined) return { kind: "queries", parts };
    return { kind: "pieces", pieces: await host.execute(leaf, cutRows(leaf.schema, count, host.taskOptions), run) };
  };

  const jobOf = async (
    physical: PhysicalPlan,
    run: AttemptRun,
    { target, lending }: { readonly target: CopyTarget | Staging | undefined; readonly lending: Lending },
  ): Promise<JobGraph> => {
    throwIfAborted(run.scope.signal);
    // A restart finds a detached job by its SQL, which must not depend on who watches.
    const isProfiled =
      run.scope.profiler !== undefined && (options.executor().isDetached !== true || run.isAnalyzed === true);
    return await withSharedTables(host, run, (withTables) =>
      jobOfStages(
        physical,
        {
          taskOptions: host.taskOptions,
          isRemote: options.executor().isRemote,
          fieldsOf: isProfiled ? (leaf) => fieldsOf(leaf, { run, host }) : undefined,
          sliceCount: sliceCount(),
          skewedRowsMin: options.skewedRowsMin,
          compile: (one, isWide) =>
            host.withConnection(
              (connection) => host.compile(one, connection, { isWide, isLabeled: isProfiled }),
              run.scope,
            ),
          split: async (leaf, guard) => split(await withTables(leaf), run, { lending, guard }),
        },
        target,
      ),
    );
  };

  /** Returns the results of the tasks of the last stage. */
  const runJob = async (
    physical: PhysicalPlan,
    run: AttemptRun,
    target?: CopyTarget | Staging,
  ): Promise<readonly (readonly unknown[])[]> => {
    try {
      return await withLending(run.scope.signal, (lending) =>
        retryLostOutputs(async () =>
          runStages(await jobOf(physical, run, { target, lending }), {
            ...run,
            physical,
            executor: options.executor(),
          }),
        ),
      );
    } catch (thrown) {
      throwIfAborted(run.scope.signal);
      throw fromEngine(thrown);
    }
  };

  return {
    async cut(plan, run, isGathered = false) {
      // Rows that workers keep would have to come to the driver for a single stage.
      const isOnWorkers = [...run.local.values()].some((rows) => "partitions" in rows);
      const isAuto = options.mode === "auto" && !isOnWorkers;
      if (isAuto && !isSpread(options.executor(), plan)) return undefined;
      const wanted = withWantedKeys(plan);
      const sizes = await sizesOf(wanted, run, host);
      const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
      if (isAuto && total < options.bytesMin) return undefined;
      const { broadcastBytesMax } = options;
      run.scope.profiler?.setPlanned(plannedLines(plan));
      return cutPlan(fixTime(wanted, BigInt(Date.now()) * 1000n), {
        broadcastBytesMax,
        isGathered,
        bytesOf: (leaf) => (leaf.kind === "shared" ? Infinity : (sizes.get(keyOf(leaf)) ?? Infinity)),
      });
    },
    async *run(physical, run) {
      yield* readResult(await runJob(physical, run), physical, { run: { ...run, onProgress: undefined }, host });
    },
    copy: async (physical, target, run) =>
      filesOfTasks((await runJob(physical, run, target)).flat() as CopiedFile[], target.form),
    async stage(physical, staging, run) {
      const staged = (await runJob(physical, run, staging)).flat() as StagedRows[];
      const rowCount = staged.reduce((sum, one) => sum + one.rowCount, 0);
      return { results: staged.flatMap((one) => one.results), rowCount };
    },
  };
}

/**
 * True if tasks run in other processes, or if threads can share the splits of a table, which JavaScript reads.
 * Otherwise the one engine of this process is faster, because it shuffles no rows.
 */
function isSpread({ isRemote, slotCount }: Executor, plan: ResolvedPlan): boolean {
  if (slotCount < 2 || isRemote) return slotCount > 1;
  let hasSplits = false;
  walkPlan(plan, (one) => {
    hasSplits ||= one.kind === "scan" && (plannedTableOf(one.scan)?.rows?.splits.length ?? 0) > 1;
  });
  return hasSplits;
}

interface ResultParts {
  readonly run: AttemptRun;
  readonly host: EngineHost;
}

async function fieldsOf(leaf: LeafPlan, { run, host }: ResultParts): Promise<PlanSource["columns"]> {
  if (leaf.kind !== "scan" || leaf.scan.format !== "csv") return {};
  const found = await host.withConnection((connection) => host.find(leaf.scan, connection), run.scope);
  return sourcesOf(leaf, new Map([[leaf.scan, found]]))[0]?.columns ?? {};
}

async function* readResult(
  blocks: readonly (readonly unknown[])[],
  { stages }: PhysicalPlan,
  { run, host }: ResultParts,
): AsyncGenerator<ColumnBatch> {
  const schema = stages.at(-1)?.schema ?? [];
  const directory = await openFragmentDirectory(host.taskOptions.spillDirectory);
  try {
    const files = await writePieces(blocks, { directory: directory.path, name: "result" });
    if (files.length === 0) return;
    yield* host.stream({ sql: `SELECT ${exchangeColumns(schema)} FROM ${parquetOf(files)}`, schema }, run);
  } finally {
    await directory.remove();
  }
}

/** Estimates the sizes of leaves without reading them. Leaves without an estimate are missing. */
async function sizesOf(plan: ResolvedPlan, run: AttemptRun, host: EngineHost): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  const leaves: LeafPlan[] = [];
  walkPlan(plan, (one) => {
    if (one.kind === "scan" || one.kind === "local" || one.kind === "range") leaves.push(one);
  });
  for (const leaf of leaves) {
    if (leaf.kind === "scan") sizes.set(keyOf(leaf), await scanBytes(leaf, { run, host }));
    if (leaf.kind === "local") {
      const rows = run.local.get(leaf.attachment.id);
      sizes.set(
        keyOf(leaf),
        rows && !rows.columns ? rows.bytes : (rows?.rowCount ?? 0) * valueBytes * leaf.schema.length,
      );
    }
    if (leaf.kind === "range")
      sizes.set(keyOf(leaf), Math.abs((Number(leaf.end) - Number(leaf.start)) / Number(leaf.step)) * valueBytes);
  }
  return sizes;
}

/** Estimated size of a value in memory. */
const valueBytes = 16;

function keyOf({ schema, ...leaf }: LeafPlan): string {
  return JSON.stringify([leaf, schema.map(({ name }) => name)]);
}

/** Estimates the size of the columns that are read. */
async function scanBytes(
  { scan, schema }: Extract<ResolvedPlan, { kind: "scan" }>,
  { run, host }: ResultParts,
): Promise<number> {
  const { bytes, columns } = await host.withConnection((connection) => host.find(scan, connection), run.scope);
  const share = scan.format === "parquet" && columns.length > 0 ? schema.length / columns.length : 1;
  return bytes * share;
}
