import { setImmediate } from "node:timers/promises";
import { checkClosuresWherePossible } from "../closure/check-where-possible.ts";
import type { AnyFunction } from "../core/job.ts";
import { checkTravels } from "../codec/serialized-values.ts";
import type { BatchEnd, CallAnswer, CallLane } from "./call-lane.ts";
import { callWithNotes, type CallNote } from "./call-notes.ts";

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
    run(batch, { onNote }) {
      const runAll = async (): Promise<BatchEnd> => {
        const startedAtMs = performance.now();
        const answers: CallAnswer[] = [];
        let turnStartedAtMs = performance.now();
        let hasWaited = false;
        const send = (note: CallNote): void => {
          hasWaited ||= note.kind === "waiting";
          onNote(note);
        };
        for (const [index, call] of batch.entries()) {
          const fn = call.code as (...all: readonly unknown[]) => unknown;
          answers.push(await answerOf(() => callWithNotes(() => fn(...call.args), call, { index, send })));
          if (hasWaited) break;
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

async function answerOf(call: () => unknown): Promise<CallAnswer> {
  try {
    const value: unknown = await call();
    checkTravels(value, { isSerialized: false });
    return { kind: "value", value };
  } catch (error) {
    return { kind: "error", error };
  }
}
