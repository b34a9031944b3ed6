import { raceAbort } from "@tutti/stdx";
import { abortedError } from "../topics-error.ts";

/** Stops waiting for work that cannot be canceled. Rejects with `aborted`. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return raceAbort(work, signal, abortedError);
}
