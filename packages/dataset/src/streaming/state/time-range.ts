import { intervalOf } from "../../plan/parse/interval-literal.ts";
import type { Resolved } from "../../plan/resolved-plan.ts";
import { conjunctsOf } from "../../plan/walk-expression.ts";
import type { EventTime } from "./event-time.ts";

/** How long rows of each side of a join must wait for the other side, after their event time. undefined: forever. */
export interface WaitingTimes {
  readonly leftMs: number | undefined;
  readonly rightMs: number | undefined;
}

/** An event time plus a constant. */
interface ShiftedTime {
  readonly side: "left" | "right";
  readonly micros: bigint;
}

/** Reads from the condition of a join how far apart the event times of matching rows can be. */
export function waitingTimes(
  condition: Resolved | undefined,
  left: EventTime | undefined,
  right: EventTime | undefined,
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
    if (one.name === "eq" || one.name === "equal_null") {
      atLeast(bound);
      atMost(bound);
    } else if (["ge", "gt"].includes(one.name)) (isForward ? atLeast : atMost)(bound);
    else if (["le", "lt"].includes(one.name)) (isForward ? atMost : atLeast)(bound);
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
  return { ...inner, micros: inner.micros + BigInt(interval.days) * 86_400_000_000n + BigInt(interval.micros) };
}
