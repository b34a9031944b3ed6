import { setImmediate } from "node:timers/promises";
import { checkClosuresWherePossible } from "../closure/check-where-possible.ts";
import type { AnyFunction } from "../core/job.ts";
import { checkTravels } from "../codec/serialized-values.ts";
import type { BatchEnd, CallAnswer, CallLane } from "./call-lane.ts";

/** A batch yields to the event loop after this time. */
const yieldAfterMs = 12;

/** Runs calls one after another in this thread. Functions and values are live, but are checked as if they travelled. */
export function createInProcessCalls(): CallLane<AnyFunction> {
  return {
    isSerialized: false,
    slotCount: () => 1,
    prepare(fn) {
      checkClosuresWherePossible([fn]);
      return fn;
    },
    forget: () => undefined,
    run(batch) {
      const runAll = async (): Promise<BatchEnd> => {
        const startedAtMs = performance.now();
        const answers: CallAnswer[] = [];
        let turnStartedAtMs = performance.now();
        for (const { code, args } of batch) {
          answers.push(await answerOf(code, args));
          if (performance.now() - turnStartedAtMs <= yieldAfterMs) continue;
          await setImmediate();
          turnStartedAtMs = performance.now();
        }
        return { answers, ranMs: performance.now() - startedAtMs };
      };
      // Code that runs in this thread cannot be ended from it.
      return { end: runAll(), abandon: () => undefined };
    },
  };
}

async function answerOf(fn: AnyFunction, args: readonly unknown[]): Promise<CallAnswer> {
  try {
    const value: unknown = await (fn as (...all: readonly unknown[]) => unknown)(...args);
    checkTravels(value, { isSerialized: false });
    return { kind: "value", value };
  } catch (error) {
    return { kind: "error", error };
  }
}
