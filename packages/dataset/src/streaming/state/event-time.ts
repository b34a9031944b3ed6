import { timestampType, type DataType } from "../../plan/data-type.ts";
import type { Resolved } from "../../plan/resolved-plan.ts";
import { fieldOf } from "../../plan/analyze/scope.ts";
import { someExpression } from "../../plan/walk-expression.ts";
import { callOf, literalFalse } from "./plan-parts.ts";

/** A column with the event time of rows. */
export interface EventTime {
  readonly column: number;
  /** True if the column has time windows. Their field `end` decides. */
  readonly isWindow: boolean;
  /** The declared delay of late rows. */
  readonly delayMs: number;
  /** How long after the watermark a row with this time can still appear. Joins keep rows that wait for the other side. */
  readonly lagMs: number;
}

/** Finds the event times among expressions over rows whose event times are known. Windows come first. */
export function eventTimesAmong(expressions: readonly Resolved[], before: readonly EventTime[]): readonly EventTime[] {
  const found = before.flatMap((time) => {
    const isTime = (one: Resolved): boolean => one.kind === "column" && one.level === 0 && one.index === time.column;
    return expressions.flatMap((one, column): readonly EventTime[] => {
      if (isTime(one)) return [{ ...time, column }];
      return isWindow(one) && someExpression(one, isTime) ? [{ ...time, column, isWindow: true }] : [];
    });
  });
  return [...found.filter((one) => one.isWindow), ...found.filter((one) => !one.isWindow)];
}

/** Moves event times to the right side of a join. */
export function onTheRight(times: readonly EventTime[], leftCount: number): readonly EventTime[] {
  return times.map((one) => ({ ...one, column: one.column + leftCount }));
}

function isWindow({ type }: { readonly type: DataType }): boolean {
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
