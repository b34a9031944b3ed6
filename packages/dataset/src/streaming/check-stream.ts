import { DatasetError } from "../base/dataset-error.ts";
import type { Resolved, ResolvedPlan } from "../plan/resolved-plan.ts";
import { someExpression } from "../plan/walk-expression.ts";
import { expressionsOf, inputsOf, subqueriesOf } from "../plan/walk-plan.ts";
import type { EventTime } from "./state/event-time.ts";
import { eventTimesOf } from "./state/event-times-of.ts";
import { joinTimes } from "./state/join-times.ts";
import { streamLeafOf } from "./stream-leaves.ts";
import type { StreamPlan } from "./stream-plan.ts";
import type { OutputMode } from "./stream-sink.ts";

/** Steps that not every mode supports. */
type Step = "aggregate" | "distinct" | "limit" | "sort" | "join" | "outer join" | "sessions" | "state";

/** Facts about the rows of a plan that decide which modes are possible. */
interface StreamFacts {
  readonly isStream: boolean;
  /** The steps on the way of the rows. An aggregate of an aggregate occurs twice. */
  readonly steps: readonly Step[];
  /** True if all aggregates are grouped by event time, so that their groups end some time. */
  readonly isTimed: boolean;
  readonly eventTimes: readonly EventTime[];
}

const noStream: StreamFacts = { isStream: false, steps: [], isTimed: true, eventTimes: [] };

/** Refuses plans that have no defined result on a stream, with the same rules as Spark. */
export function checkStream(plan: StreamPlan, mode: OutputMode): void {
  const { isStream, steps, isTimed } = factsOf(plan.root, plan);
  if (!isStream)
    refuse("the frame reads no stream; create one with stream(tutti), or use frame.write for a single run");
  const aggregateCount = steps.filter((one) => one === "aggregate").length;
  if (steps.includes("sort") && !(mode === "complete" && aggregateCount > 0))
    refuse("a stream has no last row, so it can be sorted only after an aggregate, with the mode complete");
  switch (mode) {
    case "complete": {
      const others: readonly Step[] = ["distinct", "limit", "join", "outer join", "state"];
      if (aggregateCount === 0) refuse("the mode complete needs an aggregate; use append, or update");
      if (aggregateCount > 1 || steps.some((one) => others.includes(one)))
        refuse("the mode complete supports a single aggregate, and no other step with a state; use append");
      return;
    }
    case "update":
      if (steps.includes("limit")) refuse("limit needs the mode append");
      if (steps.includes("outer join")) refuse("only inner joins of streams support the mode update; use append");
      if (steps.includes("sessions"))
        refuse("a session has another window when it grows, so it cannot be updated; use append, or complete");
      if (aggregateCount > 1) refuse("an aggregate of an aggregate needs the mode append, because groups would change");
      return;
    case "append":
      if (aggregateCount > 0 && !isTimed) {
        refuse(
          "the mode append needs groups that end some time: call withWatermark and group by timeWindow or by the event " +
            "time, or use the mode update",
        );
      }
  }
}

function refuse(reason: string): never {
  throw new DatasetError("invalid-plan", reason);
}

function factsOf(plan: ResolvedPlan, stream: StreamPlan): StreamFacts {
  const facts = withoutWatermark(plan, stream);
  if (plan.watermark === undefined || !facts.isStream) return facts;
  return { ...facts, eventTimes: [{ ...plan.watermark, isWindow: false, lagMs: 0 }] };
}

function withoutWatermark(plan: ResolvedPlan, stream: StreamPlan): StreamFacts {
  if (plan.kind === "local") return factsOfLeaf(plan, stream);
  const inputs = inputsOf(plan).map((input) => factsOf(input, stream));
  if (subqueriesOf(plan).some((one) => factsOf(one, stream).isStream))
    refuse("a subquery cannot read a stream; join the frames instead");
  const streams = inputs.filter((one) => one.isStream);
  if (streams.length === 0) return noStream;
  checkStep(plan, inputs);
  return {
    isStream: true,
    steps: [...streams.flatMap(({ steps }) => steps), ...stepsOf(plan, inputs)],
    isTimed: streams.every((one) => one.isTimed) && (plan.kind !== "aggregate" || isTimed(plan, inputs)),
    eventTimes: eventTimesOf(plan, inputs),
  };
}

