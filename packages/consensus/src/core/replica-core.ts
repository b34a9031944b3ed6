import type { Effects, Epochs, LinkId, Token } from "./effects.ts";
import type { Configuration, LoggedConfiguration } from "./configuration.ts";
import type { NodeId, ProposalRequest, Snapshot } from "./entry.ts";
import type { RecoveredLog } from "./log-mirror.ts";
import type { Reach } from "./reach.ts";
import type { Zxid } from "./zxid.ts";

/**
 * Events that a core handles. Time is a tick, the disk is a token, and the network is links and messages.
 * @internal
 */
export type Input<Message> =
  | { readonly kind: "tick" }
  | { readonly kind: "linkUp"; readonly peer: NodeId; readonly link: LinkId }
  | { readonly kind: "linkDown"; readonly peer: NodeId; readonly link: LinkId }
  | { readonly kind: "message"; readonly from: NodeId; readonly link: LinkId; readonly message: Message }
  /** A part of a large message has arrived. Later messages on that link wait behind it. */
  | { readonly kind: "receiving"; readonly from: NodeId; readonly link: LinkId }
  /** The disk has finished a part of a long write. */
  | { readonly kind: "diskActive" }
  /** Asks a leader to pass the leadership to this voter, which must be in step. Other roles ignore it. */
  | { readonly kind: "handOver"; readonly to: NodeId }
  /** All writes up to this token are durable. */
  | { readonly kind: "persisted"; readonly token: Token }
  /** The state machine has applied all commits up to this position. */
  | { readonly kind: "applied"; readonly position: Zxid }
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot }
  | ({
      readonly kind: "propose";
      readonly proposal: number;
      /**
       * A copy of the payload that nothing changes. With it, a proposal that a change of the leader may have lost is
       * sent again, before all later ones. undefined: it ends as lost.
       */
      readonly spare?: Uint8Array | undefined;
    } & ProposalRequest)
  /**
   * An unnamed request. The unnamed requests of one replica keep their order: each is proposed only after all earlier
   * ones. If the replica loses its leader, all that are not proposed yet are dropped together.
   */
  | { readonly kind: "submit"; readonly payload: Uint8Array }
  /** A report for the leader's state machine. Dropped if there is no leader. */
  | { readonly kind: "report"; readonly bytes: Uint8Array }
  /** The caller stopped waiting. A proposal that has a position or was forwarded may still be committed. */
  | { readonly kind: "forget"; readonly proposal: number }
  | { readonly kind: "read"; readonly read: number };

/**
 * State found on the disk at start.
 * @internal
 */
export interface RecoveredState {
  readonly log: RecoveredLog;
  readonly epochs: Epochs;
}

/**
 * The members as the leader sees them while it prepares a request. Checks for changes of members depend on it.
 * @internal
 */
export interface MembershipView {
  /** The newest configuration in the log. While it has `outgoing` voters, no other change is accepted. */
  readonly configuration: LoggedConfiguration;
  /** True while a change of members is in progress. */
  readonly isChanging: boolean;
  /**
   * True if a quorum of these voters is in step with the leader. Otherwise a change to them would stop the ensemble.
   */
  hasQuorumInStep(voters: readonly NodeId[]): boolean;
  /** True if this member is in step with the leader, or is the leader. */
  isInStep?(member: NodeId): boolean;
}

/**
 * Result of `prepare`. `known`: the request was applied before and must not be applied again.
 * @internal
 */
export type Prepared =
  | {
      readonly kind: "txn" | "config";
      readonly payload: Uint8Array;
      /** The members from this entry on. */
      readonly configuration?: Configuration;
    }
  | { readonly kind: "reject"; readonly payload: Uint8Array }
  | { readonly kind: "known" };

/**
 * Synchronous calls from a leading core into the state machine. `prepare` runs when the request gets its position.
 * @internal
 */
export interface LeaderHooks {
  /** `epoch` is the leader's ballot in per-slot Paxos, where the position does not contain it. */
  prepare(request: ProposalRequest, position: Zxid, membership: MembershipView, epoch?: number): Prepared;
  /** Discard prepared requests that are not applied. Another leader may decide otherwise. */
  leadershipLost(): void;
  /** A member in step, this one included, sent a report to the leader's state machine. */
  reported(from: NodeId, bytes: Uint8Array): void;
}

/** Status of a replica, for people, tests and metrics. */
export interface CoreStatus {
  /** Number of this member. */
  readonly id: NodeId;
  /** The role of the replica. It is `looking` during an election. */
  readonly role: "looking" | "following" | "observing" | "leading";
  /** The phase of the protocol. `broadcast` is normal operation. */
  readonly phase: "election" | "discovery" | "synchronization" | "broadcast";
  /** The leader with which this replica is in step, itself included; undefined if there is none. */
  readonly leader: NodeId | undefined;
  /** Epoch of the last leader with which this replica synchronized. ZooKeeper: `currentEpoch`. */
  readonly epoch: number;
  /** The highest epoch that this replica has accepted from a prospective leader. */
  readonly acceptedEpoch: number;
  /** False while a replica that started with an empty disk has not caught up. Its vote does not count then. */
  readonly voting: boolean;
  /** Position of the last entry that is known to be committed. */
  readonly committed: Zxid;
  /** Position of the last entry in the log, durable or not. */
  readonly logged: Zxid;
  /** Position of the last entry that is synced to the disk. */
  readonly durable: Zxid;
  /** Position of the last entry that was passed on to be applied. */
  readonly delivered: Zxid;
  /** Position of the latest snapshot. */
  readonly snapshot: Zxid;
}

/** The leader's view of another member. */
export interface FollowerStatus {
  /** Number of the member. */
  readonly id: NodeId;
  /** False while the member receives the leader's history. */
  readonly isInStep: boolean;
  /** True if its acknowledgements count for a quorum. */
  readonly voting: boolean;
  /** End of the log on its disk, as far as it has reported it. Compare it with the leader's `committed`. */
  readonly durable: Zxid;
  /** Ticks since the leader last received something from it. */
  readonly silentTicks: number;
}

/**
 * A consensus protocol for one replica, without clock, randomness, disk or network.
 * @internal
 */
export interface ReplicaCore<Message> {
  /** Handles one event. Synchronous and deterministic, and the only way in. */
  step(input: Input<Message>): void;
  /** Returns the effects since the last call. */
  effects(): Effects<Message>;
  status(): CoreStatus;
  /** Returns the members that are in contact with this leader. Empty in other roles. */
  followers?(): readonly FollowerStatus[];
  /** The configuration that this replica uses. It says to which members it keeps links. */
  readonly configuration: LoggedConfiguration;
  /** The part of the ensemble that this replica reaches, while it has no leader. */
  readonly reach?: Reach;
  /** True if this replica leads, or follows a leader and has its history. Requests are then forwarded at once. */
  readonly isInStep: boolean;
}
