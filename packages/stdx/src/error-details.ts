import { isError } from "./is-error.ts";

/**
 * A fact about an error or a warning that other code needs, so that no code reads a message. It is plain JSON, because
 * it crosses threads, workers and engines. Code must work without it, because stored errors of earlier releases have
 * none.
 * @internal
 */
export type ErrorDetail =
  /** The caller lacks a right. `loan`: a bucket has rejected the credentials that a catalog has lent. */
  | { readonly kind: "denied"; readonly by: "bucket" | "loan" | "login" | "files" }
  | { readonly kind: "file-changed" }
  /** The file system has rejected a name in `path` as too long. */
  | { readonly kind: "long-name"; readonly path: string }
  | { readonly kind: "invalid-encoding" }
  /** A directory has no table. */
  | { readonly kind: "no-table" }
  /** The message already says where the value is, and what to do. */
  | { readonly kind: "placed" }
  /** A value in a file does not fit its column. */
  | { readonly kind: "bad-value"; readonly column: string; readonly what: string }
  /** A table has rows that look like totals. */
  | { readonly kind: "totals"; readonly what: string }
  /** A reader reports this only if it infers the schema. */
  | { readonly kind: "of-inference" }
  /** A position in an SQL text. `what`: the message without it. */
  | { readonly kind: "position"; readonly what: string; readonly line: number; readonly column: number }
  /** `what`: the message without the statement of the script. */
  | { readonly kind: "in-script"; readonly what: string }
  /** The message already has this remedy. */
  | { readonly kind: "has-remedy"; readonly remedy: "dialect" | "bad-records" | "test-runner" }
  /** DuckDB's own words, for its adapters. */
  | { readonly kind: "engine"; readonly text: string }
  /** One of these column functions has rejected a value. */
  | { readonly kind: "failed-function"; readonly names: readonly string[] }
  /** A guess of a query's attempt was wrong. */
  | { readonly kind: "wrong-guess"; readonly guess: "dataRows" | "finiteDoubles" }
  /** Spark's name of the error, or the status with which a gateway has responded. */
  | { readonly kind: "spark"; readonly condition?: string; readonly httpStatus?: number }
  /** A cache would change a row. */
  | { readonly kind: "changed-row" }
  | { readonly kind: "kept-lost"; readonly key: string }
  | { readonly kind: "failed-stage"; readonly stage: number }
  /** A task ran out of memory. A caller that knows its data may replace `advice` in the message. */
  | { readonly kind: "task-memory"; readonly advice: string }
  /** A task has failed by a fault of its worker. `what`: the message without the worker. */
  | { readonly kind: "worker-fault"; readonly what: string }
  /** Nothing caught the cause, so it may belong to an earlier call on the same thread. */
  | { readonly kind: "uncaught" }
  | { readonly kind: "no-topic"; readonly topic: string }
  /** A record names a partition that its topic lacks. `partition`: the value as a string. */
  | { readonly kind: "no-partition"; readonly topic: string; readonly partition: string }
  /** A compacted topic has rejected a record without a key. */
  | { readonly kind: "no-key"; readonly topic: string }
  /** The log needs a later version of the state machine. */
  | { readonly kind: "old-machine" };

/**
 * The field is not enumerable, so logs and comparisons ignore it. Its key is registered, because each package bundles
 * this module.
 */
const field: unique symbol = Symbol.for("tutti.details");

/** Longer chains of causes are cut, because they may be cyclic. */
const causesMax = 16;

/** Adds details to an error, and returns it. A frozen error of a user stays as it is. */
export function withDetails<Failure extends object>(error: Failure, ...details: readonly ErrorDetail[]): Failure {
  if (details.length > 0)
    Reflect.defineProperty(error, field, { value: [...details, ...ownDetailsOf(error)], configurable: true });
  return error;
}

/** Returns the details of an error without those of its causes. */
export function ownDetailsOf(thrown: unknown): readonly ErrorDetail[] {
  return isError(thrown) ? ((thrown as { readonly [field]?: readonly ErrorDetail[] })[field] ?? []) : [];
}

/**
 * Returns the details of an error and of its causes, the outermost first. An error that replaces another one without
 * keeping it as the cause must get them by {@link withDetails}.
 */
export function detailsOf(thrown: unknown): readonly ErrorDetail[] {
  return chainOf(thrown).flatMap(ownDetailsOf);
}

/** Returns the outermost detail of a kind. undefined: neither the error nor a cause has one. */
export function detailOf<Kind extends ErrorDetail["kind"]>(
  thrown: unknown,
  kind: Kind,
): Extract<ErrorDetail, { readonly kind: Kind }> | undefined {
  return detailsOf(thrown).find((one): one is Extract<ErrorDetail, { readonly kind: Kind }> => one.kind === kind);
}

/** True if an error has got this remedy. */
export function hasRemedy(thrown: unknown, remedy: Extract<ErrorDetail, { kind: "has-remedy" }>["remedy"]): boolean {
  return detailsOf(thrown).some((one) => one.kind === "has-remedy" && one.remedy === remedy);
}

function chainOf(thrown: unknown): readonly Error[] {
  const chain: Error[] = [];
  for (let one = thrown; isError(one) && chain.length < causesMax; one = one.cause) chain.push(one);
  return chain;
}
