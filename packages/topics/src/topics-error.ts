/**
 * Stable error codes. Programs should use `code`, because messages may change.
 *
 * Calls:
 * - `invalid-options`: an option is wrong. The message names it.
 * - `invalid-topic`: no topic can have this name.
 * - `invalid-partitions`: the number of partitions is not possible.
 * - `invalid-replicas`: the server has fewer nodes than the topic wants.
 * - `invalid-settings`: a setting of a topic is unknown or has a wrong value.
 * - `topic-exists`, `unknown-topic`: the latter also for a partition that the topic does not have.
 * - `offset-out-of-range`: the offset is after the end of the partition, or its records are deleted.
 * - `not-leader`: another member of the ensemble leads. Kafka's clients look for it and try again.
 * - `too-few-replicas`: fewer servers are in sync than `min.insync.replicas` demands. Nothing was appended.
 * - `too-few-copies`: the records are stored, but on fewer servers than `min.insync.replicas` demands.
 * - `closed`: the topics, the consumer or the transaction are closed.
 * - `aborted`: the signal of the call was aborted.
 *
 * Connections:
 * - `client-missing`: `@platformatic/kafka` is not installed, or does not run on this Node.js.
 * - `connection-lost`: no server has responded in time. A write may have been applied.
 * - `not-authorized`: the server has rejected the login, or an ACL of Kafka forbids the call.
 * - `tls-failed`: a certificate was rejected, or only one side uses TLS.
 * - `request-failed`: the server has responded with another of Kafka's errors. The message has its number.
 *
 * Records:
 * - `malformed-record`: a key or a value is not what the codec of the topic expects.
 * - `corrupt-batch`: the checksum or the structure of a batch is wrong. Nothing was appended.
 * - `invalid-record`: the topic does not accept the record, such as one without a key if the topic is compacted.
 * - `invalid-timestamp`: a timestamp is further from the server's time than the topic allows.
 * - `record-too-large`: the batch has more bytes than `max.message.bytes` of the topic, or than 256 MiB when it is
 *   decompressed.
 * - `unsupported-format`: the batch has the format of Kafka before 0.11.
 * - `unsupported-compression`: the compression of the batch is unknown.
 *
 * Producers and transactions:
 * - `out-of-order-sequence`: records of an idempotent producer are missing before these.
 * - `stale-producer`: a batch has an older epoch than the latest producer with this id.
 * - `producer-fenced`: a newer producer has the same transactional id.
 * - `unknown-producer`: the producer id does not belong to the transactional id.
 * - `invalid-transaction-state`: the transaction does not include this partition, or is not open.
 * - `invalid-transaction-timeout`: the timeout is longer than the server allows.
 * - `concurrent-transactions`: the previous transaction of this producer is ending. Try again.
 *
 * Groups:
 * - `invalid-group`: no group can have this name.
 * - `invalid-session-timeout`: the session timeout is outside of the server's limits.
 * - `inconsistent-protocol`: the members of the group have no way of assignment in common.
 * - `unknown-member`: the member left the group, or missed its heartbeats.
 * - `member-id-required`: join again with the id in the answer.
 * - `fenced-member`: another member has the same static id.
 * - `illegal-generation`: the group has been rebalanced since the member joined.
 * - `rebalance-in-progress`: the member must join again.
 * - `group-not-empty`, `unknown-group`: a group can only be deleted if it exists and has no members.
 * - `metadata-too-large`: the text beside a committed offset is too long.
 * - `handler-failed`: the handler of a consumer without `deadLetterTopic` has failed in its last attempt. `cause` has its error.
 * - `unstable-offsets`: a transaction that commits these offsets is open. Try again.
 *
 * Server and storage:
 * - `malformed-request`: a request has the wrong form. The server closes its connection.
 * - `address-in-use`, `listen-failed`: the server cannot open its port.
 * - `storage-in-use`: another process uses the directory.
 * - `storage-damaged`: a file has wrong bytes. The message names it. `tutti-topics repair` removes them.
 * - `storage-format`: the directory was written by a later release.
 * - `storage-foreign`: the directory belongs to a server of an ensemble, or to one that is alone. Start it as before.
 * - `storage-failed`: writing failed, for instance because the disk is full. Nothing of this call was stored.
 */
export type TopicsErrorCode =
  | "invalid-options"
  | "invalid-topic"
  | "invalid-partitions"
  | "invalid-replicas"
  | "invalid-settings"
  | "topic-exists"
  | "unknown-topic"
  | "offset-out-of-range"
  | "not-leader"
  | "too-few-replicas"
  | "too-few-copies"
  | "closed"
  | "aborted"
  | "client-missing"
  | "connection-lost"
  | "not-authorized"
  | "tls-failed"
  | "request-failed"
  | "handler-failed"
  | "malformed-record"
  | "corrupt-batch"
  | "invalid-record"
  | "invalid-timestamp"
  | "record-too-large"
  | "unsupported-format"
  | "unsupported-compression"
  | "out-of-order-sequence"
  | "stale-producer"
  | "producer-fenced"
  | "unknown-producer"
  | "invalid-transaction-state"
  | "invalid-transaction-timeout"
  | "concurrent-transactions"
  | "invalid-group"
  | "invalid-session-timeout"
  | "inconsistent-protocol"
  | "unknown-member"
  | "member-id-required"
  | "fenced-member"
  | "illegal-generation"
  | "rebalance-in-progress"
  | "group-not-empty"
  | "unknown-group"
  | "metadata-too-large"
  | "unstable-offsets"
  | "malformed-request"
  | "address-in-use"
  | "listen-failed"
  | "storage-in-use"
  | "storage-damaged"
  | "storage-format"
  | "storage-foreign"
  | "storage-failed";

/** The only class of errors that this package throws. */
export class TopicsError extends Error {
  /** Kept for the build, which renames a class that refers to itself. */
  static override readonly name: string = "TopicsError";
  override readonly name: string = "TopicsError";
  readonly code: TopicsErrorCode;

  constructor(code: TopicsErrorCode, message: string, options: ErrorOptions = {}) {
    super(`[${code}] ${message}`, options);
    this.code = code;
  }

  /** Wraps any thrown value, and keeps it as the cause. Returns a `TopicsError` unchanged. */
  static from(thrown: unknown, code: TopicsErrorCode): TopicsError {
    if (thrown instanceof TopicsError) return thrown;
    return new TopicsError(code, thrown instanceof Error ? thrown.message : String(thrown), { cause: thrown });
  }
}

/** Returns the message of an error without its code. */
export function reasonOf({ code, message }: TopicsError): string {
  return message.slice(`[${code}] `.length);
}

/** Returns an error with the same code, whose message begins with a place. */
export function errorAt(place: string, error: TopicsError, remedy?: string): TopicsError {
  const message = `${place}: ${reasonOf(error)}${remedy === undefined ? "" : `; ${remedy}`}`;
  return new TopicsError(error.code, message, { cause: error.cause ?? error });
}

export function unknownTopic(name: string): TopicsError {
  return new TopicsError("unknown-topic", `topic ${name} does not exist`);
}

export function closedError(): TopicsError {
  return new TopicsError("closed", "the topics are closed");
}
