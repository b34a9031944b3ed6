import { withWarningSink } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import { entryName, locate } from "../files/location.ts";
import { streamLabel } from "../frame/session/active-streams.ts";
import type { FrameSession } from "../frame/session/frame-session.ts";
import type { TableStreamTarget } from "../frame/streams/stream-target.ts";
import type { Schema } from "../plan/types/data-type.ts";
import type { PlanNode } from "../plan/nodes/plan-node.ts";
import { deadLetterColumns } from "./bad-records.ts";
import type { SequenceParts } from "./batch-sequence.ts";
import { checkStreamOptions, outputModes } from "./check-stream-options.ts";
import { checkStream } from "./check-stream.ts";
import { memoryBatchLog, openBatchLog, type BatchLog } from "./checkpoint/batch-log.ts";
import { checkLegacyState, checkSources } from "./checkpoint/check-query.ts";
import { takeLease } from "./checkpoint/checkpoint-lease.ts";
import { fileLocation, isWithin } from "./file-location.ts";
import { instanceOf } from "./per-query.ts";
import { createQueryId } from "./query-id.ts";
import type { QuerySource } from "./read-source.ts";
import { BatchRunner } from "./run-batch.ts";
import { runQuery, type QueryParts } from "./run-query.ts";
import { sinkOf } from "./sinks/sink-of.ts";
import { watchStates } from "./state-warnings.ts";
import { stateLimits, type StateLimits } from "./state/step-state.ts";
import { streamLeafOf } from "./stream-leaves.ts";
import { analyzeStream, walkStream, type StreamPlan } from "./stream-plan.ts";
import type { StreamOptions, StreamQuery } from "../frame/streams/stream-query.ts";
import type { OutputMode, StreamSink } from "../frame/streams/stream-sink.ts";
import path from "node:path";
import { closeEntries, createPrivately } from "../files/file-modes.ts";
import { withStoredMeanings } from "./checkpoint/stored-meanings.ts";

/** Parts of a query that tests replace. */
export interface TestHooks extends Partial<StateLimits> {
  readonly reached?: SequenceParts["reached"];
}

interface StreamCall {
  readonly target: unknown;
  readonly options: StreamOptions;
}

/** Starts the query of `frame.writeTo`. */
export function startQuery(
  session: FrameSession,
  node: PlanNode,
  call: StreamCall,
  hooks: TestHooks = {},
): Promise<StreamQuery> {
  const failed = new AbortController();
  const sink = session.host.warnings.sinkOfQuery((error) => failed.abort(error));
  return withWarningSink(sink, () => start(session, node, { ...call, failedByWarning: failed.signal }, hooks));
}

async function start(
  session: FrameSession,
  node: PlanNode,
  { target, options, failedByWarning }: StreamCall & { readonly failedByWarning: AbortSignal },
  { reached, ...limits }: TestHooks,
): Promise<StreamQuery> {
  checkStreamOptions(options);
  const { mode = "append", checkpoint, badRecords } = options;
  await session.host.sql.commands.finish(options.signal);
  const analyzed = await analyzeStream(session, node);
  const plan = checkpoint === undefined ? analyzed : await withStoredMeanings(checkpoint, node, analyzed);
  checkStream(plan, mode, options.watermark);
  let hasWatermark = false;
  walkStream(plan, (one) => void (hasWatermark ||= one.watermark !== undefined));
  const sources = sourcesOf(plan, checkpoint);
  const sink = await sinkIn(session, target, { mode, schema: plan.root.schema });
  const deadLetters =
    typeof badRecords === "object"
      ? await sinkIn(session, badRecords.deadLetters, { mode: "append", schema: deadLetterColumns.schema })
      : undefined;
  checkSink(sink, { mode, sources });
  if (deadLetters !== undefined) checkSink(deadLetters, { mode: "append", sources });
  const engine = await session.host.engine();
  const runner = new BatchRunner({
    session,
    plan,
    options,
    sources,
    sink,
    deadLetters,
    engine,
    failedByWarning,
    limits: { ...stateLimits, ...limits },
  });
  const { id, log } =
    checkpoint === undefined
      ? { id: createQueryId(undefined, sources), log: memoryBatchLog() }
      : await openCheckpoint(checkpoint, { session, plan, sources, runner }).catch(async (thrown: unknown) => {
          session.streams.countFailedStart();
          await runner.close();
          throw thrown;
        });
  const sinks = new Map([[id, sink]]);
  if (deadLetters !== undefined) sinks.set(`${id}-dead-letters`, deadLetters);
  const outputs = [sink.location, deadLetters?.location, checkpoint && fileLocation(checkpoint)].flatMap(
    (one) => one ?? [],
  );
  let checkStates: QueryParts["checkStates"];
  try {
    checkStates = watchStates(streamLabel({ id, name: options.name }), runner.steps, hasWatermark);
  } catch (thrown) {
    await Promise.allSettled([runner.close(), log.close()]);
    throw thrown;
  }
  return await runQuery(
    {
      id,
      log,
      runner,
      sources,
      sinks,
      outputs,
      watch: session.host.streamWatch,
      reached,
      checkStates,
      streams: session.streams,
    },
    options,
  );
}

