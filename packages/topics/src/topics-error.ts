import { isError, messageOf, ownDetailsOf, withDetails, withoutCode } from "@tutti/stdx";

/**
 * Stable error codes. Programs should use `code`, because messages may change.
 *
 * - `invalid-options`: An option is wrong. Remedy: Correct the option that the message names.
 * - `invalid-topic`: No topic can have this name. Remedy: Use at most 249 letters, digits, `.`, `_` and `-`.
 * - `invalid-partitions`: The number of partitions is not possible. Remedy: Use a positive integer. The partitions of a
 *   topic can only grow.
 * - `invalid-replicas`: The server has fewer nodes than the topic wants. Remedy: Lower the replication factor.
 * - `invalid-settings`: A setting of a topic is unknown or has a wrong value. Remedy: Correct the setting that the
 *   message names.
 * - `topic-exists`: A topic with this name exists. Remedy: Open it with `openTopic`, or delete it first.
 * - `unknown-topic`: The topic does not exist, or it does not have this partition. Remedy: Create it with `openTopic`,
 *   or check `partitionCount`.
 * - `offset-out-of-range`: The offset is after the end of the partition, or its records are deleted. Remedy: Choose an
 *   offset in the range of `fetchOffsets`.
 * - `not-leader`: Another member of the ensemble leads. Remedy: Try again. Kafka's clients find the leader by
 *   themselves.
 * - `too-few-replicas`: Fewer servers are in sync than `min.insync.replicas` demands. Nothing was appended. Remedy:
 *   Start the missing servers, and send again.
 * - `too-few-copies`: The records are stored, but on fewer servers than `min.insync.replicas` demands. Remedy: Start
 *   the missing servers. Sending again may store duplicates.
 * - `closed`: The topics, the consumer or the transaction are closed. Remedy: Await calls before `close`, and inside
 *   `transact`.
 * - `aborted`: The signal of the call was aborted. Remedy: Ignore the error if the program meant to cancel.
 * - `client-missing`: `@platformatic/kafka` is not installed, or does not run on this Node.js. Remedy: Install it, or
 *   upgrade Node.js.
 * - `connection-lost`: No server has responded in time. Remedy: Check the addresses and the servers. Check
 *   `maybeApplied` before you repeat a write.
 * - `not-authorized`: The server has rejected the login, or an ACL forbids the call. Remedy: Correct `sasl`,
 *   or grant the permission.
 * - `tls-failed`: A certificate was rejected, or only one side uses TLS. Remedy: Check `tls`, the authority, and the
 *   host names in the certificate.
 * - `request-failed`: The server has responded with another of Kafka's errors. Remedy: Look up the number of the
 *   message in Kafka's list of error codes.
 * - `malformed-record`: A key or a value is not what the codec of the topic expects. Remedy: Use the matching codec. A
 *   consumer can pass such records to a `deadLetterTopic`.
 * - `corrupt-batch`: The checksum or the structure of a batch is wrong. Nothing was appended. Remedy: Send it again. If
 *   it repeats, check the client.
 * - `invalid-record`: The topic does not accept the record, such as one without a key if the topic is compacted.
 *   Remedy: Correct the record as the message says.
 * - `invalid-timestamp`: A timestamp is further from the server's time than the topic allows. Remedy: Check the
 *   producer's clock, and that timestamps are milliseconds.
 * - `record-too-large`: The batch has more bytes than `max.message.bytes` of the topic, or than 256 MiB when it is
 *   decompressed. Remedy: Send smaller records, or raise the setting.
 * - `unsupported-format`: The batch has the format of Kafka before 0.11. Remedy: Upgrade the client.
 * - `unsupported-compression`: The compression of the batch is unknown. Remedy: Use gzip, snappy, lz4, zstd or none.
 * - `out-of-order-sequence`: Records of an idempotent producer are missing before these. Remedy: Create a new producer,
 *   and send the unacknowledged records again.
 * - `stale-producer`: A batch has an older epoch than the latest producer with this id. Remedy: Stop the old producer.
 * - `producer-fenced`: A newer producer has the same transactional id. Remedy: Stop this producer, or give each one its
 *   own id.
 * - `unknown-producer`: The producer id does not belong to the transactional id. Remedy: Open the producer again.
 * - `invalid-transaction-state`: The transaction does not include this partition, or is not open. Remedy: Start a new
 *   transaction.
 * - `invalid-transaction-timeout`: The timeout is longer than the server allows. Remedy: Lower the producer's
 *   `timeoutMs`.
 * - `concurrent-transactions`: The previous transaction of this producer is ending. Remedy: Try again.
 * - `invalid-group`: No group can have this name. Remedy: Use a non-empty name.
 * - `invalid-session-timeout`: The session timeout is outside of the server's limits. Remedy: Choose a
 *   `sessionTimeoutMs` within them.
 * - `inconsistent-protocol`: The members of the group have no assignment strategy in common. Remedy: Configure the same
 *   one in all clients, or use separate groups.
 * - `unknown-member`: The member left the group, or missed its heartbeats. Remedy: Join again. If it repeats, raise
 *   `sessionTimeoutMs`.
 * - `member-id-required`: A new member has joined without an id. Remedy: Join again with the id in the response.
 *   Kafka's clients do this by themselves.
 * - `fenced-member`: Another member has the same static id. Remedy: Give each consumer its own `group.instance.id`.
 * - `illegal-generation`: The group has been rebalanced since the member joined. Remedy: Join again. Uncommitted
 *   records are delivered again.
 * - `rebalance-in-progress`: The group is assigning its partitions again. Remedy: Join again. Kafka's clients do this
 *   by themselves.
 * - `group-not-empty`: The group has members. Remedy: Close its consumers first.
 * - `unknown-group`: The group does not exist. Remedy: Correct the name.
 * - `metadata-too-large`: The string beside a committed offset is too long. Remedy: Shorten it.
 * - `handler-failed`: The handler of a consumer without `deadLetterTopic` has failed in its last attempt, or a handler
 *   has exceeded `recordTimeoutMs`. Remedy: Fix the error in `cause`, set `deadLetterTopic`, or raise the timeout.
 * - `unstable-offsets`: A transaction that commits these offsets is open. Remedy: Try again.
 * - `malformed-request`: A request has the wrong form. The server closes its connection. Remedy: Check that the client
 *   speaks Kafka's protocol, with the server's TLS settings.
 * - `address-in-use`: Another process listens on the server's port. Remedy: Stop that process, or choose another port.
 * - `listen-failed`: The server cannot open its port for another reason. Remedy: Choose an address of this machine, and
 *   a port that the user may open.
 * - `storage-in-use`: Another process uses the directory. Remedy: Stop it, or share the topics through a server and
 *   `connectTopics`.
 * - `storage-damaged`: A file has wrong bytes. The message names it. Remedy: Restore a backup, or remove the bytes with
 *   `tutti-topics repair`.
 * - `storage-format`: The directory was written by a later release. Remedy: Upgrade `@tutti/topics`.
 * - `storage-foreign`: The directory belongs to a server of an ensemble, or to one that is alone. Remedy: Start the
 *   server as before, or use an empty directory.
 * - `storage-failed`: Writing failed, for instance because the disk is full. Remedy: Free space or repair the disk.
 *   Check `maybeApplied` before you repeat the call.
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

/** Options of a {@link TopicsError}. */
export interface TopicsErrorOptions extends ErrorOptions {
  /** True if the call may have changed stored data. Default false. */
  readonly maybeApplied?: boolean;
}

