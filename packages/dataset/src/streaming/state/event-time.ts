import { timestampType, type DataType } from "../../plan/data-type.ts";
import type { Resolved } from "../../plan/resolved-plan.ts";
import { fieldOf } from "../../plan/analyze/scope.ts";
import { callOf, literalFalse } from "./plan-parts.ts";
import { boundOf, boundOfElements, type TimeBound } from "./time-bound.ts";

/** A column with the event time of rows. */
export interface EventTime extends Omit<TimeBound, "lagMicros"> {
  readonly column: number;
  /** True if the column has time windows. Their field `end` decides. */
  readonly isWindow: boolean;
  /** The declared delay of late rows. */
  readonly delayMs: number;
  /**
   * How long after the watermark a row with this time can still appear. Joins keep rows that wait for the other side, and a window can
   * be over an earlier time, such as the local time of a zone.
   */
  readonly lagMs: number;
  /** The part of the lag that is due to the time of a window. Versions 1 and 2 of checkpoints have closed windows without it. */
  readonly windowLagMs?: number;
}

/** Finds the event times among expressions over rows whose event times are known. Windows come first. */
export function eventTimesAmong(expressions: readonly Resolved[], before: readonly EventTime[]): readonly EventTime[] {
  const found = before.flatMap((time) => {
    return expressions.flatMap((one, column): readonly EventTime[] => {
      if (one.kind === "column" && one.level === 0 && one.index === time.column) return [{ ...time, column }];
      return isWindow(one) ? windowTime(time, column, boundOf(one, boundIn(time))) : [];
    });
  });
  return [...found.filter((one) => one.isWindow), ...found.filter((one) => !one.isWindow)];
}

/** Finds the event times of a column with the elements of an array. */
export function eventTimesOfElements(
  array: Resolved,
  column: number,
  before: readonly EventTime[],
): readonly EventTime[] {
  if (array.type.kind !== "array" || !isWindow({ type: array.type.element })) return [];
  return before.flatMap((time) => windowTime(time, column, boundOfElements(array, boundIn(time))));
}

function boundIn({ column, lagMs, widthMicros, originMicros }: EventTime): (index: number) => TimeBound | undefined {
  return (index) => (index === column ? { lagMicros: lagMs * 1000, widthMicros, originMicros } : undefined);
}

function windowTime(
  { delayMs, lagMs: before, windowLagMs = 0 }: EventTime,
  column: number,
  bound: TimeBound | undefined,
): readonly EventTime[] {
  if (bound === undefined) return [];
  const { lagMicros, ...window } = bound;
  // Times are above the bound and a window excludes its end, so one microsecond of lag has no effect.
  const lagMs = Math.max(0, Math.ceil((lagMicros - 1) / 1000));
  return [
    { ...window, column, delayMs, isWindow: true, lagMs, windowLagMs: Math.max(0, windowLagMs + lagMs - before) },
  ];
}

/** Moves event times to the right side of a join. */
export function onTheRight(times: readonly EventTime[], leftCount: number): readonly EventTime[] {
  return times.map((one) => ({ ...one, column: one.column + leftCount }));
}

/** True for a time window. */
export function isWindow({ type }: { readonly type: DataType }): boolean {
  return type.kind === "struct" && type.fields.map(({ name }) => name).join() === "start,end";
}

/** True for rows whose time is over: none may follow after the watermark has passed them. Rows without a time stay open. */
export function isClosed(time: Resolved, { isWindow: isWindowTime, lagMs }: EventTime, watermarkMs: number): Resolved {
  return isUpTo(isWindowTime ? fieldOf(time, "end") : time, { ms: watermarkMs - lagMs, ifNull: literalFalse });
}

/** True for times up to a moment. */
export function isUpTo(time: Resolved, { ms, ifNull }: { readonly ms: number; readonly ifNull: Resolved }): Resolved {
  const moment: Resolved = {
    kind: "literal",
    value: { tag: "timestamp", micros: String(BigInt(Math.floor(ms)) * 1000n) },
    type: timestampType,
    nullable: false,
  };
  return callOf("coalesce", [callOf("le", [time, moment]), ifNull]);
}
