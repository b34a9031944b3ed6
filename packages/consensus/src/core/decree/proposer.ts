import type { NodeId } from "../entry.ts";
import type { QuorumSystem } from "../quorum.ts";
import type { Acceptance, AcceptorMessage, ProposerMessage } from "./acceptor.ts";
import { type Ballot, compareBallots } from "./ballot.ts";

/** Events for traces and lessons. Logic must not depend on them. */
export type DecreeEvent<Value> =
  | { readonly kind: "promise"; readonly from: NodeId; readonly ballot: Ballot; readonly accepted: Value | undefined }
  | { readonly kind: "accepted"; readonly from: NodeId; readonly ballot: Ballot; readonly value: Value }
  | { readonly kind: "nack"; readonly from: NodeId; readonly ballot: Ballot; readonly promised: Ballot }
  | { readonly kind: "learned"; readonly ballot: Ballot; readonly value: Value };

/** Identity of a proposer, and the quorums that it needs. */
export interface ProposerOptions<Value> {
  /** Number of the proposer. It is part of its ballots, so it must be unique. */
  readonly id: NodeId;
  /** The acceptors and their quorums. */
  readonly quorum: QuorumSystem;
  /** Highest round that this proposer has started, before restarts too. Default 0. */
  readonly round?: number;
  /** Called for each step of the proposer, for traces. */
  readonly onEvent?: (event: DecreeEvent<Value>) => void;
}

/** A proposer of single-decree Paxos. */
export interface Proposer<Value> {
  /**
   * Highest round that this proposer started or learned of. **Make it durable before you send the `prepare` of that
   * round.**
   */
  readonly round: number;
  /** The chosen value; undefined until this proposer knows it. It never changes. */
  readonly chosen: Value | undefined;
  /**
   * Phase 1: starts a ballot above all that this proposer started or learned of. Send the message to every acceptor.
   */
  begin(): ProposerMessage<Value> & { readonly kind: "prepare" };
  /** Set once a quorum has promised. `adopted` is the accepted value of the highest ballot that the quorum reported. */
  readonly elected: { readonly ballot: Ballot; readonly adopted: Acceptance<Value> | undefined } | undefined;
  /**
   * Phase 2: returns the message for all acceptors; undefined until a quorum has promised. An adopted value replaces
   * `value`.
   */
  propose(value: Value): (ProposerMessage<Value> & { readonly kind: "accept" }) | undefined;
  /** Handles the reply of an acceptor. */
  receive(from: NodeId, message: AcceptorMessage<Value>): void;
}

interface Attempt<Value> {
  readonly ballot: Ballot;
  /** Acceptors by number, so that a repeated reply counts once. */
  readonly promised: Set<NodeId>;
  readonly accepted: Set<NodeId>;
  adopted: Acceptance<Value> | undefined;
  proposed: { readonly value: Value } | undefined;
}

/**
 * Creates a proposer of single-decree Paxos.
 *
 * A value is chosen when a quorum has accepted it in one ballot. A proposer adopts the value of the highest ballot that
 * its quorum reports, so every later ballot chooses the same value.
 */
export function createProposer<Value>(options: ProposerOptions<Value>): Proposer<Value> {
  const { id, quorum, onEvent } = options;
  let round = options.round ?? 0;
  let attempt: Attempt<Value> | undefined;
  let chosen: { readonly value: Value } | undefined;

  const onPromise = (from: NodeId, accepted: Acceptance<Value> | undefined, current: Attempt<Value>): void => {
    onEvent?.({ kind: "promise", from, ballot: current.ballot, accepted: accepted?.value });
    current.promised.add(from);
    // Late promises can be ignored: the earlier quorum has already reported every value that may be chosen.
    if (accepted === undefined || current.proposed !== undefined) return;
    const isHigher = current.adopted === undefined || compareBallots(accepted.ballot, current.adopted.ballot) > 0;
    if (isHigher) current.adopted = accepted;
  };
  const onAccepted = (from: NodeId, value: Value, current: Attempt<Value>): void => {
    onEvent?.({ kind: "accepted", from, ballot: current.ballot, value });
    current.accepted.add(from);
    if (chosen !== undefined || !quorum.isQuorum(current.accepted)) return;
    chosen = { value };
    onEvent?.({ kind: "learned", ballot: current.ballot, value });
  };
  return {
    get round() {
      return round;
    },
    get chosen() {
      return chosen?.value;
    },
    get elected() {
      if (attempt === undefined || !quorum.isQuorum(attempt.promised)) return undefined;
      return { ballot: attempt.ballot, adopted: attempt.adopted };
    },
    begin: () => {
      round += 1;
      const ballot: Ballot = { round, node: id };
      attempt = { ballot, promised: new Set(), accepted: new Set(), adopted: undefined, proposed: undefined };
      return { kind: "prepare", ballot };
    },
    propose: (value) => {
      if (attempt === undefined || !quorum.isQuorum(attempt.promised)) return undefined;
      // A ballot has only one value, so a repeated call returns the same message.
      attempt.proposed ??= { value: attempt.adopted === undefined ? value : attempt.adopted.value };
      return { kind: "accept", ballot: attempt.ballot, value: attempt.proposed.value };
    },
    receive: (from, message) => {
      if (message.kind === "nack") {
        round = Math.max(round, message.promised.round);
        onEvent?.({ kind: "nack", from, ballot: message.ballot, promised: message.promised });
        return;
      }
      // Replies to an older ballot do not count for this one.
      if (attempt === undefined || compareBallots(message.ballot, attempt.ballot) !== 0) return;
      if (message.kind === "promise") onPromise(from, message.accepted, attempt);
      else onAccepted(from, message.value, attempt);
    },
  };
}