/** The only class of errors that this package throws. */
export class TopicsError extends Error {
  /** Kept for the build, which renames a class that refers to itself. */
  static override readonly name: string = "TopicsError";
  /** Always `TopicsError`. */
  override readonly name: string = "TopicsError";
  /** The stable reason of the error. */
  readonly code: TopicsErrorCode;
  /**
   * True if the failed call may have changed stored data, or may still do so. Repeating it can then duplicate records.
   */
  readonly maybeApplied: boolean;

  /** Creates an error whose message starts with the code in brackets. */
  constructor(code: TopicsErrorCode, message: string, options: TopicsErrorOptions = {}) {
    super(`[${code}] ${message}`, options);
    this.code = code;
    this.maybeApplied = options?.maybeApplied ?? false;
  }

  /** The message without the code at its start. */
  get plainMessage(): string {
    return withoutCode(this.message);
  }

  /** Wraps any thrown value, and keeps it as the cause. Returns a `TopicsError` unchanged. */
  static from(thrown: unknown, code: TopicsErrorCode): TopicsError {
    if (thrown instanceof TopicsError) return thrown;
    return new TopicsError(code, messageOf(thrown), { cause: thrown });
  }
}

/** Returns an error with the same code, whose message begins with a place. */
export function errorAt(place: string, error: TopicsError, remedy?: string): TopicsError {
  const message = `${place}: ${error.plainMessage}${remedy === undefined ? "" : `; ${remedy}`}`;
  const options = { cause: error.cause ?? error, maybeApplied: error.maybeApplied };
  return withDetails(new TopicsError(error.code, message, options), ...ownDetailsOf(error));
}

export function unknownTopic(name: string): TopicsError {
  const error = new TopicsError("unknown-topic", `topic ${name} does not exist`);
  return withDetails(error, { kind: "no-topic", topic: name });
}

export function closedError(): TopicsError {
  return new TopicsError("closed", "the topics are closed");
}

/**
 * Wraps an error of the ensemble's log or of the file system. Errors that are not about storage get the code
 * `otherwise`.
 */
export function storageErrorOf(thrown: unknown, otherwise: TopicsErrorCode): TopicsError {
  if (thrown instanceof TopicsError || !isError(thrown)) return TopicsError.from(thrown, otherwise);
  const { code = "", syscall = "listen" } = thrown as NodeJS.ErrnoException;
  const same = (
    ["storage-in-use", "storage-damaged", "storage-format", "storage-foreign", "storage-failed"] as const
  ).find((one) => one === code);
  if (same !== undefined) return new TopicsError(same, withoutCode(thrown.message), { cause: thrown });
  return TopicsError.from(thrown, /^(listen|bind|getaddrinfo)$/.test(syscall) ? otherwise : "storage-failed");
}

export function abortedError(signal: AbortSignal): TopicsError {
  return new TopicsError("aborted", "the signal was aborted", { cause: signal.reason });
}

export function hasCode(thrown: unknown, code: TopicsErrorCode): boolean {
  return thrown instanceof TopicsError && thrown.code === code;
}

export function invalidOptions(message: string): TopicsError {
  return new TopicsError("invalid-options", message);
}
