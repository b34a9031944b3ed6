import { ownDetailsOf, withDetails } from "@tutti/stdx";
import { TopicsError, type TopicsErrorCode } from "../topics-error.ts";

/**
 * Codes with which a broker rejects a request before it changes anything. A leader can report `not-leader` after an
 * append.
 */
const rejections: ReadonlySet<TopicsErrorCode> = new Set([
  "invalid-options",
  "invalid-topic",
  "invalid-partitions",
  "invalid-replicas",
  "invalid-settings",
  "topic-exists",
  "unknown-topic",
  "too-few-replicas",
  "not-authorized",
  "corrupt-batch",
  "invalid-record",
  "invalid-timestamp",
  "record-too-large",
  "unsupported-format",
  "unsupported-compression",
  "out-of-order-sequence",
  "stale-producer",
  "producer-fenced",
  "unknown-producer",
  "invalid-transaction-state",
  "concurrent-transactions",
  "invalid-group",
  "group-not-empty",
  "unknown-group",
]);

export function isRejection(thrown: unknown): boolean {
  return thrown instanceof TopicsError && !thrown.maybeApplied && rejections.has(thrown.code);
}

/** True unless the error says that its call has changed nothing. */
export function isMaybeApplied(thrown: unknown): boolean {
  return !(thrown instanceof TopicsError) || thrown.maybeApplied;
}

/**
 * Returns the error with this value of the field. It copies the error, because calls with different outcomes may share
 * it.
 */
export function withMaybeApplied(thrown: unknown, maybeApplied: boolean): unknown {
  if (!(thrown instanceof TopicsError) || thrown.maybeApplied === maybeApplied) return thrown;
  const options = { ...("cause" in thrown && { cause: thrown.cause }), maybeApplied };
  const copy = withDetails(new TopicsError(thrown.code, thrown.plainMessage, options), ...ownDetailsOf(thrown));
  return Object.assign(copy, { stack: thrown.stack });
}
