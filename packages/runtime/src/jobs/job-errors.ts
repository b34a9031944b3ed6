import { isError, withDetails, withoutCode } from "@tutti/stdx";
import type { JobFailure } from "../core/job-events.ts";
import type { JobGraph } from "../core/job.ts";
import type { SchedulerOutcome } from "../core/scheduler.ts";
import { RuntimeError } from "../runtime-error.ts";
import { thrownText } from "./portable-error.ts";

/** Masters store the failures of 200 jobs in the coordination service. The driver gets the whole error. */
const messageCharactersMax = 1000;
const stackCharactersMax = 3000;

/** Longer chains of causes are cut, because they may be cyclic. */
const causesMax = 8;

/** Returns who is responsible for a failed attempt. */
export function causeOf(thrown: unknown): "task" | "worker" | "input" {
  if (!(thrown instanceof RuntimeError)) return "task";
  return thrown.code === "worker-lost" ? "worker" : thrown.code === "block-lost" ? "input" : "task";
}

/** Returns the error of a job that the scheduler gave up. `thrown`: why the last attempt failed. */
export function errorOfOutcome(
  { stages }: JobGraph,
  outcome: Extract<SchedulerOutcome, { kind: "failed" | "outputsLost" }>,
  thrown: unknown,
): RuntimeError {
  if (outcome.kind === "outputsLost") {
    const last = isError(thrown) ? `; last: ${withoutCode(thrown.message)}` : "";
    const what = `stage ${outcome.stage} (${stages[outcome.stage]?.name}): its outputs were lost ${outcome.runCount} times`;
    return new RuntimeError("block-lost", what + last, { cause: thrown });
  }
  const { task, attemptCount } = outcome;
  if (thrown instanceof RuntimeError && thrown.code === "no-workers") return thrown;
  const where = `stage ${task.stage} (${stages[task.stage]?.name}), partition ${task.partition}`;
  return withDetails(errorOfTask(where, thrown, attemptCount), { kind: "failed-stage", stage: task.stage });
}

function errorOfTask(where: string, thrown: unknown, attemptCount: number): RuntimeError {
  const options = { cause: thrown };
  if (thrown instanceof RuntimeError) {
    if (causeOf(thrown) !== "task") {
      const what = `${where}: ${attemptCount} attempts lost their worker; the last: ${thrown.plainMessage}`;
      return new RuntimeError("worker-lost", what, options);
    }
    if (thrown.code === "out-of-memory")
      return new RuntimeError("out-of-memory", `${where}: ${thrown.plainMessage}`, options);
  }
  return taskFailed(where, thrown);
}

/** Errors for bad input have their own code. An error of the user's function becomes the cause. */
export function taskFailed(where: string, thrown: unknown): RuntimeError {
  const message =
    isError(thrown) && Reflect.get(thrown, "code") === "task-failed" ? withoutCode(thrown.message) : thrownText(thrown);
  return new RuntimeError("task-failed", `${where}: ${message}`, { cause: thrown });
}

export function heapExceeded(why: string, cause: unknown): RuntimeError {
  const advice = "raise heapBytesMax, or use more partitions to make tasks smaller";
  const message = `the task exceeded the memory limit of its thread (${why}); ${advice}`;
  return withDetails(new RuntimeError("task-failed", message, { cause }), { kind: "task-memory", advice });
}

export function closedDuring({ name }: JobGraph): RuntimeError {
  return new RuntimeError("executor-closed", `the executor was closed during ${name}`);
}

export function keptLost(key: string): RuntimeError {
  const message = `the outputs persisted as ${key} were released, or lost with their worker`;
  return withDetails(new RuntimeError("kept-lost", message), { kind: "kept-lost", key });
}

export function interruption(reason: unknown, jobName: string): RuntimeError {
  const isTimeout = isError(reason) && reason.name === "TimeoutError";
  if (isTimeout) return new RuntimeError("timeout", `${jobName} timed out (timeoutMs exceeded)`, { cause: reason });
  return new RuntimeError("canceled", `the signal of ${jobName} was aborted`, { cause: reason });
}

/**
 * Describes the error of a job for people. The innermost cause has the stack, because that is where the task failed.
 */
export function describeFailure(thrown: unknown): JobFailure {
  let root = thrown;
  for (let depth = 0; depth < causesMax && isError(root) && isError(root.cause); depth += 1) root = root.cause;
  // The reason of a master says who canceled the job. Its stack is of no use.
  const isCanceled = thrown instanceof RuntimeError && thrown.code === "canceled";
  const message = thrownText(isCanceled && root instanceof RuntimeError ? root : thrown);
  const stack = isError(root) && root !== thrown && !isCanceled ? root.stack : undefined;
  return { message: cut(message, messageCharactersMax), ...(typeof stack === "string" && { stack: cutStack(stack) }) };
}

/** Cuts the message apart from the frames, so that a long message does not displace them. */
function cutStack(stack: string): string {
  const start = stack.search(/\n\s+at /);
  const [head, frames] = start < 0 ? [stack, ""] : [stack.slice(0, start), stack.slice(start)];
  return cut(cut(head, messageCharactersMax) + frames, stackCharactersMax);
}

function cut(text: string, charactersMax: number): string {
  return text.length > charactersMax ? `${text.slice(0, charactersMax - 1)}…` : text;
}
