import { intervalOf } from "../../plan/parse/interval-literal.ts";
import type { Resolved } from "../../plan/resolved-plan.ts";
import { conjunctsOf } from "../../plan/walk-expression.ts";
import type { EventTime } from "./event-time.ts";
import { offsetsOf } from "./time-bound.ts";

/** How long rows of each side of a join must wait for the other side, after their event time. undefined: forever. */
export interface WaitingTimes {
  readonly leftMs: number | undefined;
  readonly rightMs: number | undefined;
}

/** An event time plus a constant. */
interface ShiftedTime {
  readonly side: "left" | "right";
  readonly micros: bigint;
  /** True if the constant has calendar days, which are longer or shorter when the clocks change. */
  readonly hasDays?: boolean;
}

/** Reads from the condition of a join how far apart the event times of matching rows can be. */
export function waitingTimes(
  condition: Resolved | undefined,
  [left, right]: readonly (EventTime | undefined)[],
  timeZone: string,
): WaitingTimes {
  /** Bounds of the left time minus the right time. */
  let least: bigint | undefined;
  let most: bigint | undefined;
  const atLeast = (bound: bigint): void => void (least = least === undefined || bound > least ? bound : least);
  const atMost = (bound: bigint): void => void (most = most === undefined || bound < most ? bound : most);
  for (const one of conjunctsOf(condition)) {
    if (one.kind !== "call") continue;
    const [a, b] = one.args.map((arg) => shiftedTime(arg, left, right));
    if (a === undefined || b === undefined || a.side === b.side) continue;
    const isForward = a.side === "left";
    const bound = isForward ? b.micros - a.micros : a.micros - b.micros;
    const offsets = a.hasDays === true || b.hasDays === true ? offsetsOf(timeZone) : { least: 0, most: 0 };
    const slack = offsets.least === offsets.most ? 0n : 3_600_000_000n;
    const [above, below] = isForward
      ? [
          ["ge", "gt"],
          ["le", "lt"],
        ]
      : [
          ["le", "lt"],
          ["ge", "gt"],
        ];
    if (["eq", "equal_null", ...above].includes(one.name)) atLeast(bound - slack);
    if (["eq", "equal_null", ...below].includes(one.name)) atMost(bound + slack);
  }
  return {
    leftMs: least === undefined ? undefined : waitingMs(-least),
    rightMs: most === undefined ? undefined : waitingMs(most),
  };
}

/** Rounds up, so that no row leaves too early. Rows stay at least until the watermark has passed them. */
function waitingMs(micros: bigint): number {
  return Math.max(0, Math.ceil(Number(micros) / 1000));
}

/** `right` has the position of its column among the columns of both sides. */
function shiftedTime(
  expression: Resolved | undefined,
  left: EventTime | undefined,
  right: EventTime | undefined,
): ShiftedTime | undefined {
  if (expression?.kind === "column" && expression.level === 0) {
    if (expression.index === left?.column) return { side: "left", micros: 0n };
    return expression.index === right?.column ? { side: "right", micros: 0n } : undefined;
  }
  if (expression?.kind !== "call" || expression.name !== "add_interval") return undefined;
  const [time, amount] = expression.args;
  const inner = shiftedTime(time, left, right);
  const interval = amount?.kind === "literal" ? intervalOf(amount.value) : undefined;
  if (inner === undefined || interval === undefined || interval.months !== 0) return undefined;
  return {
    side: inner.side,
    hasDays: inner.hasDays === true || interval.days !== 0,
    micros: inner.micros + BigInt(interval.days) * 86_400_000_000n + BigInt(interval.micros),
  };
}
