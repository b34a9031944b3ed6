import { showValue } from "@tutti/stdx";
import type { NodeId } from "../entry.ts";
import { majority } from "../quorum.ts";
import {
  type AcceptorMessage,
  type AcceptorState,
  answerProposer,
  newAcceptor,
  type ProposerMessage,
} from "./acceptor.ts";
import { type Ballot } from "./ballot.ts";
import { createProposer, type DecreeEvent, type Proposer } from "./proposer.ts";

/** An event with the proposer that saw it. */
export type DecreeTrace<Value> = DecreeEvent<Value> & {
  /** The member whose proposer has the event. */
  readonly proposer: NodeId;
};

/** Options of {@link createDecree}. */
export interface DecreeOptions<Value> {
  /** The acceptors. Each of them is also a proposer. */
  readonly members: readonly NodeId[];
  /** Called for each step of the protocol, for traces. */
  readonly onEvent?: (event: DecreeTrace<Value>) => void;
}

/** One member in the role of a proposer: elect a leader, propose, confirm. */
export interface DecreeProposer<Value> {
  /** Phase 1: asks every member for a promise. undefined: no quorum promised, so try again with a higher ballot. */
  electLeader(): { readonly ballot: Ballot; readonly adopted: Value | undefined } | undefined;
  /**
   * Phase 2: asks every member to accept `value`. If an earlier ballot may have chosen a value, proposes that value
   * instead. Returns the proposed value; undefined if this member is not elected.
   */
  propose(value: Value): Value | undefined;
  /** Returns the chosen value if a quorum accepted it. undefined: unknown, because a later ballot may choose it. */
  confirm(): Value | undefined;
}

/** A single decree among members in memory, with links that can be cut. For lessons and for tests without a network. */
export interface Decree<Value> {
  /** Returns the proposer of a member. */
  proposer(id: NodeId): DecreeProposer<Value>;
  /** Drops all messages from and to this member until `mend`. */
  cut(id: NodeId): void;
  /** Restores the links of a member after `cut`. */
  mend(id: NodeId): void;
  /** Restarts a member. It loses its current attempt, and keeps its promises and acceptances. */
  restart(id: NodeId): void;
  /** Returns the promise and the acceptance of a member. */
  acceptor(id: NodeId): AcceptorState<Value>;
}

/** Runs single-decree Paxos among members in memory. A message arrives at once or is lost. */
export function createDecree<Value>({ members, onEvent }: DecreeOptions<Value>): Decree<Value> {
  const quorum = majority(members);
  const acceptors = new Map<NodeId, AcceptorState<Value>>(members.map((id) => [id, newAcceptor]));
  const proposers = new Map<NodeId, Proposer<Value>>();
  const away = new Set<NodeId>();
  const open = (id: NodeId, round: number): Proposer<Value> => {
    const tell =
      onEvent === undefined ? {} : { onEvent: (event: DecreeEvent<Value>) => onEvent({ ...event, proposer: id }) };
    const proposer = createProposer<Value>({ id, quorum, round, ...tell });
    proposers.set(id, proposer);
    return proposer;
  };
  const known = (id: NodeId): Proposer<Value> => {
    const proposer = proposers.get(id);
    if (proposer === undefined)
      throw new RangeError(`id must be one of the members ${members.join(", ")}, got ${showValue(id)}`);
    return proposer;
  };
  const acceptor = (id: NodeId): AcceptorState<Value> => acceptors.get(id) ?? newAcceptor;
  const ask = (id: NodeId, message: ProposerMessage<Value>): void => {
    for (const to of members) {
      if (to !== id && (away.has(id) || away.has(to))) continue;
      const answered: { state: AcceptorState<Value>; reply: AcceptorMessage<Value> } = answerProposer(
        acceptor(to),
        message,
      );
      // Store the state before the reply is delivered. The map takes the place of the disk.
      acceptors.set(to, answered.state);
      known(id).receive(to, answered.reply);
    }
  };
  for (const id of members) open(id, 0);
  return {
    acceptor,
    cut: (id) => away.add(id),
    mend: (id) => away.delete(id),
    restart: (id) => open(id, known(id).round),
    proposer: (id) => {
      known(id);
      return {
        electLeader: () => {
          ask(id, known(id).begin());
          const { elected } = known(id);
          return elected === undefined ? undefined : { ballot: elected.ballot, adopted: elected.adopted?.value };
        },
        propose: (value) => {
          const message = known(id).propose(value);
          if (message === undefined) return undefined;
          ask(id, message);
          return message.value;
        },
        confirm: () => known(id).chosen,
      };
    },
  };
}
