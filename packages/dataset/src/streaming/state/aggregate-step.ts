import type { Resolved, ResolvedPlan } from "../../plan/resolved-plan.ts";
import { stateFormOf } from "./aggregate-state.ts";
import { eventTimesAmong, isWindow, type EventTime } from "./event-time.ts";
import { callOf, filtered, matched, unionOf } from "./plan-parts.ts";
import type { StateLayout } from "./state-layout.ts";
import { inTime, storedTime, type Part, type Plan, type StepPlanner } from "./step-planner.ts";

/** Plans an aggregate. The state has partial results of each batch, which are combined when they are read. */
export function planAggregate(node: Plan<"aggregate">, input: Part, planner: StepPlanner): Part {
  const { mode, batch, storedRows, once } = planner;
  const step = planner.nextStep("aggregate");
  const form = stateFormOf(node);
  const eventTimes = eventTimesAmong(node.keys, input.eventTimes);
  // The mode complete never drops a group, so no row comes too late for it.
  const [eventTime] = mode === "complete" ? [] : eventTimes;
  const { closed, live, open, expiry } = storedTime(planner, eventTime && form.keys[eventTime.column], eventTime);
  const news = once(form.partial(rowsInWindows(node, input, { planner, eventTime }), batch));
  const legacy = { schema: node.input.schema, convert: (rows: ResolvedPlan) => form.partial(rows, -1) };
  const describe = (): StateLayout => ({ ...form.describe(), ...expiry, legacy: form.wasRows ? legacy : undefined });
  const stored = live(storedRows(step, form.schema, describe));
  planner.change({ step, added: news, merged: (rows) => form.combined(open(rows)) });
  const all = unionOf(stored, news);
  const changed = unionOf(matched("semi", { plan: stored, keys: form.keys }, { plan: news, keys: form.keys }), news);
  // Subtotals combine groups that have changed with others, and a total has a row even if nothing has changed.
  const hasTotals = node.groupingSets.some((set) => set.length === 0 || set.length < node.keys.length);
  const emitted = mode === "append" ? filtered(all, closed) : mode === "update" && !hasTotals ? changed : all;
  return { plan: form.final(emitted), isStream: true, eventTimes, isWhole: mode === "complete" };
}

/** Removes late rows, and rows that are in no window because their time is NULL. Reports both as late. */
export function rowsInWindows(
  node: Plan<"aggregate">,
  input: Part,
  { planner, eventTime }: { readonly planner: StepPlanner; readonly eventTime: EventTime | undefined },
): ResolvedPlan {
  const rows = inTime(planner, input.plan, eventTime && timeOfInput(node, eventTime));
  const window = node.keys.find((key) => key.nullable && isTimeWindow(key, node.input));
  if (window === undefined) return rows;
  planner.late(filtered(rows, callOf("isnull", [window])));
  return filtered(rows, callOf("isnotnull", [window]));
}

function isTimeWindow(expression: Resolved | undefined, input: ResolvedPlan): boolean {
  if (expression?.kind === "call") return expression.name === "time_window" || expression.name === "session_of_row";
  if (expression?.kind !== "column" || !isWindow(expression)) return false;
  if (input.kind === "filter") return isTimeWindow(expression, input.input);
  return input.kind === "project" && isTimeWindow(input.columns[expression.index], input.input);
}

/** Finds the column of the input that a key with event times reads. */
function timeOfInput({ keys }: Plan<"aggregate">, eventTime: EventTime): EventTime {
  const key = keys[eventTime.column];
  if (key?.kind !== "column") throw new TypeError("expected a column as the key of an analyzed aggregate");
  return { ...eventTime, column: key.index };
}
