import type { Configuration, LoggedConfiguration, Members } from "./configuration.ts";
import type { Zxid } from "./zxid.ts";

/** Number of a member: a positive safe integer, unique in the ensemble and stable across restarts. */
export type NodeId = number;

/**
 * A request for the state machine. `client` and `sequence` identify it, so that a retry is recognized.
 * @internal
 */
export interface ProposalRequest {
  /** `unnamedClient` for an unnamed request. */
  readonly client: bigint;
  /** Number of the request among those of its proposer. */
  readonly sequence: number;
  /** The bytes of the request or transaction. */
  readonly payload: Uint8Array;
  /** Requests a change to these members. The state machine does not see such a request. */
  readonly members?: Members;
}

/**
 * One entry of the replicated log.
 * - `txn` is a transaction of the state machine. It may also change the members.
 * - `reject` is a refused request. It takes a position and changes nothing; its payload is the answer.
 * - `config` changes the members or describes the history, and the state machine does not see it.
 * - `noop` fills a slot in per-slot Paxos, and the state machine does not see it.
 */
export interface Entry extends Omit<ProposalRequest, "members"> {
  /** Position in the log. */
  readonly zxid: Zxid;
  /** The type of the entry. */
  readonly kind: "txn" | "reject" | "config" | "noop";
  /** The members from this entry on. */
  readonly configuration?: Configuration;
}

/** State of the machine after all entries up to `position`. The core does not look into the chunks. */
export interface Snapshot {
  /** Position of the last entry that the snapshot includes. */
  readonly position: Zxid;
  /** The serialized state. */
  readonly chunks: readonly Uint8Array[];
  /** The members at `position`; undefined if no entry has changed them yet. */
  readonly configuration?: LoggedConfiguration | undefined;
}

/** The snapshot of an empty replica. */
export const emptySnapshot: Snapshot = { position: 0n, chunks: [] };

/**
 * Client of unnamed requests. A retry of an unnamed request is not recognized, its answer is not kept, and the proposer
 * does not learn its outcome. To find its own requests among the applied entries, a proposer must mark their payloads.
 */
export const unnamedClient = 0n;

/** Returns the key that identifies a request in the ensemble. */
export function requestKey(request: { readonly client: bigint; readonly sequence: number }): string {
  return `${request.client}/${request.sequence}`;
}
