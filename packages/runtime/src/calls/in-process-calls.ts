import { setImmediate } from "node:timers/promises";
import { pinFunctions } from "../shipping/closure/rebuild/pin-functions.ts";
import { checkWherePossible } from "../shipping/closure/capture/check-where-possible.ts";
import type { AnyFunction } from "../core/job.ts";
import type { TravelRules } from "../codec/serialized-values.ts";
import { packResult } from "./returned-errors.ts";
import type { BatchEnd, BatchStart, Call, CallAnswer, LocalLane } from "./call-lane.ts";
import { batchLateMs, callWithNotes, type CallNote } from "./call-notes.ts";
import { coversPosition, errorOfAbort, type CallAbort } from "./batch-aborts.ts";
import { CallStop, runningCalls } from "./call-signal.ts";
import type { CallTimes } from "./call-times.ts";
import { importNamed, namedExportOf } from "../shipping/closure/modules/export-of.ts";
import { isPerThread } from "../shipping/state/per-thread.ts";
import type { Logger } from "../logger.ts";
import { RuntimeError } from "../runtime-error.ts";
import type { InProcessState } from "../shipping/state/in-process-state.ts";
import { copyArguments } from "../codec/row-copier.ts";

/** A batch yields to the event loop after this time. */
const yieldAfterMs = 12;

const rules: TravelRules = { isSerialized: false, staysInProcess: true };

/**
 * Runs calls one after another in this thread. Functions and results are live, but are checked as if they travelled.
 */
export function createInProcessCalls(
  state: InProcessState,
  logger: Logger | undefined,
  times: CallTimes | undefined,
): LocalLane<AnyFunction> {
  return {
    ...rules,
    logger,
    slotCount: () => 1,
    prepare(fn) {
      const pinned = namedExportOf(fn) === undefined ? checkWherePossible(() => pinFunctions([fn], true)) : undefined;
      if (pinned === undefined || pinned.isConstant) return fn;
      let atCall: AnyFunction | undefined;
      return (...args) => (atCall ??= pinned.standIns().get(fn) ?? fn)(...args);
    },
    forget: () => undefined,
    warmUp: (functions) =>
      state.run(functions, async () => {
        for (const fn of functions) await (isPerThread(fn) ? fn() : imported(fn));
      }),
    run(batch, start) {
      const { promise, resolve, reject } = Promise.withResolvers<BatchEnd>();
      // Code that runs in this thread cannot be ended from it, but later calls need not wait for it.
      const abandon = (): void => reject(new RuntimeError("canceled", "the call was canceled"));
      const wanted = [...batch];
      let running: Promise<void> = Promise.resolve();
      const end = state.run(batch, () => {
        if (wanted.length === 0) abandon();
        else running = runBatch(wanted, start, { state, times }).then(resolve, reject);
        return promise;
      });
      // The batch may be abandoned while the setup modules load.
      promise.catch(() => undefined);
      const onCanceled = (): void => {
        // The remaining calls must not start without `env`.
        wanted.length = 0;
        state.release(batch);
      };
      return { end, abandon, onCanceled, untilReturned: () => running };
    },
  };
}

async function runBatch(
  batch: readonly Call<AnyFunction>[],
  { onNote, aborts }: BatchStart,
  { state, times }: { readonly state: InProcessState; readonly times: CallTimes | undefined },
): Promise<BatchEnd> {
  const startedAtMs = performance.now();
  const answers: CallAnswer[] = [];
  let turnStartedAtMs = startedAtMs;
  let isLast = false;
  const send = (note: CallNote<CallAnswer>): void => {
    isLast ||= note.kind === "alone" || note.kind === "waiting";
    onNote(note);
  };
  const shrink = (): void => send({ kind: "alone", index: answers.length, answers: answers.splice(0) });
  const runs = batch.flatMap((call) => runsOf(call));
  const timer = runs.length > 1 ? setTimeout(shrink, batchLateMs) : undefined;
  const abort = (one: CallAbort): void => {
    const reason = errorOfAbort(one);
    for (const [index, { stop }] of runs.entries()) if (coversPosition(one, index)) stop.abort(reason);
  };
  for (const one of aborts.follow(abort)) abort(one);
  for (const [index, { call, offset, args, stop }] of runs.entries()) {
    let recordRun: (() => void) | undefined;
    const run = (fn: AnyFunction): unknown => {
      if (stop.reason !== undefined) throw stop.reason;
      recordRun = times?.start(call.queuedAtMs!);
      return callWithNotes(() => fn(...(copyArguments(args, call.transfers) as never[])), call, {
        index,
        offset,
        send,
      });
    };
    const loadAndRun = (): unknown => imported(call.code)?.then(run) ?? run(call.code);
    const answer = await answerOf(() =>
      call.context.runInAsyncScope(() => state.asOwner(() => runningCalls.shared.run(stop, loadAndRun))),
    );
    recordRun?.();
    if (performance.now() - turnStartedAtMs > yieldAfterMs) {
      await setImmediate();
      turnStartedAtMs = performance.now();
    }
    answers.push(answer);
    if (isLast) break;
  }
  clearTimeout(timer);
  return { answers, ranMs: performance.now() - startedAtMs };
}

interface Run {
  readonly call: Call<AnyFunction>;
  readonly offset: number;
  readonly args: readonly unknown[];
  readonly stop: CallStop;
}

/** Returns a run for a plain call, and one for each item of a slice. */
function runsOf(call: Call<AnyFunction>): readonly Run[] {
  const { args, slice } = call;
  const lists = slice === undefined ? [args] : Array.from(args, (item, offset) => [item, slice.index + offset]);
  return lists.map((list, offset) => ({ call, offset, args: list, stop: new CallStop() }));
}

/** undefined: the function is no result of `exportOf`. */
function imported(fn: AnyFunction): Promise<AnyFunction> | undefined {
  const named = namedExportOf(fn);
  return named && importNamed(named);
}

async function answerOf(call: () => unknown): Promise<CallAnswer> {
  try {
    const value: unknown = await call();
    packResult(value, rules);
    return { kind: "value", value };
  } catch (error) {
    return { kind: "error", error };
  }
}
