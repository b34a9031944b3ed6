import { CoordError } from "../coord-error.ts";
import { realClock } from "./real-timers.ts";

const pauseMs = 50;

/** Repeats a step while the session has `callsMax` pending calls. It is for steps whose failure would leave a node behind. */
export async function despiteOverload<T>(step: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await step();
    } catch (thrown) {
      if (!(thrown instanceof CoordError) || thrown.code !== "overloaded") throw thrown;
    }
    await new Promise<void>((resolve) => realClock.after(pauseMs, resolve));
  }
}
