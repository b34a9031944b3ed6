import { unnamedClient, type NodeId } from "../entry.ts";
import type { MembershipView } from "../replica-core.ts";
import { proposeEntry } from "./accept.ts";
import { electorateOf, request, type Leading, type SlotState } from "./slot-state.ts";

// Changes of members. The configuration of a slot is the one of the committed prefix before it. After a slot that
// changes the members, a leader proposes nothing until that slot is known to be chosen. So each slot has one set of
// voters, known to every leader that proposes it. (Lamport's alpha, the number of slots that may be in flight when the
// members change, is 1 here. It applies only to these slots.)

/** Returns the members as the leader sees them when it assigns a slot. */
export function membershipView(state: SlotState, leading: Leading): MembershipView {
  const { configuration } = state.log;
  return {
    configuration,
    isChanging: configuration.outgoing !== undefined,
    isInStep: (member) => membersWith(state, leading, leading.barrier).has(member),
    hasQuorumInStep: (voters) => state.options.quorum(voters).isQuorum(membersWith(state, leading, leading.barrier)),
  };
}

/** Returns the trusted members whose disks hold the committed prefix up to `slot`. */
function membersWith(state: SlotState, leading: Leading, slot: bigint): ReadonlySet<NodeId> {
  const known = new Set<NodeId>();
  if (state.log.durableEnd >= slot) known.add(state.id);
  for (const [node, peer] of leading.peers) if (peer.trusted === true && peer.known >= slot) known.add(node);
  return known;
}

/**
 * Continues a change of members.
 *
 * From the first entry on, the new voters decide alone. The leader adds the second entry once a quorum of them knows
 * everything up to the first. Until then the old voters must help them to catch up, and one of them may have to lead.
 * Once the second entry is chosen, the old voters may leave, and a leader that is not a voter steps down.
 */
export function considerMembers(state: SlotState, leading: Leading): void {
  const { configuration, committed } = state.log;
  if (leading.phase === "synchronization" && leading.barrier === 0n && committed >= leading.last) {
    return request(state, { to: "leading", reason: "what was taken over changes the members" });
  }
  if (leading.phase !== "broadcast" || leading.changeSlot > committed) return;
  const { voters, observers, outgoing, position } = configuration;
  if (outgoing === undefined) {
    if (electorateOf(state).voters.has(state.id)) return;
    return request(state, { to: "looking", reason: "no longer a voter" });
  }
  if (!electorateOf(state).quorum.isQuorum(membersWith(state, leading, position))) return;
  proposeEntry(state, leading, {
    zxid: leading.last + 1n,
    kind: "config",
    client: unnamedClient,
    sequence: 0,
    payload: new Uint8Array(0),
    configuration: { voters, observers, outgoing: undefined },
  });
}
