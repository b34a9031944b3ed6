import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";

/** Properties of the errors of `@platformatic/kafka`. */
interface KafkaFailure extends Error {
  readonly code?: string;
  /** Name of the error in Kafka's protocol. */
  readonly apiId?: string;
  readonly errors?: readonly KafkaFailure[];
}

/** Codes of errors that do not pass by themselves. */
const codes: Readonly<Record<string, DatasetErrorCode>> = {
  PLT_KFK_AUTHENTICATION: "not-authorized",
  SASL_AUTHENTICATION_FAILED: "not-authorized",
  TOPIC_AUTHORIZATION_FAILED: "not-authorized",
  CLUSTER_AUTHORIZATION_FAILED: "not-authorized",
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: "not-authorized",
  INVALID_TOPIC_EXCEPTION: "invalid-argument",
  OFFSET_OUT_OF_RANGE: "not-found",
  PRODUCER_FENCED: "output-exists",
  INVALID_PRODUCER_EPOCH: "output-exists",
  MESSAGE_TOO_LARGE: "write-failed",
  RECORD_LIST_TOO_LARGE: "write-failed",
  INVALID_RECORD: "write-failed",
  INVALID_TIMESTAMP: "write-failed",
  POLICY_VIOLATION: "write-failed",
  INVALID_REPLICATION_FACTOR: "write-failed",
};

/** True if an error is the answer of a broker with this name, or contains it. */
export function isAnswer(thrown: unknown, apiId: string): boolean {
  return failuresIn(thrown).some((one) => one.apiId === apiId);
}

/**
 * Converts an error of the client. `what` names the failed call. Errors that may pass have the code `connection-lost`. The result keeps only
 * texts, because objects of the client contain passwords.
 */
export function explainKafkaError(thrown: unknown, what: string): DatasetError {
  if (thrown instanceof DatasetError) return thrown;
  const failures = failuresIn(thrown);
  const unknownTopic = failures.map(({ message }) => /^Unknown topic (.+)\.$/.exec(message)?.[1]).find(Boolean);
  if (unknownTopic !== undefined) return failed("not-found", what, `topic ${unknownTopic} does not exist`);
  for (const { apiId = "", code = "", message } of failures) {
    const known = codes[apiId] ?? codes[code];
    if (known !== undefined) return failed(known, what, message);
  }
  const reason = failures.at(-1)?.message ?? String(thrown);
  // Brokers close connections that do not sign on, or that are encrypted if they should not be.
  const remedy = /closed while waiting|disconnected before/.test(reason) ? "; check the options sasl and tls" : "";
  return failed("connection-lost", what, reason + remedy);
}

function failed(code: DatasetErrorCode, what: string, reason: string): DatasetError {
  return new DatasetError(code, `${what} failed: ${reason}`);
}

/** Returns an error and those that it contains. The deepest ones come last. */
function failuresIn(thrown: unknown): readonly KafkaFailure[] {
  const found = new Set<KafkaFailure>();
  // A set also visits elements that are added during the loop.
  if (thrown instanceof Error) found.add(thrown);
  for (const one of found) {
    for (const inner of [...(one.errors ?? []), one.cause]) if (inner instanceof Error) found.add(inner);
  }
  return [...found];
}