async function sinkIn(
  session: FrameSession,
  target: unknown,
  output: { readonly mode: OutputMode; readonly schema: Schema },
): Promise<StreamSink> {
  const has = (name: string): boolean => typeof target === "object" && target !== null && name in target;
  if (!has("table") || ["begin", "directory", "write", "process"].some(has))
    return sinkOf(target, output.mode, output.schema);
  return await (await import("./catalog-tables.ts")).catalogSink(session, target as TableStreamTarget, output);
}

function sourcesOf(plan: StreamPlan, checkpoint: string | undefined): readonly QuerySource[] {
  const sources = new Map<string, QuerySource>();
  walkStream(plan, (one) => {
    const leaf = one.kind === "local" && !sources.has(one.attachment.id) ? streamLeafOf(one.attachment) : undefined;
    if (one.kind !== "local" || leaf === undefined) return;
    const records = checkpoint && entryName(entryName(checkpoint, "sources"), String(sources.size));
    sources.set(one.attachment.id, { ...leaf, source: instanceOf(leaf.source), attachment: one.attachment, records });
  });
  return [...sources.values()];
}

function checkSink(
  { modes = outputModes, location, sampleLocation }: StreamSink,
  { mode, sources }: { readonly mode: OutputMode; readonly sources: readonly QuerySource[] },
): void {
  if (!modes.includes(mode))
    throw new DatasetError("invalid-plan", `this sink supports only ${modes.join(" or ")} mode, got ${mode}`);
  if (location === undefined) return;
  const covers = (place: string): boolean =>
    isWithin(place, location) || (sampleLocation !== undefined && path.posix.matchesGlob(sampleLocation, place));
  const read = sources.flatMap(({ source }) => source.location ?? []).find(covers);
  if (read === undefined) return;
  throw new DatasetError(
    "invalid-argument",
    `the query would read its own output, because ${location} is inside ${read}`,
  );
}

interface CheckpointUser {
  readonly session: FrameSession;
  readonly plan: StreamPlan;
  readonly sources: readonly QuerySource[];
  readonly runner: BatchRunner;
}

/** Takes a checkpoint, checks that the query can continue it, and gives its state to the runner. */
async function openCheckpoint(
  checkpoint: string,
  { session, plan, sources, runner }: CheckpointUser,
): Promise<{ readonly id: string; readonly log: BatchLog }> {
  const unreplayable = sources.find(({ source }) => !source.isReplayable);
  if (unreplayable !== undefined) {
    throw new DatasetError(
      "invalid-argument",
      `a checkpoint requires replayable sources, but ${unreplayable.name} cannot be replayed`,
    );
  }
  await createPrivately(locate(checkpoint));
  const lease = await takeLease(checkpoint, () => isOpen(session));
  try {
    const created = {
      id: createQueryId(checkpoint, sources),
      sources: sources.map(({ name }) => name),
      dialect: session.host.sqlDialect ?? "spark",
    };
    const log = await openBatchLog(checkpoint, created, lease);
    const folders = ["owners", "offsets", "commits", "sources", "state"];
    await closeEntries(locate(checkpoint), { folders, files: ["metadata"] });
    const { owner, end } = log;
    await checkSources(checkpoint, log, sources);
    const hasLegacyState = end !== undefined && end.layouts === undefined && Object.keys(end.state).length > 0;
    if (hasLegacyState) checkLegacyState(checkpoint, owner, { plan, sources });
    if (end !== undefined)
      runner.restore(checkpoint, log, hasLegacyState ? end : { ...end, layouts: end.layouts ?? {} });
    return { id: owner.id, log };
  } catch (thrown) {
    await lease.release();
    throw thrown;
  }
}

function isOpen({ host }: FrameSession): boolean {
  try {
    host.checkOpen();
    return true;
  } catch {
    return false;
  }
}
