import { setTimeout as delay } from "node:timers/promises";

/** Repeats a check until it passes, and returns its result. For suites that run without vitest. */
export async function eventually<T>(check: () => Promise<T> | T, timeoutMs: number = 120_000): Promise<T> {
  for (const endMs = Date.now() + timeoutMs; ; await delay(500)) {
    try {
      return await check();
    } catch (thrown) {
      if (Date.now() > endMs) throw thrown;
    }
  }
}
