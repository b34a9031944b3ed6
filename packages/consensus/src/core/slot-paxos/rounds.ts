import { membersOf } from "../configuration.ts";
import { contactTicks } from "../contact-ticks.ts";
import type { LinkId } from "../effects.ts";
import type { NodeId } from "../entry.ts";
import { quorumPosition } from "../quorum.ts";
import { laterOf, type Zxid } from "../zxid.ts";
import { onChosen, sendPending } from "./accept.ts";
import { askFor } from "./catch-up.ts";
import type { SlotMessage } from "./slot-messages.ts";
import {
  electorateOf,
  isInStep,
  isTrusted,
  promise,
  request,
  sendAny,
  sendOver,
  setEpochs,
  type Following,
  type Leading,
  type Peer,
  type SlotState,
} from "./slot-state.ts";

// Rounds of the leader. They keep the followers, confirm reads, announce the committed prefix, and give votes back.

type Of<Kind> = Extract<SlotMessage, { readonly kind: Kind }>;

/** Slots that an acceptor has not accepted after this many rounds are sent again. */
const resendRounds = 4;
const resendCountMax = 64;

export function sendRound(state: SlotState, leading: Leading): void {
  leading.round += 1;
  leading.ticksToRound = state.options.pingTicks;
  state.reads.roundSent(leading.round);
  const { voters } = electorateOf(state);
  for (const [peer, link] of state.links) {
    // Without a barrier the leader is still a candidate. Members that need not promise are not asked to follow it yet.
    if (leading.barrier > 0n || voters.has(peer)) sendLead(state, leading, peer, link);
  }
  if (leading.round % resendRounds !== 0) return;
  const again = { lastRound: leading.round - resendRounds, countMax: resendCountMax };
  for (const [node, peer] of leading.peers) {
    // A member that has not answered the round of the last repetition is still receiving it. More would fill its link.
    if (peer.trusted !== true || !voters.has(node) || peer.round < peer.resentRound) continue;
    if (sendPending(state, leading, node, again) > 0) peer.resentRound = leading.round;
  }
}

export function sendLead(state: SlotState, leading: Leading, to: NodeId, link: LinkId): void {
  const { ballot, round, barrier } = leading;
  const admit = admissionOf(state, leading, to);
  const message = { kind: "lead", ballot, round, barrier, committed: state.log.committed, admit } as const;
  // An admission is valid only for the current run of the member, so it must use the link on which the member asked.
  if (admit > 0n) sendOver(state, { to, link }, message, leading.promiseToken);
  else sendAny(state, to, message, leading.promiseToken);
}

/**
 * Returns the end of the prefix that a member without a vote must know to get its vote; 0 if it cannot have one yet.
 *
 * The member may have forgotten promises and acceptances. But a quorum without it answered this leader after the member
 * had returned. So no ballot that can still begin depends on a forgotten promise, and everything that the forgotten
 * acceptances helped to choose is in the slots proposed by then.
 */
function admissionOf(state: SlotState, leading: Leading, to: NodeId): Zxid {
  const admission = leading.peers.get(to)?.admission;
  if (admission === undefined) return 0n;
  // A guest gets no vote. It was started with a list of members that differs from the ensemble's, until it knows the
  // configuration that includes it.
  const { configuration } = state.log;
  if (!membersOf(configuration).has(to) || confirmedRound(state, leading) < admission.round) return 0n;
  return laterOf(admission.end, configuration.position);
}

/** Returns the latest round that a quorum of voters, the leader included, has answered. */
export function confirmedRound(state: SlotState, leading: Leading): number {
  const rounds = new Map<NodeId, Zxid>([[state.id, BigInt(leading.round)]]);
  for (const [node, { round }] of leading.peers) rounds.set(node, BigInt(round));
  return Number(quorumPosition(electorateOf(state).quorum, rounds));
}

/** Handles a leader's round at a member that follows its ballot. The caller has checked the ballot. */
export function onLead(state: SlotState, following: Following, message: Of<"lead">): void {
  const { ballot, round, barrier, committed, admit } = message;
  const voting = isTrusted(state);
  if (voting) promise(state, ballot);
  following.barrier = barrier > 0n ? barrier : following.barrier;
  onChosen(state, following, committed);
  const known = state.log.committed;
  if (known < committed && known === state.committedAtLead) askFor(state, following.leader);
  state.committedAtLead = known;
  if (admit > 0n) considerAdmission(state, admit);
  following.round = Math.max(following.round, round);
  const answer = answerOf(state, following, round, voting);
  if (voting) sendAny(state, following.leader, answer, state.epochsToken);
  else sendOver(state, { to: following.leader, link: following.link }, answer, 0);
}

