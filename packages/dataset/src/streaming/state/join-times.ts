import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { onTheRight, type EventTime } from "./event-time.ts";
import { waitingTimes, type WaitingTimes } from "./time-range.ts";

type JoinPlan = Extract<ResolvedPlan, { kind: "join" }>;

/** The times that decide how long the rows of a join wait for each other. */
export interface JoinTimes extends WaitingTimes {
  readonly left: EventTime | undefined;
  readonly right: EventTime | undefined;
}

export function joinTimes(
  { condition, left }: JoinPlan,
  leftTimes: readonly EventTime[],
  rightTimes: readonly EventTime[],
  timeZone: string = "UTC",
): JoinTimes {
  const [ofLeft, ofRight] = [leftTimes[0], rightTimes[0]];
  const right = ofRight === undefined ? [] : onTheRight([ofRight], left.schema.length);
  return { left: ofLeft, right: ofRight, ...waitingTimes(condition, [ofLeft, right[0]], timeZone) };
}

/**
 * Returns the event times after a join of streams. A row of a side that waits appears later, so its time lags behind the watermark. If
 * it can wait forever, its time never ends.
 */
export function eventTimesOfJoin(
  { left, how }: JoinPlan,
  { leftMs, rightMs, ...times }: JoinTimes,
): readonly EventTime[] {
  const lagging = (one: EventTime | undefined, other: EventTime | undefined, ms: number | undefined): EventTime[] =>
    one === undefined || other === undefined || ms === undefined
      ? []
      : [{ ...one, lagMs: Math.max(one.lagMs, other.lagMs + ms) }];
  const ofLeft = lagging(times.left, times.right, leftMs);
  if (how === "semi" || how === "anti") return ofLeft;
  return [...ofLeft, ...onTheRight(lagging(times.right, times.left, rightMs), left.schema.length)];
}
