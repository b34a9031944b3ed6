import { setTimeout as delay } from "node:timers/promises";

/** Waits until a condition is true, but at most for some seconds. The caller prints what it then sees. */
export async function until(isTrue: () => boolean | Promise<boolean>, waitMsMax: number = 20_000): Promise<void> {
  for (const endMs = performance.now() + waitMsMax; !(await isTrue()) && performance.now() < endMs;) await delay(20);
}
