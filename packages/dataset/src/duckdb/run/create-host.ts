import { QueryScope } from "../../base/queries/query-scope.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import { computesDecimals } from "../../plan/traits/late-failures.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { nodesOf } from "../../plan/nodes/walk-plan.ts";
import { mayRewrite } from "../../plan/passes/rewrites/may-rewrite.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fromEngine } from "../connection/engine-error.ts";
import { useConnection } from "../connection/engine-instance.ts";
import { lendJsFunctions } from "../connection/js-plan-functions.ts";
import { batchesOf, openQuery } from "../connection/read-chunks.ts";
import { profileQuery } from "../profile/profile-query.ts";
import type { ScanFinder } from "../scan/scan-finder.ts";
import type { FoundScan } from "../scan/scan-format.ts";
import { compilePlan } from "../sql/compile-plan.ts";
import type { Compile, EngineHost, SqlSource } from "../stages/engine-host.ts";
import { plannedTableOf } from "../tables/open-tables.ts";
import { isLargeParquet, withTopRowShortcuts, type TopRowTools } from "../top-rows/top-row-shortcuts.ts";
import type { AttemptRun } from "./attempt.ts";
import type { ContextConnections } from "./context-connections.ts";
import { dataSourcesOf, openLeaves } from "./open-leaves.ts";

/** The engine measures a scan of text files in blocks of bytes. SQL that is already compiled may have such a scan. */
function countsRows(source: SqlSource): boolean {
  if (!("kind" in source)) return false;
  return nodesOf(source).every((node) => node.kind !== "scan" || ["parquet", "table"].includes(node.scan.format));
}

/** Runs statements on the connections of a context. Each has its own connection, which ends with it. */
export function createHost(connections: ContextConnections, scans: ScanFinder): EngineHost {
  const { connect, tableOf, taskOptions, isRemote } = connections;
  const find: EngineHost["find"] = async (scan, connection) =>
    plannedTableOf(scan)?.found ?? (await scans.find(scan, connection));
  const compile: Compile = async (plan, connection, options = {}) => {
    const { attempt, onSmallResult, run } = options;
    if (run !== undefined) lendJsFunctions(plan, connection);
    const { leaf, scans: found } = await openLeaves(plan, { connection, run, find, tableOf, attempt });
    if (hasSmallResult(plan, found)) onSmallResult?.();
    const onRewrite = attempt?.mayGuess("rewrites") === true ? () => void attempt.guess("rewrites") : undefined;
    const rewriter = onRewrite && mayRewrite(plan) ? await import("./rewrite-by-statistics.ts") : undefined;
    const rewritten =
      (await rewriter?.rewriteByStatistics(plan, { found, run, tableOf, connection, onRewrite })) ?? plan;
    const cacheOf: TopRowTools["cacheOf"] = (id) => {
      const rowCount = run?.keptRowCount?.(id);
      return rowCount === undefined ? undefined : { table: tableOf(id), rowCount };
    };
    const isLarge = (scan: ScanNode): boolean => isLargeParquet(found.get(scan));
    const shortened = await withTopRowShortcuts(rewritten, { isLarge, cacheOf, connection, onGroups: onRewrite });
    const isNarrow =
      attempt !== undefined && nodesOf(shortened).some(computesDecimals) && attempt.guess("narrowDecimals");
    const onExtraRows = attempt?.mayGuess("extraValues") === true ? () => void attempt.guess("extraValues") : undefined;
    const profiler = run?.scope.profiler;
    if (profiler !== undefined)
      await profileQuery(connection, { plan, scans: found, profiler, spillDirectory: taskOptions.spillDirectory });
    const isLabeled = options.isLabeled ?? profiler !== undefined;
    return compilePlan(shortened, { leaf, isLabeled, isWide: options.isWide ?? !isNarrow }, onExtraRows);
  };
  const withConnection: EngineHost["withConnection"] = (use, scope) => useConnection(connect(scope), use);

  /** Compiles a statement and starts it. */
  const start = async <T>(source: SqlSource, { connection, run, use }: StartParts<T>): Promise<T> => {
    const { attempt, keepsAllRows = false } = run;
    if (run.onProgress !== undefined) await connection.followProgress(run.onProgress, countsRows(source));
    let isSmall = false;
    const onSmallResult = (): void => void (isSmall = true);
    const sql = "kind" in source ? await compile(source, connection, { attempt, onSmallResult, run }) : source.sql;
    // Tells regular expressions in JavaScript when they must stop.
    if (run.scope.deadline < Infinity && sql.includes("tutti_deadline()"))
      await connection.run(`SET VARIABLE tutti_deadline = ${Math.ceil(run.scope.deadline)}`);
    return await use(sql, connection, keepsAllRows && (isSmall || attempt.hasGuessed()));
  };
  const execute: EngineHost["execute"] = (plan, use, run) =>
    withConnection((connection) => start(plan, { connection, run, use }), run.scope);

  return {
    taskOptions,
    isRemote,
    withConnection,
    find,
    compile,
    execute,
    keep: (plan, id, run) =>
      execute(plan, (query, connection) => connection.run(`CREATE TABLE ${tableOf(id)} AS ${query}`), run),
    async drop(ids) {
      const sql = ids.map((id) => `DROP TABLE IF EXISTS ${tableOf(id)}`).join(";");
      await withConnection((connection) => connection.run(sql), QueryScope.root());
    },
    async *stream(source, run, isShort = false) {
      const mayPrepare = isShort && run.scope.profiler === undefined && "kind" in source && isPreparable(source);
      const connection = await connect(run.scope);
      try {
        const opened = await start(source, {
          connection,
          run,
          use: (sql, _, isWhole) =>
            openQuery(sql, source.schema, { connection, isShort: isShort || isWhole, mayPrepare }),
        });
        yield* batchesOf(opened);
      } catch (thrown) {
        connection.throwIfEnded();
        throw fromEngine(thrown);
      } finally {
        await connection.close();
      }
    },
  };
}

/** The engine plans a query twice to stream it, which takes longer than to read a text file of this size. */
const smallFileBytesMax = 1024 * 1024;

function hasSmallResult(plan: ResolvedPlan, scans: ReadonlyMap<ScanNode, FoundScan>): boolean {
  if (plan.kind === "project" || plan.kind === "filter") return hasSmallResult(plan.input, scans);
  if (plan.kind !== "scan" || (plan.scan.format !== "csv" && plan.scan.format !== "json")) return false;
  return (scans.get(plan.scan)?.bytes ?? Infinity) <= smallFileBytesMax;
}

/**
 * True if a plan reads only cached frames and at most one Parquet scan. Preparing a statement opens the files of each
 * scan once more.
 */
function isPreparable(plan: ResolvedPlan): boolean {
  const others = dataSourcesOf(plan).filter(({ kind }) => kind !== "kept");
  return others.length <= 1 && others.every((node) => node.kind === "scan" && node.scan.format === "parquet");
}

interface StartParts<T> {
  readonly connection: EngineConnection;
  readonly run: AttemptRun;
  /** `isWhole`: it must compute the result before its first row, because a guess may fail or the result is small. */
  readonly use: (sql: string, connection: EngineConnection, isWhole: boolean) => Promise<T>;
}
