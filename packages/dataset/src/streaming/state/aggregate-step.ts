import { stateFormOf } from "./aggregate-state.ts";
import { eventTimesAmong, type EventTime } from "./event-time.ts";
import { filtered, matched, unionOf } from "./plan-parts.ts";
import { inTime, storedTime, type Part, type Plan, type StepPlanner } from "./step-planner.ts";

/** Plans an aggregate. The state has partial results of each batch, which are combined when they are read. */
export function planAggregate(node: Plan<"aggregate">, input: Part, planner: StepPlanner): Part {
  const { mode, storedRows, once } = planner;
  const step = planner.nextStep("aggregate");
  const form = stateFormOf(node);
  const eventTimes = eventTimesAmong(node.keys, input.eventTimes);
  // The mode complete never drops a group, so no row comes too late for it.
  const [eventTime] = mode === "complete" ? [] : eventTimes;
  const { closed, live, open } = storedTime(planner, eventTime && form.keys[eventTime.column], eventTime);
  const news = once(form.partial(inTime(planner, input.plan, eventTime && timeOfInput(node, eventTime))));
  const stored = live(storedRows(step, form.schema));
  planner.change({ step, added: news, merged: (rows) => form.combined(open(rows)) });
  const all = unionOf(stored, news);
  const changed = unionOf(matched("semi", { plan: stored, keys: form.keys }, { plan: news, keys: form.keys }), news);
  // Subtotals combine groups that have changed with others.
  const hasSubtotals = node.groupingSets.some((set) => set.length < node.keys.length);
  const emitted = mode === "append" ? filtered(all, closed) : mode === "update" && !hasSubtotals ? changed : all;
  return { plan: form.final(emitted), isStream: true, eventTimes };
}

/** Finds the column of the input that a key with event times reads. */
export function timeOfInput({ keys }: Plan<"aggregate">, eventTime: EventTime): EventTime {
  const key = keys[eventTime.column];
  if (key?.kind !== "column") throw new TypeError("expected a column as the key of an analyzed aggregate");
  return { ...eventTime, column: key.index };
}