function factsOfLeaf({ attachment }: Extract<ResolvedPlan, { kind: "local" }>, stream: StreamPlan): StreamFacts {
  if (streamLeafOf(attachment) !== undefined) return { ...noStream, isStream: true };
  const found = stream.computed.get(attachment);
  if (found === undefined) return noStream;
  const input = factsOf(found.plan, stream);
  if (!input.isStream) return noStream;
  const steps: readonly Step[] = found.computed.kind === "groups" ? [...input.steps, "state"] : input.steps;
  return { ...input, steps, eventTimes: [] };
}

function stepsOf(plan: ResolvedPlan, inputs: readonly StreamFacts[]): readonly Step[] {
  switch (plan.kind) {
    case "aggregate":
      return plan.session === undefined ? ["aggregate"] : ["aggregate", "sessions"];
    case "distinct":
    case "limit":
    case "sort":
      return [plan.kind];
    case "join": {
      if (!inputs.every((one) => one.isStream)) return [];
      return ["inner", "cross", "semi"].includes(plan.how) ? ["join"] : ["outer join"];
    }
    default:
      return [];
  }
}

/** True if every group ends some time. */
function isTimed(plan: Extract<ResolvedPlan, { kind: "aggregate" }>, inputs: readonly StreamFacts[]): boolean {
  const [time] = eventTimesOf(plan, inputs);
  return time !== undefined && plan.groupingSets.every((set) => set.includes(time.column));
}

function checkStep(plan: ResolvedPlan, inputs: readonly StreamFacts[]): void {
  if (expressionsOf(plan).some((one) => someExpression(one, ({ kind }) => kind === "window")))
    refuse("window functions need all rows, which a stream never has; group by timeWindow instead");
  switch (plan.kind) {
    case "aggregate":
      if (plan.aggregates.some((one) => someExpression(one, isDistinctCall)))
        refuse("distinct aggregates would keep all values; use approxCountDistinct, or dropDuplicates before");
      return;
    case "distinct":
      if (plan.isWithinWatermark === true && inputs[0]?.eventTimes.length === 0)
        refuse("dropDuplicatesWithinWatermark needs the event time; call withWatermark before");
      return;
    case "limit":
      if (plan.count === undefined || plan.offset > 0) refuse("offset and tail are not possible on a stream");
      return;
    case "setOperation":
      if (plan.operation !== "union" || !plan.isAll)
        refuse(`${plan.operation} is not possible on a stream; use a join`);
      if (inputs.some((one) => !one.isStream))
        refuse("a stream can be united only with streams, not with other frames");
      return;
    case "join":
      checkJoin(plan, inputs);
      return;
    default:
  }
}

function checkJoin(plan: Extract<ResolvedPlan, { kind: "join" }>, [left, right]: readonly StreamFacts[]): void {
  const { how } = plan;
  if (left?.isStream !== true || right?.isStream !== true) {
    const keepsStatic = left?.isStream === true ? ["right", "full"] : ["left", "full", "semi", "anti"];
    if (keepsStatic.includes(how))
      refuse(`a ${how} join would have to emit rows of the other frame that never match; join the stream with it`);
    return;
  }
  const { leftMs, rightMs } = joinTimes(plan, left.eventTimes, right.eventTimes);
  const needsLeft = ["left", "full", "anti"].includes(how);
  const needsRight = ["right", "full"].includes(how);
  if ((needsLeft && leftMs === undefined) || (needsRight && rightMs === undefined))
    refuse(
      `a ${how} join of streams must know when a row can find no match any more: call withWatermark on both streams, and ` +
        "compare their event times, such as (a, b) => a.id.eq(b.order).and(b.paidAt.between(a.at, a.at.plus(interval({ hours: 1 }))))",
    );
}

function isDistinctCall(one: Resolved): boolean {
  return one.kind === "call" && (one.isDistinct || one.name === "count_distinct");
}
