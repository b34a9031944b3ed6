import type { JobResult, RunOptions } from "../jobs/job-result.ts";

/**
 * Replaces the receipt with an id, if it is still `expected`. "" stands for a deleted receipt, and undefined for an id
 * that was never used.
 * @internal
 */
export interface ReceiptChange {
  readonly id: string;
  readonly expected: string | undefined;
  /** null: the id counts as unused again. */
  readonly receipt: string | null;
}

/** @internal */
export interface DigestOptions {
  /** Strings that differ in each run. */
  readonly volatile?: readonly string[] | undefined;
  /** The values that stand for some objects. */
  readonly substitutes?: ReadonlyMap<object, unknown>;
}

/**
 * The state that the masters keep for all runs of a detached program.
 * @internal
 */
export interface DetachedName {
  readonly name: string;
  /** Returns the receipts by their ids, as this run has found them. They live as long as the name. */
  receipts(): Promise<ReadonlyMap<string, string>>;
  /** Applies all changes. Rejects without a change if another run has changed one of the receipts. */
  store(changes: readonly ReceiptChange[]): Promise<void>;
  /** Sets the function that the driver awaits when it closes in order, while it can still store receipts. */
  onClose(listener: () => Promise<void>): void;
  /** Ends this run, so that the next one computes again. The driver calls it. */
  close(): Promise<void>;
  /**
   * Returns a hash that is equal in all runs for equal data and functions. `isPartial`: a function cannot be captured,
   * so only its source counts.
   */
  digest(value: unknown, options?: DigestOptions): { readonly hash: string; readonly isPartial: boolean };
  /** Returns the result of a job or a request. undefined: it is unknown, has failed or has expired. */
  resultOf(job: string, options: RunOptions): Promise<JobResult | undefined>;
  /** Returns the jobs that releases up to 0.1.10 have stored under the name. undefined: there are none. */
  numbered(): Promise<NumberedJobs | undefined>;
}

/**
 * Jobs that are matched by their position in the program and the outline of their stages.
 * @internal
 */
export interface NumberedJobs {
  readonly receipts: readonly string[];
  /** Returns the number that the next job gets. */
  nextNumber(): number;
  /** Later jobs do not get these numbers. */
  skip(numbers: readonly number[]): void;
}