function answerOf(state: SlotState, { ballot }: Following, round: number, voting: boolean): Of<"followed"> {
  return { kind: "followed", ballot, round, voting, committed: state.log.durablePrefix };
}

/**
 * Gives this member its vote once it knows the prefix up to `admit`. That includes the leader's barrier, so the member
 * has entered the ballot.
 */
function considerAdmission(state: SlotState, admit: Zxid): void {
  if (state.epochs.voting || state.log.committed < admit) return;
  state.voteToken = setEpochs(state, { voting: true });
}

export function onFollowed(
  state: SlotState,
  leading: Leading,
  { from, link, message }: { readonly from: NodeId; readonly link: LinkId; readonly message: Of<"followed"> },
): void {
  if (message.ballot !== leading.ballot) return;
  const peer = peerOf(leading, from, link);
  peer.silentTicks = 0;
  if (message.committed > peer.known) leading.phaseTicks = 0;
  peer.known = laterOf(peer.known, message.committed);
  if (!message.voting) {
    peer.trusted = false;
    peer.admission ??= { end: leading.last, round: leading.round + 1 };
    return;
  }
  peer.round = Math.max(peer.round, message.round);
  if (peer.trusted === true) return;
  peer.trusted = true;
  peer.admission = undefined;
  if (!electorateOf(state).voters.has(from)) return;
  // The member has missed everything proposed before it joined.
  sendPending(state, leading, from, { lastRound: leading.round, countMax: Number.POSITIVE_INFINITY });
}

function peerOf(leading: Leading, node: NodeId, link: LinkId): Peer {
  const known = leading.peers.get(node);
  if (known?.link === link) return known;
  const fresh = { silentTicks: 0, round: 0, resentRound: 0, known: 0n, mutedSession: 0 };
  const peer: Peer = { link, ...fresh, trusted: undefined, admission: undefined };
  leading.peers.set(node, peer);
  return peer;
}

/**
 * Marks this replica as in step once it has applied everything up to the leader's barrier. It then knows the outcome of
 * all requests of lower ballots.
 */
export function considerInStep(state: SlotState): void {
  const { role } = state;
  if (role.kind === "looking" || isInStep(state)) return;
  if (role.barrier === 0n || state.delivered < role.barrier) return;
  if (role.kind === "leading") {
    role.phase = "broadcast";
    role.phaseTicks = 0;
  } else {
    // A member that still waits for its vote is not in step yet.
    if (!isTrusted(state)) return;
    role.inStep = true;
    // Send this before any request, because the leader may need to know that this member is in step.
    const over = { to: role.leader, link: role.link };
    sendOver(state, over, answerOf(state, role, role.round, true), state.epochsToken);
  }
  state.failedContacts = 0;
  state.proposals.settleBefore(role.ballot, state.delivered);
  const leader = role.kind === "leading" ? state.id : role.leader;
  state.out.event({ kind: "leader", leader, epoch: role.ballot });
}

export function tickLeading(state: SlotState, leading: Leading): void {
  const { silenceTicks, joinTicks } = state.options;
  leading.phaseTicks += 1;
  const reachable = new Set<NodeId>([state.id]);
  for (const [node, peer] of leading.peers) {
    peer.silentTicks += 1;
    if (peer.silentTicks >= silenceTicks) leading.peers.delete(node);
    else if (peer.trusted === true) reachable.add(node);
  }
  const hasQuorum = electorateOf(state).quorum.isQuorum(reachable);
  const ticksMax = hasQuorum ? joinTicks : contactTicks("leader", state.failedContacts, joinTicks);
  if (leading.phase !== "broadcast" && leading.phaseTicks >= ticksMax) {
    state.failedContacts += 1;
    return request(state, { to: "looking", reason: "no quorum came into step" });
  }
  if (leading.phase === "broadcast" && !hasQuorum) {
    return request(state, { to: "looking", reason: "lost touch with the quorum" });
  }
  leading.ticksToRound -= 1;
  if (leading.ticksToRound <= 0) sendRound(state, leading);
}
