import type { LoggedConfiguration } from "./configuration.ts";
import type { Entry, NodeId, ProposalRequest } from "./entry.ts";
import type { SlotMessage } from "./slot-paxos/slot-messages.ts";
import type { Zxid } from "./zxid.ts";

/**
 * Role of a member, as it reports it during elections.
 * @internal
 */
export type MemberState = "looking" | "following" | "observing" | "leading";

/**
 * A vote in fast leader election. Loss, repetition and delay are harmless, so it needs no FIFO link.
 * @internal
 */
export interface Notification {
  readonly kind: "notification";
  readonly state: MemberState;
  /** The proposed leader; 0 if the member has no vote to give. */
  readonly leader: NodeId;
  readonly zxid: Zxid;
  readonly epoch: number;
  /**
   * The newest configuration in the log of the proposed leader. Members that are not looking send that of their own
   * log. undefined: the configuration that the ensemble started with.
   */
  readonly configuration: LoggedConfiguration | undefined;
  readonly round: number;
  /** False if the disk of the member is not trusted yet. Its vote does not count. */
  readonly voting: boolean;
  /** True if the sender has neither logged nor promised anything. */
  readonly fresh: boolean;
}

/**
 * The state of one member in a Paxos ensemble. Members exchange it all the time; a member that a quorum answers may
 * lead. Loss, repetition and delay are harmless, as for a vote.
 */
export interface Heartbeat {
  readonly kind: "heartbeat";
  /** Round of the member that asked. */
  readonly round: number;
  readonly isAnswer: boolean;
  readonly state: MemberState;
  /** True if the member leads, or follows a leader and is in step with it. */
  readonly settled: boolean;
  /** True if a quorum answered the member in its latest round. */
  readonly connected: boolean;
  readonly zxid: Zxid;
  readonly epoch: number;
  /** True if the disk of the member is trusted with a vote. As in a notification, other answers do not count. */
  readonly voting: boolean;
  /** True if the member may lead by its own configuration. */
  readonly electable: boolean;
  readonly fresh: boolean;
}

/**
 * Number of one attempt of a learner to join a leader. Both sides drop messages of other attempts, so that messages of
 * an earlier role have no effect. Apache ZooKeeper opens a new connection for each attempt instead.
 * @internal
 */
export type Session = number;

/**
 * Messages from a learner to its leader. The names follow the Zab paper and Apache's packets.
 * @internal
 */
export type LearnerMessage =
  | {
      readonly kind: "followerInfo";
      readonly session: Session;
      readonly acceptedEpoch: number;
      /** True if the disk of the learner is trusted with a vote. */
      readonly voting: boolean;
    }
  /** `currentEpoch` is -1 if the learner had already accepted this epoch. The message is then no promise. */
  | { readonly kind: "ackEpoch"; readonly session: Session; readonly lastZxid: Zxid; readonly currentEpoch: number }
  /** `e:0` acknowledges NEWLEADER. Any other position acknowledges all proposals up to it. */
  | { readonly kind: "ack"; readonly session: Session; readonly zxid: Zxid }
  /** Round 0 confirms no round. It only shows that the learner is alive. */
  | { readonly kind: "pong"; readonly session: Session; readonly round: number }
  | ({ readonly kind: "request"; readonly session: Session } & ProposalRequest)
  | { readonly kind: "readRequest"; readonly session: Session; readonly read: number }
  /** A report from this member's state machine to the leader's. It is not replicated, and is lost with the session. */
  | { readonly kind: "report"; readonly session: Session; readonly bytes: Uint8Array }
  | OfferMessage;

/**
 * A history that a Paxos leader takes over. In order: the position at which the two histories part or a snapshot, the
 * entries, the end.
 */
export type OfferMessage =
  | { readonly kind: "offerCut"; readonly session: Session; readonly zxid: Zxid }
  | {
      readonly kind: "offerSnap";
      readonly session: Session;
      readonly position: Zxid;
      /** As in `snap`. */
      readonly configuration: LoggedConfiguration | undefined;
      /** As in `snap`. */
      readonly chunk: Uint8Array | undefined;
      readonly last: boolean;
    }
  | { readonly kind: "offerEntry"; readonly session: Session; readonly entry: Entry }
  | { readonly kind: "offerEnd"; readonly session: Session; readonly zxid: Zxid };

/**
 * Messages from a leader to a learner.
 * @internal
 */
export type LeaderMessage =
  | { readonly kind: "leaderInfo"; readonly session: Session; readonly epoch: number }
  | { readonly kind: "diff"; readonly session: Session; readonly zxid: Zxid }
  /** Cut all entries after `zxid`, which the learner must hold. */
  | { readonly kind: "trunc"; readonly session: Session; readonly zxid: Zxid }
  | {
      readonly kind: "snap";
      readonly session: Session;
      readonly position: Zxid;
      /** The members at `position`. Every chunk repeats them. */
      readonly configuration: LoggedConfiguration | undefined;
      /** Chunks arrive in order. An empty snapshot is one message without a chunk. */
      readonly chunk: Uint8Array | undefined;
      readonly last: boolean;
    }
  | { readonly kind: "proposal"; readonly session: Session; readonly entry: Entry }
  | { readonly kind: "newLeader"; readonly session: Session; readonly epoch: number; readonly committed: Zxid }
  /** `guest`: no committed configuration includes the learner. It is in step, but gets no vote. */
  | { readonly kind: "upToDate"; readonly session: Session; readonly committed: Zxid; readonly guest: boolean }
  /** Everything up to `zxid` is committed. */
  | { readonly kind: "commit"; readonly session: Session; readonly zxid: Zxid }
  /** For observers: a proposal and its commit in one message. */
  | { readonly kind: "inform"; readonly session: Session; readonly entry: Entry }
  | { readonly kind: "ping"; readonly session: Session; readonly round: number }
  /** The request is known and applied at or before `position`. If `refused`, the leader did not accept it. */
  | {
      readonly kind: "answered";
      readonly session: Session;
      readonly client: bigint;
      readonly sequence: number;
      readonly position: Zxid;
      readonly refused: boolean;
    }
  | { readonly kind: "readAnswer"; readonly session: Session; readonly read: number; readonly position: Zxid }
  /** Asks the learner for its history. The leader's own log ends at `zxid`. */
  | { readonly kind: "pull"; readonly session: Session; readonly zxid: Zxid }
  /** The leader steps down, and `to` leads next without an election. Loss is harmless. */
  | { readonly kind: "handOver"; readonly session: Session; readonly to: NodeId }
  /**
   * The sender does not lead this learner, which should look for a leader again. A learner that leaves sends it, too,
   * so that its leader need not wait for silence.
   */
  | { readonly kind: "refuse"; readonly session: Session };

/** Messages of leader election. */
export type ElectionMessage = Notification | Heartbeat;

/**
 * Messages of ZAB and log-structured Paxos.
 * @internal
 */
export type ZabMessage = ElectionMessage | LearnerMessage | LeaderMessage;

/** The history and the configured members of the sender. The driver handles it, so no core sees it. */
interface GreetingMessage {
  readonly kind: "greeting";
  readonly bytes: Uint8Array;
}

/** All messages between replicas. */
export type ReplicaMessage = ZabMessage | SlotMessage | GreetingMessage;
