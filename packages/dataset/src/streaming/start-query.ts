import { randomUUID } from "node:crypto";
import { DatasetError } from "../base/dataset-error.ts";
import { entryName } from "../files/location.ts";
import type { FrameSession } from "../frame/frame-host.ts";
import { typeText, type Schema } from "../plan/data-type.ts";
import type { PlanNode } from "../plan/plan-node.ts";
import { memoryBatchLog, openBatchLog, type BatchLog } from "./batch-log.ts";
import { checkStream } from "./check-stream.ts";
import { checkTexts } from "./check-texts.ts";
import { BatchRunner, type QuerySource } from "./run-batch.ts";
import { runQuery, type QueryParts } from "./run-query.ts";
import { streamLeafOf } from "./stream-leaves.ts";
import { analyzeStream, walkStream, type StreamPlan } from "./stream-plan.ts";
import type { StreamOptions, StreamQuery } from "./stream-query.ts";
import type { OutputMode, StreamSink } from "./stream-sink.ts";
import { sinkOf } from "./sinks/sink-of.ts";
import { checkStreamOptions, outputModes } from "./check-stream-options.ts";

/** Parts of a query that tests replace. */
export interface TestHooks {
  readonly reached?: QueryParts["reached"];
  /** See `StateStoreParts`. */
  readonly wholeRowsMax?: number;
}

/** Starts the query of `frame.writeTo`. */
export async function startQuery(
  session: FrameSession,
  node: PlanNode,
  { target, options }: { readonly target: unknown; readonly options: StreamOptions },
  { reached, wholeRowsMax }: TestHooks = {},
): Promise<StreamQuery> {
  checkStreamOptions(options);
  const { mode = "append", checkpoint } = options;
  const plan = await analyzeStream(session, node);
  checkStream(plan, mode);
  await checkTexts(session, plan);
  const sources = sourcesOf(plan, checkpoint);
  const sink = sinkOf(target);
  checkSink(sink, mode);
  checkLoop(sink, sources);
  const log = checkpoint === undefined ? memoryBatchLog() : await openLog(checkpoint, plan, sources);
  const id = "id" in log ? String(log.id) : randomUUID();
  const { finished, end } = log;
  const { root, computed } = plan;
  const parts = { session, plan: root, computed, mode, sources, sink, checkpoint, finished, end, wholeRowsMax };
  const runner = new BatchRunner(parts);
  return runQuery({ id, log, runner, sources, sink, report: session.host.reportStream, reached }, options);
}

function sourcesOf(plan: StreamPlan, checkpoint: string | undefined): readonly QuerySource[] {
  const sources = new Map<string, QuerySource>();
  walkStream(plan, (one) => {
    const leaf = one.kind === "local" ? streamLeafOf(one.attachment) : undefined;
    if (one.kind === "local" && leaf !== undefined) {
      const records =
        checkpoint === undefined ? undefined : entryName(entryName(checkpoint, "sources"), String(sources.size));
      if (!sources.has(one.attachment.id)) {
        sources.set(one.attachment.id, { ...leaf, attachment: one.attachment, records });
      }
    }
  });
  return [...sources.values()];
}

function checkSink({ modes: supported = outputModes }: StreamSink, mode: OutputMode): void {
  if (supported.includes(mode)) return;
  throw new DatasetError("invalid-plan", `this sink supports only ${supported.join(" or ")} mode, got ${mode}`);
}

function checkLoop({ location }: StreamSink, sources: readonly QuerySource[]): void {
  const read = sources.flatMap(({ source }) => source.location ?? []).find((one) => isWithin(one, location));
  if (read === undefined) return;
  throw new DatasetError(
    "invalid-argument",
    `the query would read its own output, because ${location} is inside ${read}`,
  );
}

function isWithin(place: string, location: string | undefined): boolean {
  return location === place || location?.startsWith(place.endsWith("/") ? place : `${place}/`) === true;
}

async function openLog(checkpoint: string, plan: StreamPlan, sources: readonly QuerySource[]): Promise<BatchLog> {
  const unreplayable = sources.find(({ source }) => !source.isReplayable);
  if (unreplayable !== undefined) {
    throw new DatasetError(
      "invalid-argument",
      `a checkpoint requires replayable sources, but ${unreplayable.name} cannot be replayed`,
    );
  }
  return await openBatchLog(checkpoint, { id: randomUUID(), state: stateOf(plan, sources) });
}

/** Describes everything that the state depends on. Checkpoints have this text, so later releases must give the same one. */
function stateOf(plan: StreamPlan, sources: readonly QuerySource[]): string {
  const steps: string[] = [];
  walkStream(plan, (one) => {
    if (one.kind === "aggregate") {
      const sessions = one.session === undefined ? "" : " by sessions";
      steps.push(`aggregate${sessions} ${columnsOf(one.input.schema)} to ${columnsOf(one.schema)}`);
    }
    if (one.kind === "distinct") {
      const within = one.isWithinWatermark === true ? " within the watermark" : "";
      steps.push(`distinct${within} ${(one.on ?? []).join(" ")} of ${columnsOf(one.schema)}`);
    }
    if (one.kind === "limit") steps.push(`limit ${one.count ?? ""}`);
    if (one.kind === "join") steps.push(`${one.how} join ${columnsOf(one.schema)}`);
    const found = one.kind === "local" ? plan.computed.get(one.attachment)?.computed : undefined;
    if (found?.kind === "groups") steps.push(`state (${fieldTypes(found.state)}) of ${found.keyCount} keys`);
  });
  return [...sources.map(({ name, schema }) => `${name} ${columnsOf(schema)}`), ...steps].join("; ");
}

function columnsOf(schema: Schema): string {
  return `(${schema.map(({ name, type }) => `${name} ${type.kind}`).join(", ")})`;
}

function fieldTypes(schema: Schema): string {
  return schema.map(({ name, type }) => `${name} ${typeText(type)}`).join(", ");
}
