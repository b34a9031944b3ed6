import type { AcceptedEntry } from "../accepted-entry.ts";
import type { LoggedConfiguration } from "../configuration.ts";
import type { Entry, NodeId, ProposalRequest } from "../entry.ts";
import type { Heartbeat, LeaderMessage, LearnerMessage, ReplicaMessage, Session } from "../messages.ts";
import type { Zxid } from "../zxid.ts";

/**
 * Messages of per-slot Paxos, besides those shared with the other protocols.
 *
 * Ballots protect phase 2 and the leader's rounds from loss, repetition and delay, so these messages need no FIFO link.
 * Messages that transfer a history or requests do.
 * @internal
 */
export type SlotMessage =
  /** Phase 1a, for all slots from `from` on. */
  | { readonly kind: "prepare"; readonly ballot: number; readonly from: Zxid }
  /**
   * Phase 1b: one message for each slot after `committed` that holds a value, or a single message without a record.
   * `entered` is the highest ballot whose barrier is in the sender's committed prefix.
   */
  | {
      readonly kind: "promise";
      readonly ballot: number;
      readonly committed: Zxid;
      readonly entered: number;
      readonly part: number;
      readonly parts: number;
      readonly record: AcceptedEntry | undefined;
    }
  /** Phase 2a. `committed` is the end of the leader's committed prefix. */
  | { readonly kind: "accept"; readonly ballot: number; readonly committed: Zxid; readonly entry: Entry }
  /** Phase 2b, for all slots from `first` to `last`. */
  | { readonly kind: "accepted"; readonly ballot: number; readonly first: Zxid; readonly last: Zxid }
  /** Refuses a lower ballot. The sender has promised `ballot` and follows `leader`; 0 if it follows none. */
  | { readonly kind: "preempted"; readonly ballot: number; readonly leader: NodeId }
  /**
   * All slots up to `committed` are chosen. A member that accepted one of them in this ballot holds the chosen value.
   */
  | { readonly kind: "chosen"; readonly ballot: number; readonly committed: Zxid }
  /**
   * A round of the leader. `barrier` is the leader's first own slot; 0 until phase 1 is over. `admit`: a member without
   * a vote gets one once it knows the prefix up to this slot; 0 if it cannot have one yet.
   */
  | {
      readonly kind: "lead";
      readonly ballot: number;
      readonly round: number;
      readonly barrier: Zxid;
      readonly committed: Zxid;
      readonly admit: Zxid;
    }
  /**
   * The answer to a round. `voting`: the sender's disk is trusted with a vote, and it has promised this ballot and no
   * higher one. `committed` is the end of the committed prefix on its disk.
   */
  | {
      readonly kind: "followed";
      readonly ballot: number;
      readonly round: number;
      readonly voting: boolean;
      readonly committed: Zxid;
    }
  /** A request from a follower. Dropped if it is for another ballot, because its outcome is settled there. */
  | ({ readonly kind: "forward"; readonly ballot: number; readonly session: Session } & ProposalRequest)
  /** Asks for all chosen entries after this slot. */
  | { readonly kind: "ask"; readonly after: Zxid }
  /** The chosen value of a slot. */
  | { readonly kind: "learn"; readonly entry: Entry }
  /** One chunk of a snapshot, for a member that asked for slots that are not in memory. */
  | {
      readonly kind: "state";
      readonly position: Zxid;
      /** Number of the chunk, from 0. Keeps the end of an earlier answer from being taken for the start of this one. */
      readonly part: number;
      readonly configuration: LoggedConfiguration | undefined;
      /** As in `snap`. */
      readonly chunk: Uint8Array | undefined;
      readonly last: boolean;
    }
  /** The end of an answer to `ask`. The sender's committed prefix ends at `committed`. */
  | { readonly kind: "told"; readonly committed: Zxid };

type Shared<Message, Kind> = Extract<Message, { readonly kind: Kind }>;

/** All messages that a core of per-slot Paxos handles. */
export type SlotPaxosMessage =
  | SlotMessage
  | Heartbeat
  | Shared<LearnerMessage, "readRequest" | "report">
  | Shared<LeaderMessage, "answered" | "readAnswer" | "refuse" | "handOver">;

const kinds: Readonly<Record<SlotMessage["kind"], true>> = {
  prepare: true,
  promise: true,
  accept: true,
  accepted: true,
  preempted: true,
  chosen: true,
  lead: true,
  followed: true,
  forward: true,
  ask: true,
  learn: true,
  state: true,
  told: true,
};

/** True for messages that only per-slot Paxos uses. */
export function isSlotMessage(message: ReplicaMessage): message is SlotMessage {
  return Object.hasOwn(kinds, message.kind);
}
