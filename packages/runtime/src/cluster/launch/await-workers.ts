import { setTimeout as delay } from "node:timers/promises";
import { timerMsMax } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";
import type { LaunchedWorkers } from "./launcher.ts";

const explainEveryMs = 1_000;

/** A problem that lasts this long is shown while the wait goes on. */
const patienceMs = 10_000;

export interface WorkerWait {
  readonly count: number;
  readonly timeoutMs: number;
  readonly launched: LaunchedWorkers | undefined;
  /** Returns what the master has noticed about workers that tried to register. */
  readonly warnings: () => readonly string[];
  readonly warn: (line: string) => void;
}

/** Waits for `registered`. Rejects with the known reasons at the timeout, or as soon as the launcher has given up. */
export async function awaitWorkers(registered: Promise<void>, wait: WorkerWait): Promise<void> {
  const over = new AbortController();
  try {
    await Promise.race([registered, watch(wait, over.signal)]);
  } finally {
    over.abort();
  }
}

async function watch({ count, timeoutMs, launched, warnings, warn }: WorkerWait, signal: AbortSignal): Promise<void> {
  const startedMs = performance.now();
  let reason: string | undefined;
  const explain = async (workers: LaunchedWorkers): Promise<never> => {
    for (;;) {
      await delay(explainEveryMs, undefined, { signal });
      const problem = await workers.explain().catch((thrown: unknown) => ({ reason: String(thrown), isFinal: false }));
      reason = problem?.reason;
      if (problem?.isFinal === true)
        throw new RuntimeError("no-workers", `the workers could not be started: ${reason}`);
      if (reason !== undefined && !signal.aborted && performance.now() - startedMs > patienceMs)
        warn(`still waiting for workers: ${reason}`);
    }
  };
  await Promise.race([untilTimeout(timeoutMs, signal), ...(launched === undefined ? [] : [explain(launched)])]);
  const late = `fewer than ${count} workers registered within ${timeoutMs} ms`;
  throw new RuntimeError("timeout", [late, ...(reason === undefined ? [] : [reason]), ...warnings()].join("; "));
}

/** Waits for a call of a launcher's method. Rejects at the timeout, and the call goes on. */
export async function awaitLauncher<T>(method: string, call: Promise<T>, timeoutMs: number): Promise<T> {
  const over = new AbortController();
  const late = untilTimeout(timeoutMs, over.signal).then(() => {
    throw new RuntimeError("timeout", `the launcher's ${method} did not return within ${timeoutMs} ms (workerWaitMs)`);
  });
  try {
    return await Promise.race([call, late]);
  } finally {
    over.abort();
  }
}

function untilTimeout(timeoutMs: number, signal: AbortSignal): Promise<void> {
  return delay(Math.min(timeoutMs, timerMsMax), undefined, { signal });
}
