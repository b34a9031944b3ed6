import { runGuarded } from "@tutti/stdx";
import { outsideHolderTasks } from "../../client/calls/holder-tasks.ts";
import { warnOfSession } from "../../client/session/session-warnings.ts";
import type { Session } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import { runUnderLease } from "../locks/lease.ts";
import { pause } from "../shared/steps.ts";
import { attemptCountOf, type Progress, type ProgressStore } from "./schedule-progress.ts";
import type { ScheduleOptions, Tick } from "./schedule.ts";

interface ScheduledTask {
  readonly session: Session;
  readonly path: string;
  readonly options: ScheduleOptions;
  /** Aborts on `close`. */
  readonly closing: AbortSignal;
}

/** The delays before the further attempts of a tick that must not be left out. */
const retryDelaysMs = [1000, 4000];

/** Each run is a task of its own. It is no part of the term, or of a task that has started the schedule. */
export async function callTask({ run }: ScheduleOptions, tick: Tick): Promise<void> {
  await outsideHolderTasks(() => runUnderLease(tick, () => run(tick)));
}

/**
 * Runs the attempts of a tick, and reports their failures. Each attempt is stored before it starts, so that a death
 * counts. Returns false if the term is over.
 */
export async function runTick(task: ScheduledTask, progress: ProgressStore, tick: Tick): Promise<boolean> {
  const { signal } = tick;
  const repeats = task.options.interrupted === "repeat";
  const delaysMs = repeats ? retryDelaysMs : [];
  const time = tick.time.toISOString();
  const finished: Progress = { last: `tick ${time}`, running: undefined, attempts: undefined };
  while (!signal.aborted) {
    const before = progress.current;
    const earlierCount = attemptCountOf(before, tick.time);
    const delayMs = delaysMs[earlierCount];
    const isLast = delayMs === undefined;
    const started = isLast ? { ...finished, running: "" } : { ...before, attempts: `${time} ${earlierCount + 1}` };
    if (!(await progress.store(started))) return false;
    const outcome = await runAttempt(task, tick);
    if (outcome === "interrupted" && repeats && task.closing.aborted)
      return await progress.store(before).then(() => false);
    if (outcome === "interrupted" && isLast) reportInterruption(task, tick);
    if (outcome === "done" || isLast) return await progress.store(finished);
    await pause(delayMs, signal);
  }
  return false;
}

async function runAttempt(task: ScheduledTask, tick: Tick): Promise<"done" | "failed" | "interrupted"> {
  const { signal } = tick;
  // A task that returns without a look at its signal has done all its work.
  let mayBeCut = false;
  const watched: Tick = {
    ...tick,
    get signal() {
      mayBeCut = true;
      return signal;
    },
  };
  try {
    await callTask(task.options, watched);
    return signal.aborted && mayBeCut ? "interrupted" : "done";
  } catch (thrown) {
    if (signal.aborted) return "interrupted";
    report(task, thrown, tick);
    return "failed";
  }
}

/** Reports a tick whose last attempt was interrupted. */
export function reportInterruption(task: ScheduledTask, tick: Tick): void {
  const end =
    task.options.interrupted === "repeat"
      ? "has no attempt left; check whether the task ends its process, and call runNow()"
      : 'is not repeated; call runNow(), or pass interrupted: "repeat" if the task may run twice';
  const message = `the run of ${tick.time.toISOString()} was interrupted, and ${end}`;
  report(task, new CoordError("aborted", message, { path: task.path }), tick);
}

function report({ session, path, options: { onError } }: ScheduledTask, error: unknown, tick: Tick): void {
  if (onError === undefined)
    warnOfSession(session, "TUTTI_OPERATION", `the task of ${path} failed: ${String(error)}`, { repeats: true });
  else outsideHolderTasks(() => runGuarded(() => onError(error, tick)));
}
