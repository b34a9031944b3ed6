import { setTimeout as delay } from "node:timers/promises";
import { linkSignals, raceAbort, retry } from "@tutti/stdx";
import { deepCopy } from "../../base/deep-copy.ts";
import type { Row } from "../columns/column-types.ts";
import type { AsyncStep } from "./map-async.ts";

/** A longer delay would make a timer fire at once. */
const timerMsMax = 2 ** 31 - 1;

/** Timers are about this late. Later calls make up for that, but not for longer pauses, which would cause a burst. */
const timerSlackMs = 2;

/** The queue of each step's function. It outlives a batch of a stream and a failed action. */
const rates = new WeakMap<AsyncStep["call"], { nextAtMs: number; last: Promise<unknown> }>();

/** Returns the function that makes one call of a step, with its rate limit, timeout, retries, handler and progress. */
export function createStepCaller(step: AsyncStep, signal: AbortSignal): (rows: readonly Row[]) => Promise<unknown> {
  const { retriesMax = 0, retryDelayMs = 500, isRetryable = () => true, callsPerSecondMax, onError, onProgress } = step;
  const policy = {
    attemptsMax: retriesMax + 1,
    firstDelayMs: retryDelayMs,
    delayMsMax: Math.max(retryDelayMs, 60_000),
    isRetryable,
    signal,
  };
  const progress = { rowsDone: 0, rowsFailed: 0, retryCount: 0 };
  return async (rows) => {
    let attemptCount = 0;
    const attempt = async (): Promise<unknown> => {
      if (callsPerSecondMax !== undefined) await takeTurn(step, 1000 / callsPerSecondMax, signal);
      if ((attemptCount += 1) > 1) progress.retryCount += 1;
      // A failed attempt may have changed its rows.
      return await callOnce(step, attemptCount <= retriesMax || onError ? (deepCopy(rows) as Row[]) : rows, signal);
    };
    let output: unknown;
    try {
      output = await (retriesMax === 0 ? attempt() : retry(attempt, policy));
    } catch (thrown) {
      if (onError === undefined || signal.aborted) throw thrown;
      const made = await onError(thrown, rows);
      // A handler may return the result of `failed.push(…)` by accident.
      output = typeof made === "object" && made !== null ? made : [];
      progress.rowsFailed += rows.length;
    }
    progress.rowsDone += rows.length;
    if (!signal.aborted) onProgress?.({ ...progress });
    return output;
  };
}

async function takeTurn({ call }: AsyncStep, intervalMs: number, signal: AbortSignal): Promise<void> {
  const rate = rates.get(call) ?? { nextAtMs: 0, last: Promise.resolve() };
  rates.set(call, rate);
  const turn = rate.last.then(async () => {
    for (let waitMs; (waitMs = rate.nextAtMs - performance.now()) > 0;)
      await delay(Math.min(waitMs, timerMsMax), undefined, { signal });
    signal.throwIfAborted();
    const nowMs = performance.now();
    rate.nextAtMs = (nowMs - rate.nextAtMs > timerSlackMs ? nowMs : rate.nextAtMs) + intervalMs;
  });
  rate.last = turn.catch(() => undefined);
  await turn;
}

/** Stops waiting at the timeout, also if the function ignores its signal. */
async function callOnce(
  { call, timeoutMs = Infinity }: AsyncStep,
  rows: readonly Row[],
  outer: AbortSignal,
): Promise<unknown> {
  if (timeoutMs > timerMsMax) return await call(rows, { signal: outer });
  const late = new AbortController();
  const timer = setTimeout(
    () => late.abort(new DOMException(`the call timed out after ${timeoutMs} ms (timeoutMs)`, "TimeoutError")),
    timeoutMs,
  );
  const linked = linkSignals([outer, late.signal]);
  try {
    return await raceAbort(call(rows, { signal: linked.signal }), linked.signal, ({ reason }) => reason as Error);
  } finally {
    clearTimeout(timer);
    linked[Symbol.dispose]();
  }
}
