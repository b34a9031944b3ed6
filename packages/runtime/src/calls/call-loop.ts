import { assert, ChurningMap } from "@tutti/stdx";
import type { EventEmitter } from "eventemitter3";
import { createCallQueue, type CallBatch } from "../core/call-queue.ts";
import type { JobEvents } from "../core/job-events.ts";
import { RuntimeError } from "../runtime-error.ts";
import type { Call, CallAnswer, CallLane, RunningBatch } from "./call-lane.ts";
import { checkTravels } from "../codec/serialized-values.ts";
import { claimTransfers } from "./moved.ts";
import type { CallOptions } from "./submitter.ts";

/** Maximum number of waiting and running calls. Each takes some hundred bytes and its arguments. */
const callsMax = 1_000_000;

/** Limit for calls whose worker is lost. Spark: `spark.task.maxFailures`. */
const defaultAttemptsMax = 4;

/** A canceled call that does not end within this time loses its thread. */
const stopGraceMs = 1_000;

type OpenCall<Code> = Call<Code> & { readonly done: PromiseWithResolvers<unknown> };

export interface StartedCall {
  readonly result: Promise<unknown>;
  /** Rejects the call at once. Does nothing if it has ended. */
  readonly cancel: (error: RuntimeError) => void;
}

export interface CallLoop<Code> {
  /** Queues a call. */
  start(
    call: { readonly code: Code; readonly args: readonly unknown[] },
    options: Pick<CallOptions, "attemptsMax" | "retriesMax">,
  ): StartedCall;
  /** Ends all calls with `executor-closed`. */
  close(): void;
}

/** Connects the queue, which decides, with a lane, which runs batches. */
export function createCallLoop<Code>(lane: CallLane<Code>, emitter: EventEmitter<JobEvents>): CallLoop<Code> {
  const queue = createCallQueue({ slotCount: () => lane.slotCount(), callsMax });
  const open = new ChurningMap<number, OpenCall<Code>>();
  /** Calls of each running batch that are not canceled. */
  const running = new Map<RunningBatch, Set<number>>();
  let callCount = 0;
  let isClosed = false;
  let isWaking = false;

  /** Starts batches after the current turn, so that calls of one turn go together. */
  const wake = (): void => {
    if (isWaking) return;
    isWaking = true;
    queueMicrotask(() => {
      isWaking = false;
      while (running.size < lane.slotCount()) {
        const batch = queue.next();
        if (batch === undefined) return;
        launch(batch);
      }
    });
  };

  const launch = (offered: CallBatch): void => {
    const calls = offered.calls.map(({ id }) => {
      const call = open.get(id);
      assert(call !== undefined, "a queued call is open");
      return call;
    });
    const batch = queue.shorten(offered, lane.countFitting?.(calls) ?? calls.length);
    const startedAtMs = performance.now();
    const sent = lane.run(calls.slice(0, batch.calls.length));
    running.set(sent, new Set(batch.calls.map(({ id }) => id)));
    const finish = (ran: CallBatch, ranMs: number | undefined): void => {
      running.delete(sent);
      queue.finished(ran, ranMs ?? performance.now() - startedAtMs);
    };
    sent.end.then(
      ({ answers, ranMs }) => {
        const ran = queue.shorten(batch, answers.length);
        finish(ran, ranMs);
        for (const [index, call] of ran.calls.entries()) settleOne(call, answers[index]);
        wake();
      },
      (thrown: unknown) => {
        finish(batch, undefined);
        for (const call of batch.calls) settleLost(call, thrown);
        wake();
      },
    );
  };

  const settleOne = ({ id, attempt }: { id: number; attempt: number }, answer: CallAnswer | undefined): void => {
    if (answer?.kind === "value") {
      if (!queue.succeeded(id)) return;
      take(id)?.done.resolve(answer.value);
      emitter.emit("callFinished", { callId: id, attempt, atMs: performance.now() });
      return;
    }
    fail({ id, attempt }, answer?.error, queue.failed(id));
  };

  const settleLost = ({ id, attempt }: { id: number; attempt: number }, thrown: unknown): void => {
    const isLost = thrown instanceof RuntimeError && thrown.code === "worker-lost";
    if (isLost) return fail({ id, attempt }, thrown, queue.lost(id));
    queue.remove(id);
    fail({ id, attempt }, thrown, open.has(id) ? "failed" : "gone");
  };

  const fail = ({ id, attempt }: { id: number; attempt: number }, thrown: unknown, fate: string): void => {
    if (fate === "gone") return;
    if (fate === "failed") take(id)?.done.reject(callError(thrown, attempt + 1));
    const willRetry = fate === "again";
    const atMs = performance.now();
    emitter.emit("callFailed", { callId: id, attempt, message: String(thrown), willRetry, atMs });
  };

  const take = (id: number): OpenCall<Code> | undefined => {
    const call = open.get(id);
    open.delete(id);
    return call;
  };

  const cancel = (id: number, error: RuntimeError): void => {
    const call = take(id);
    if (call === undefined) return;
    queue.remove(id);
    call.done.reject(error);
    for (const [batch, ids] of running) {
      if (!ids.delete(id) || ids.size > 0) continue;
      const timer = setTimeout(() => running.has(batch) && batch.abandon(), stopGraceMs);
      timer.unref();
    }
  };

  return {
    start({ code, args }, { attemptsMax = defaultAttemptsMax, retriesMax = 0 }) {
      if (isClosed) throw new RuntimeError("executor-closed", "the executor is closed");
      for (const arg of args) checkTravels(arg, lane);
      const transfers = claimTransfers(args);
      const id = callCount++;
      // A moved buffer is not available for a second attempt.
      const limits = transfers.length === 0 ? { attemptsMax, retriesMax } : { attemptsMax: 1, retriesMax: 0 };
      if (!queue.add({ id, ...limits })) {
        throw new RuntimeError(
          "queue-full",
          `too many pending calls (limit ${callsMax}); await some before submitting more`,
        );
      }
      const done = Promise.withResolvers<unknown>();
      open.set(id, { code, args, transfers, done });
      wake();
      return { result: done.promise, cancel: (error) => cancel(id, error) };
    },
    close() {
      isClosed = true;
      for (const id of [...open.keys()]) {
        cancel(id, new RuntimeError("executor-closed", "the executor was closed before the call finished"));
      }
    },
  };
}

function callError(thrown: unknown, attemptCount: number): RuntimeError {
  if (thrown instanceof RuntimeError && thrown.code !== "task-failed") return thrown;
  const message = thrown instanceof Error ? thrown.message : String(thrown);
  const times = attemptCount === 1 ? "" : ` (${attemptCount} attempts)`;
  return new RuntimeError("task-failed", `the submitted function failed${times}: ${message}`, { cause: thrown });
}
