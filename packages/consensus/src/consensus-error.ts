/**
 * Stable reasons of errors. Check `code` in programs; messages may change.
 *
 * - `canceled`, `timeout`: the caller's signal or deadline ended the call. `maybeApplied` says if it may have taken
 *   effect.
 * - `closed`: the replica was closed before the call ended.
 * - `proposal-lost`: the proposal was not applied and never will be. You can propose it again.
 * - `proposal-rejected`: the state machine refused the request, and nothing changed. The reason is in `answer`, or in
 *   `cause` if the machine threw.
 * - `proposal-expired`: a retry of a request that is too old, so that its answer is not kept.
 * - `overloaded`: too many proposals or reads are waiting. Nothing was done.
 * - `proposal-too-large`: the payload exceeds the limit.
 * - `invalid-options`: an option is out of range.
 * - `storage-failed`: a write or a sync failed, and the replica has stopped.
 * - `storage-foreign`: the directory belongs to another member, ensemble, protocol or state.
 * - `storage-in-use`: another replica uses the directory. The message names its process. Nothing was read or written.
 * - `storage-damaged`: durable data cannot be read, and no other member has a copy. Nothing was written.
 * - `history-mismatch`: the leader's history contradicts the entries that this replica has applied. The replica has
 *   stopped.
 * - `malformed-message`: a peer sent an invalid message, and its link was closed.
 * - `listen-failed`: the replica cannot listen on its address.
 * - `machine-failed`: the state machine threw or broke one of its rules, and the replica has stopped.
 * - `removed`: this member was removed from the ensemble. Ends calls without `timeoutMs` after five seconds.
 * - `transfer-failed`: the leadership did not pass to the chosen member.
 */
export type ConsensusErrorCode =
  | "canceled"
  | "timeout"
  | "closed"
  | "proposal-lost"
  | "proposal-rejected"
  | "proposal-expired"
  | "overloaded"
  | "proposal-too-large"
  | "invalid-options"
  | "storage-failed"
  | "storage-foreign"
  | "storage-in-use"
  | "storage-damaged"
  | "history-mismatch"
  | "malformed-message"
  | "listen-failed"
  | "machine-failed"
  | "removed"
  | "transfer-failed";

/** Optional fields of a {@link ConsensusError}. */
export interface ConsensusErrorOptions extends ErrorOptions {
  readonly maybeApplied?: boolean;
  readonly answer?: Uint8Array;
}

/**
 * The error class of this package. `code` is stable, the message is for people, and `cause` keeps the original error.
 */
export class ConsensusError extends Error {
  /** Kept for the build, which renames a class that refers to itself. */
  static override readonly name: string = "ConsensusError";
  override readonly name: string = "ConsensusError";
  readonly code: ConsensusErrorCode;
  /** True if the call failed but its proposal may have been applied, or may still be. */
  readonly maybeApplied: boolean;
  /** For `proposal-rejected`: the answer of `prepare`. */
  readonly answer: Uint8Array | undefined;

  constructor(code: ConsensusErrorCode, message: string, options: ConsensusErrorOptions = {}) {
    super(`[${code}] ${message}`, options);
    this.code = code;
    this.maybeApplied = options.maybeApplied ?? false;
    this.answer = options.answer;
  }

  /** Wraps a thrown value in a ConsensusError and keeps it as the cause. Returns a ConsensusError unchanged. */
  static from(thrown: unknown, code: ConsensusErrorCode): ConsensusError {
    if (thrown instanceof ConsensusError) return thrown;
    return new ConsensusError(code, thrown instanceof Error ? thrown.message : String(thrown), { cause: thrown });
  }
}
