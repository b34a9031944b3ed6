import { type Ballot, compareBallots, noBallot } from "./ballot.ts";

/** Messages of a proposer. `prepare` is phase 1, `accept` is phase 2. */
export type ProposerMessage<Value> =
  | { readonly kind: "prepare"; readonly ballot: Ballot }
  | { readonly kind: "accept"; readonly ballot: Ballot; readonly value: Value };

/** A value that an acceptor has accepted, with its ballot. */
export interface Acceptance<Value> {
  /** The ballot in which the value was accepted. */
  readonly ballot: Ballot;
  /** The accepted value. */
  readonly value: Value;
}

/** Replies of an acceptor. `ballot` is the ballot of the request. */
export type AcceptorMessage<Value> =
  | { readonly kind: "promise"; readonly ballot: Ballot; readonly accepted: Acceptance<Value> | undefined }
  | { readonly kind: "accepted"; readonly ballot: Ballot; readonly value: Value }
  | { readonly kind: "nack"; readonly ballot: Ballot; readonly promised: Ballot };

/** Durable state of an acceptor. It must survive a crash. */
export interface AcceptorState<Value> {
  /** The highest ballot that the acceptor has promised. It rejects lower ones. */
  readonly promised: Ballot;
  /** The latest acceptance. undefined: there is none. */
  readonly accepted: Acceptance<Value> | undefined;
}

/** An acceptor that has promised and accepted nothing. */
export const newAcceptor: AcceptorState<never> = { promised: noBallot, accepted: undefined };

/**
 * Handles one message at an acceptor (Lamport, *Paxos Made Simple*, 2001, section 2.2).
 *
 * **Make `state` durable before you send `reply`.** If a crash loses a promise or an acceptance, two different values
 * can be chosen.
 *
 * ```ts
 * import { answerProposer, newAcceptor } from "@tutti/consensus";
 *
 * const ballot = { round: 2, node: 1 };
 * const promised = answerProposer<string>(newAcceptor, { kind: "prepare", ballot });
 * console.log(promised.reply.kind); // => promise
 * const older = answerProposer(promised.state, { kind: "accept", ballot: { round: 1, node: 3 }, value: "late" });
 * console.log(older.reply.kind); // => nack
 * ```
 */
export function answerProposer<Value>(
  state: AcceptorState<Value>,
  message: ProposerMessage<Value>,
): { readonly state: AcceptorState<Value>; readonly reply: AcceptorMessage<Value> } {
  const { ballot } = message;
  const order = compareBallots(ballot, state.promised);
  switch (message.kind) {
    case "prepare": {
      // An equal ballot is a repeated message of the same proposer, and gets the same reply.
      if (order < 0) return refuse(state, ballot);
      return { state: { ...state, promised: ballot }, reply: { kind: "promise", ballot, accepted: state.accepted } };
    }
    case "accept": {
      // An equal ballot is the promised one. Accepting a higher ballot implies a promise to it.
      if (order < 0) return refuse(state, ballot);
      const { value } = message;
      return {
        state: { promised: ballot, accepted: { ballot, value } },
        reply: { kind: "accepted", ballot, value },
      };
    }
  }
}

function refuse<Value>(
  state: AcceptorState<Value>,
  ballot: Ballot,
): { readonly state: AcceptorState<Value>; readonly reply: AcceptorMessage<Value> } {
  return { state, reply: { kind: "nack", ballot, promised: state.promised } };
}
