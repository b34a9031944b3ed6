import type { NodeId } from "../entry.ts";
import type { ReplicaMessage } from "../messages.ts";
import type { SlotState } from "./slot-state.ts";

// Signs of life and of progress. They extend the deadlines, because rounds wait behind large transfers on a slow link.

export function onDiskProgress(state: SlotState): void {
  state.disk.progressed();
  if (state.role.kind === "leading") state.role.phaseTicks = 0;
}

/** Handles values or a snapshot from a member, or a part of a large message. */
export function onReceiving(state: SlotState, from: NodeId): void {
  const { role, asking } = state;
  if (asking?.peer === from) asking.silentTicks = 0;
  if (role.kind === "following" && role.leader === from) role.silentTicks = 0;
  if (role.kind !== "leading") return;
  role.phaseTicks = 0;
  const peer = role.peers.get(from);
  if (peer !== undefined) peer.silentTicks = 0;
}

export function noteProgress(state: SlotState, from: NodeId, message: ReplicaMessage): void {
  const { role } = state;
  switch (message.kind) {
    case "promise":
    case "accepted":
      if (role.kind === "leading" && role.ballot === message.ballot) onReceiving(state, from);
      return;
    case "learn":
    case "state":
      return onReceiving(state, from);
    case "heartbeat": {
      // A member that still follows gets data from its leader. If that is another one, it preempts this ballot.
      const peer = role.kind === "leading" ? role.peers.get(from) : undefined;
      if (peer !== undefined && (message.state === "following" || message.state === "observing")) peer.silentTicks = 0;
      return;
    }
    default:
  }
}
