import { linkSignals } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import type { Clock } from "../ports/clock.ts";
import type { CallOptions } from "./replica.ts";

/** Functions that end a waiting call. */
export interface Waiting<Value> {
  readonly resolve: (value: Value) => void;
  readonly reject: (error: ConsensusError) => void;
}

export interface WaitingOptions extends CallOptions {
  /** Value of `maybeApplied` in errors of a call that ends without an answer. */
  readonly maybeApplied: boolean;
}

/** The parts of a replica that a call depends on. */
export interface CallContext {
  readonly clock: Pick<Clock, "after">;
  /** Aborted when the replica stops. */
  readonly closing: AbortSignal;
  /** Returns the reason why the replica stopped; undefined while it runs. */
  readonly stoppedBy: () => ConsensusError | undefined;
  /** Returns the reason why calls wait; undefined if it is unknown. */
  readonly explain: () => string | undefined;
}

export interface Call<Value> {
  readonly begin: (waiting: Waiting<Value>) => void;
  /** Runs once after `begin`, however the call ends. */
  readonly end: () => void;
}

/** Runs one call until it is answered or canceled, times out, or the replica stops. */
export async function waitForAnswer<Value>(
  { clock, closing, stoppedBy, explain }: CallContext,
  { signal, timeoutMs, maybeApplied }: WaitingOptions,
  { begin, end }: Call<Value>,
): Promise<Value> {
  const stopped = stoppedBy();
  if (stopped !== undefined) throw stopped;
  if (signal?.aborted === true) throw new ConsensusError("canceled", "the call was canceled before it started");
  const linked = linkSignals([signal, closing]);
  let cancelTimeout: (() => void) | undefined;
  try {
    return await new Promise<Value>((resolve, reject) => {
      linked.signal.addEventListener("abort", () => {
        const error = stoppedBy();
        if (error === undefined) {
          reject(
            new ConsensusError("canceled", "the call was canceled", { maybeApplied, cause: linked.signal.reason }),
          );
        } else {
          reject(new ConsensusError(error.code, "the replica stopped", { maybeApplied, cause: error }));
        }
      });
      if (timeoutMs !== undefined) {
        cancelTimeout = clock.after(timeoutMs, () => {
          const reason = explain();
          const message = `the call timed out after ${timeoutMs} ms${reason === undefined ? "" : `: ${reason}`}`;
          reject(new ConsensusError("timeout", message, { maybeApplied }));
        });
      }
      begin({ resolve, reject });
    });
  } finally {
    linked[Symbol.dispose]();
    cancelTimeout?.();
    end();
  }
}
