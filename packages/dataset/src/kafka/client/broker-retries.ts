import { retry, type RetryPolicy } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";

/** Retries while brokers are lost. Kafka elects other leaders within 10 to 20 seconds. Kafka: `retry.backoff.ms`. */
export const brokerRetries: RetryPolicy & { readonly timeoutMs: number } = {
  timeoutMs: 90_000,
  firstDelayMs: 100,
  delayMsMax: 1000,
};

/** True for transient errors. */
export function isTransient(thrown: unknown): boolean {
  return thrown instanceof DatasetError && thrown.code === "connection-lost";
}

/** Repeats a call while its errors are transient. */
export function withBrokerRetries<T>(call: () => Promise<T>): Promise<T> {
  return retry(call, { ...brokerRetries, isRetryable: isTransient });
}
