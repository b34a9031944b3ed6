import type { NodeId } from "../../src/core/entry.ts";

/** One choice of the search. Independent choices lead to the same state in either order. */
export type Action =
  /** These servers start if necessary, elect a leader, and complete discovery. */
  | { readonly kind: "elect"; readonly leader: NodeId; readonly followers: readonly NodeId[] }
  | { readonly kind: "join"; readonly leader: NodeId; readonly follower: NodeId }
  /** The oldest message from one server to another arrives. */
  | { readonly kind: "deliver"; readonly from: NodeId; readonly to: NodeId }
  /** All requested writes of this server complete. */
  | { readonly kind: "flush"; readonly node: NodeId }
  /** The server crashes. The first `kept` of its pending writes survive. */
  | { readonly kind: "crash"; readonly node: NodeId; readonly kept: number }
  | { readonly kind: "cut"; readonly left: NodeId; readonly right: NodeId }
  | { readonly kind: "propose"; readonly node: NodeId };

/** Limits for the search. */
export interface Bounds {
  readonly servers: number;
  /**
   * True if each write may be delayed and lost in a crash. False if it completes at once, which gives far fewer states.
   */
  readonly lateWrites: boolean;
  readonly proposals: number;
  readonly crashes: number;
  /** Not used for per-slot Paxos, whose messages may be lost anyway. */
  readonly cuts: number;
  readonly elections: number;
  /** Not used for per-slot Paxos, where elections include it. */
  readonly joins: number;
}

/** A state with its possible actions. */
export interface ExploredWorld {
  readonly fingerprint: number;
  actions(): readonly Action[];
  act(action: Action): void;
}
