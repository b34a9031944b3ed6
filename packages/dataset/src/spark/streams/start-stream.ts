import { DatasetError } from "../../base/dataset-error.ts";
import type { FrameSession } from "../../frame/session/frame-session.ts";
import type { PlanNode } from "../../plan/plan-node.ts";
import { walkPlan } from "../../plan/walk-plan.ts";
import { checkStreamOptions } from "../../streaming/check-stream-options.ts";
import { checkStream } from "../../streaming/check-stream.ts";
import { streamLeafOf } from "../../streaming/stream-leaves.ts";
import { analyzeStream, type StreamPlan } from "../../streaming/stream-plan.ts";
import type { StreamOptions, StreamQuery } from "../../streaming/stream-query.ts";
import { checkDepth } from "../check-depth.ts";
import { compileRelation, type NamedRelation, type PlanLeaves } from "../relation.ts";
import { runOperation } from "../run-operation.ts";
import type { SparkSession } from "../session.ts";
import type { SparkEngine } from "../spark-engine.ts";
import { cannotMove } from "./cannot-move.ts";
import { createStreamHooks } from "./event-times.ts";
import { sinkOperation, type StartInit } from "./sink-operation.ts";
import { streamRelation } from "./source-relation.ts";
import { watchQuery } from "./watch-query.ts";

export interface StreamHost {
  readonly spark: SparkSession;
  readonly engine: SparkEngine;
  readonly frames: FrameSession;
}

/** Starts the query of `frame.writeTo` as a query of Spark's Structured Streaming. */
export async function startStream(
  host: StreamHost,
  node: PlanNode,
  { target, options }: { readonly target: unknown; readonly options: StreamOptions },
): Promise<StreamQuery> {
  checkStreamOptions(options);
  const { mode = "append", checkpoint } = options;
  const trigger = triggerOf(options);
  const plan = await analyzeStream(host.frames, node);
  checkPlan(plan);
  checkStream(plan, mode);
  const sink = sinkOperation(target, { rows: await compileStream(host, plan), schema: plan.root.schema, mode });
  if (checkpoint === undefined)
    throw cannotMove("a stream without a checkpoint", "pass a directory of the cluster's storage as checkpoint");
  const value = { ...sink, options: { ...sink.options, checkpointLocation: checkpoint }, outputMode: mode, trigger };
  const command = { commandType: { case: "writeStreamOperationStart", value } } as const;
  let ids: { readonly id: string; readonly runId: string } | undefined;
  try {
    for await (const { responseType } of runOperation(host.spark, { opType: { case: "command", value: command } }, {}))
      if (responseType.case === "writeStreamOperationStartResult") ids = responseType.value.queryId;
  } catch (thrown) {
    // Spark expects JSON where our own checkpoints have their version.
    if (!/Unrecognized token 'v\d+'/.test(String(thrown))) throw thrown;
    const message = `the checkpoint ${checkpoint} was written by createContext(), and Spark cannot continue it; use another directory`;
    throw new DatasetError("unreadable", message, { cause: thrown });
  }
  if (ids === undefined) throw new DatasetError("query-failed", "Spark did not start the stream query");
  return await watchQuery(host.spark, ids, options);
}

/** Returns Spark's trigger. Rejects the options that Spark does not have. */
function triggerOf({
  trigger,
  closeWindows,
  eventTimeAheadMsMax,
  badRecords = "fail",
  watermark,
}: StreamOptions): NonNullable<StartInit["trigger"]> {
  for (const [name, value] of Object.entries({ closeWindows, eventTimeAheadMsMax }))
    if (value !== undefined) throw cannotMove(`writeTo with ${name}`, "remove the option");
  if (badRecords !== "fail")
    throw cannotMove("writeTo with badRecords", "read the records as text and parse them with fromJson");
  if (watermark === "largest")
    throw cannotMove(
      'writeTo with watermark: "largest"',
      "set spark.sql.streaming.multipleWatermarkPolicy to max in the settings of connectSpark",
    );
  if (trigger === "available-now") return { case: "availableNow", value: true };
  if (trigger !== undefined && "on" in trigger)
    throw cannotMove("a trigger function", 'use { everyMs } or "available-now"');
  return { case: "processingTimeInterval", value: `${Math.ceil(trigger?.everyMs ?? 0)} milliseconds` };
}

function checkPlan({ root, computed }: StreamPlan): void {
  if (computed.size > 0) throw cannotMove("a stream with a JavaScript function", "use column expressions");
  checkDepth(root);
  walkPlan(root, (text) => {
    if (text.kind !== "sql") return;
    walkPlan(text, (one) => {
      if (one.kind === "local" && streamLeafOf(one.attachment) !== undefined)
        throw cannotMove("sql, selectExpr or a text filter on a stream", 'use sparkSql or sqlDialect: "spark"');
    });
  });
}

/** Compiles the plan as it is, because the optimizer drops watermarks. */
async function compileStream({ engine, frames }: StreamHost, { root }: StreamPlan): Promise<NamedRelation> {
  const statics: Parameters<FrameSession["keep"]>[0][] = [];
  walkPlan(root, (one) => {
    if (one.kind === "kept" || (one.kind === "local" && streamLeafOf(one.attachment) === undefined)) statics.push(one);
  });
  for (const one of statics) await frames.keep(one, undefined);
  const leaves = await engine.leavesOf({ local: frames.presentRowsOf(root) });
  const leaf: PlanLeaves["leaf"] = (one, names) => {
    const stream = one.kind === "local" ? streamLeafOf(one.attachment) : undefined;
    return stream === undefined ? leaves.leaf(one, names) : streamRelation(stream, names);
  };
  return compileRelation(root, { ...leaves, leaf, stream: createStreamHooks() });
}
