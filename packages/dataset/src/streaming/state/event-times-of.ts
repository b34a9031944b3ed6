import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { eventTimesAmong, eventTimesOfElements, onTheRight, type EventTime } from "./event-time.ts";
import { eventTimesOfJoin, joinTimes } from "./join-times.ts";

/** An input of a step. `isStream`: its rows arrive over time. */
export interface TimedInput {
  readonly isStream: boolean;
  readonly eventTimes: readonly EventTime[];
}

/** Returns the event times after a step. */
export function eventTimesOf(node: ResolvedPlan, inputs: readonly TimedInput[]): readonly EventTime[] {
  const [first, second] = inputs;
  const before = first?.eventTimes ?? [];
  switch (node.kind) {
    case "project":
      return eventTimesAmong(node.columns, before);
    case "aggregate":
      return eventTimesAmong(node.keys, before);
    case "generate":
      return [...eventTimesOfElements(node.generator, node.schema.length - 1, before), ...before];
    case "sql": {
      const times = (node.flow?.copies ?? []).flatMap((copy, column) => {
        const time = copy && inputs[copy.input]?.eventTimes.find((one) => one.column === copy.column);
        return time === undefined ? [] : [{ ...time, column }];
      });
      return times.toSorted((left, right) => Number(right.isWindow) - Number(left.isWindow));
    }
    case "setOperation":
      return inBoth(before, second?.eventTimes ?? []);
    case "join": {
      const after = second?.eventTimes ?? [];
      if (second?.isStream !== true) return before;
      if (first?.isStream !== true) return onTheRight(after, node.left.schema.length);
      return eventTimesOfJoin(node, joinTimes(node, before, after));
    }
    default:
      return before;
  }
}

/** Returns the columns that have an event time on both sides of a union. */
function inBoth(left: readonly EventTime[], right: readonly EventTime[]): readonly EventTime[] {
  return left.flatMap((one) => {
    const other = right.find(({ column }) => column === one.column);
    if (other === undefined) return [];
    const isSame = one.widthMicros === other.widthMicros && one.originMicros === other.originMicros;
    const windows = isSame ? {} : { widthMicros: undefined, originMicros: undefined };
    return [{ ...one, ...windows, lagMs: Math.max(one.lagMs, other.lagMs) }];
  });
}
