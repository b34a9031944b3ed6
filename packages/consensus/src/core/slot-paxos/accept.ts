import type { Entry, NodeId } from "../entry.ts";
import { memberOf } from "../paxos/ballot-number.ts";
import { earlierOf, formatZxid, laterOf, type Zxid } from "../zxid.ts";
import type { SlotMessage } from "./slot-messages.ts";
import {
  advance,
  electorateOf,
  isTrusted,
  promise,
  sendAny,
  windowEnd,
  type Following,
  type Leading,
  type Pending,
  type SlotState,
} from "./slot-state.ts";

// Phase 2: many slots at once. Values may be accepted and chosen in any order. They join the committed prefix in the
// order of the slots.

type Of<Kind> = Extract<SlotMessage, { readonly kind: Kind }>;

/** Phase 2a. The leader is also an acceptor. Its own acceptance counts once its disk holds it. */
export function proposeEntry(state: SlotState, leading: Leading, entry: Entry): void {
  if (state.log.get(entry.zxid)?.chosen !== true) state.log.accept(leading.ballot, entry);
  leading.last = entry.zxid;
  leading.pending.set(Number(entry.zxid), { entry, acceptedBy: new Set(), round: leading.round });
  if (entry.configuration !== undefined) leading.changeSlot = entry.zxid;
  for (const voter of electorateOf(state).voters) sendAccept(state, leading, voter, entry);
}

function sendAccept(state: SlotState, leading: Leading, to: NodeId, entry: Entry): void {
  sendAny(state, to, { kind: "accept", ballot: leading.ballot, committed: state.log.committed, entry }, 0);
}

/**
 * Sends an acceptor the pending slots again that it has not accepted: at most `countMax`, and none proposed after
 * `lastRound`. Returns their number.
 */
export function sendPending(
  state: SlotState,
  leading: Leading,
  to: NodeId,
  { lastRound, countMax }: { readonly lastRound: number; readonly countMax: number },
): number {
  let count = 0;
  for (const { entry, acceptedBy, round } of leading.pending.values()) {
    if (count === countMax || round > lastRound) break;
    if (acceptedBy.has(to)) continue;
    sendAccept(state, leading, to, entry);
    count += 1;
  }
  return count;
}

/** Phase 2b. The caller has already refused ballots below this acceptor's promise. */
export function onAccept(state: SlotState, following: Following, { ballot, committed, entry }: Of<"accept">): void {
  if (!isTrusted(state)) return;
  promise(state, ballot);
  if (acceptEntry(state, ballot, entry)) {
    if (state.due.ballot !== ballot) state.due = { ballot, slots: [] };
    state.due.slots.push(entry.zxid);
  }
  onChosen(state, following, committed);
}

/** Returns true if the slot holds this value, either chosen or accepted in this ballot. */
function acceptEntry(state: SlotState, ballot: number, entry: Entry): boolean {
  const slot = entry.zxid;
  if (slot <= state.log.committed) return true;
  if (slot > windowEnd(state)) return false;
  const held = state.log.get(slot);
  if (held?.chosen === true) {
    // A higher ballot can only propose the chosen value.
    if (!state.log.learn(entry)) conflict(state, slot);
    return true;
  }
  if (held?.ballot !== ballot) state.log.accept(ballot, entry);
  return true;
}

function conflict(state: SlotState, slot: Zxid): void {
  state.out.fatal({ reason: "history-mismatch", detail: `another value is chosen for slot ${formatZxid(slot)}` });
}

/** Acknowledges the accepted slots to the leader, in as few ranges as possible, once the disk holds all of them. */
export function sendDue(state: SlotState): void {
  const { ballot, slots } = state.due;
  if (slots.length === 0) return;
  state.due = { ballot, slots: [] };
  let first: Zxid | undefined;
  let last = 0n;
  const sendRange = (): void => {
    if (first === undefined) return;
    sendAny(state, memberOf(ballot), { kind: "accepted", ballot, first, last }, state.out.lastToken);
  };
  for (const slot of slots.toSorted((left, right) => (left < right ? -1 : 1))) {
    if (first === undefined || slot > last + 1n) {
      sendRange();
      first = slot;
    }
    last = slot;
  }
  sendRange();
}

export function onAccepted(state: SlotState, leading: Leading, from: NodeId, message: Of<"accepted">): void {
  if (message.ballot !== leading.ballot) return;
  // Ignore slots that this leader has not proposed, even if a faulty peer reports them.
  const last = earlierOf(message.last, leading.last);
  for (let slot = laterOf(message.first, state.log.committed); slot <= last; slot += 1n) {
    count(state, leading, leading.pending.get(Number(slot)), from);
  }
}

/** Counts the leader's own acceptances, as far as they are durable. */
export function acceptOwn(state: SlotState, leading: Leading): void {
  while (leading.ownEnd < leading.last) {
    const slot = leading.ownEnd + 1n;
    const record = state.log.get(slot);
    if (record !== undefined && record.token > state.durableToken) return;
    leading.ownEnd = slot;
    count(state, leading, leading.pending.get(Number(slot)), state.id);
  }
}

/** Marks a slot as chosen if a quorum accepted it in this ballot. Acceptances of other ballots never count. */
function count(state: SlotState, leading: Leading, pending: Pending | undefined, from: NodeId): void {
  if (pending === undefined) return;
  pending.acceptedBy.add(from);
  if (!electorateOf(state).quorum.isQuorum(pending.acceptedBy)) return;
  leading.pending.delete(Number(pending.entry.zxid));
  if (!state.log.learn(pending.entry)) conflict(state, pending.entry.zxid);
}

/** Extends the committed prefix over chosen slots and announces its new end. */
export function advanceLeading(state: SlotState, leading: Leading): void {
  advance(state);
  const { announced } = leading;
  const { committed } = state.log;
  if (committed === announced) return;
  leading.announced = committed;
  // Slots that this replica learned as chosen were not counted, and may still be pending.
  for (let slot = announced + 1n; slot <= committed; slot += 1n) leading.pending.delete(Number(slot));
  const { voters } = electorateOf(state);
  for (const to of state.links.keys()) {
    if (leading.peers.get(to)?.trusted !== false && voters.has(to)) {
      sendAny(state, to, { kind: "chosen", ballot: leading.ballot, committed }, 0);
      continue;
    }
    // Members that do not accept get the values. They ask again for what is lost.
    for (const { entry } of state.log.held(announced, committed)) sendAny(state, to, { kind: "learn", entry }, 0);
  }
}

/** Handles the leader's report of its committed prefix. */
export function onChosen(state: SlotState, following: Following, committed: Zxid): void {
  following.committed = laterOf(following.committed, committed);
  noteChosen(state, following.ballot, following.committed);
}

/**
 * Marks slots of an acceptor as chosen.
 *
 * All slots up to `committed` are chosen, and the leader of a ballot proposes only one value for a slot. So a value
 * that was accepted in this ballot is the chosen one.
 */
export function noteChosen(state: SlotState, ballot: number, committed: Zxid): void {
  const { log } = state;
  for (let slot = log.committed + 1n; slot <= committed; slot += 1n) {
    const held = log.get(slot);
    if (held === undefined || (!held.chosen && held.ballot !== ballot)) break;
    held.chosen = true;
  }
  advance(state);
}
