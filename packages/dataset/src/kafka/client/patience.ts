import { setTimeout as delay } from "node:timers/promises";
import { DatasetError } from "../../base/dataset-error.ts";

/** How long a call is repeated while brokers are lost. Kafka elects other leaders within 10 to 20 seconds. */
export const patienceMs = 90_000;

const pauseMs = 250;

/** True for errors that may pass by themselves. */
export function mayPass(thrown: unknown): boolean {
  return thrown instanceof DatasetError && thrown.code === "connection-lost";
}

/** Repeats a call while its errors may pass. */
export async function patiently<T>(call: () => Promise<T>): Promise<T> {
  for (const startedMs = performance.now(); ; await delay(pauseMs)) {
    try {
      return await call();
    } catch (thrown) {
      if (!mayPass(thrown) || performance.now() - startedMs > patienceMs) throw thrown;
    }
  }
}
