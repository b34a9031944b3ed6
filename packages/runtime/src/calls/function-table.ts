import { captureWithState, type SentClosures } from "../shipping/closure/capture.ts";
import type { StateWatch } from "../shipping/state/state-watch.ts";
import type { AnyFunction } from "../core/job.ts";
import type { CallLane } from "./call-lane.ts";

/** Number of functions that workers keep. The least recently used one is sent again when it is needed. */
const keptFunctionsMax = 1000;

/** A function in the form that workers get. */
export interface SentFunction extends SentClosures {
  readonly key: string;
}

/**
 * Captures functions for calls. A function that closes over nothing is captured once. `forgetKeys` tells the workers
 * what to forget.
 */
export function createFunctionTable(
  watch: StateWatch,
  forgetKeys: (keys: readonly string[]) => void,
): Pick<CallLane<SentFunction>, "prepare" | "forget"> {
  /** Weak, so that functions that the program dropped are forgotten. */
  const constants = new WeakMap<AnyFunction, SentFunction>();
  /** By content, because functions made in a loop are equal. Ordered by last use. */
  const kept = new Map<string, SentFunction>();
  let functionCount = 0;

  const keep = (captured: SentClosures): SentFunction => {
    const content = Buffer.from(captured.bytes).toString("latin1");
    const present = kept.get(content);
    if (present !== undefined) return present;
    const made: SentFunction = { key: `constant ${functionCount++}`, ...captured };
    kept.set(content, made);
    const [oldest] = kept;
    if (kept.size > keptFunctionsMax && oldest !== undefined) {
      kept.delete(oldest[0]);
      forgetKeys([oldest[1].key]);
    }
    return made;
  };

  return {
    prepare(fn) {
      const known = constants.get(fn);
      if (known?.state.isStale() === false) return known;
      const captured = captureWithState([fn], watch);
      if (!captured.isConstant) return { key: `function ${functionCount++}`, ...captured };
      const made = keep(captured);
      constants.set(fn, made);
      return made;
    },
    forget({ key, isConstant }) {
      if (!isConstant) forgetKeys([key]);
    },
  };
}
