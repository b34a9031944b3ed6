import type { Entry } from "./entry.ts";

/**
 * An entry that an acceptor of per-slot Paxos has accepted, and the ballot. The slot is `entry.zxid`.
 * @internal
 */
export interface AcceptedEntry {
  readonly ballot: number;
  readonly entry: Entry;
}

/**
 * Ballot of an entry that is known to be chosen. It is above every real ballot, because no proposer can propose another
 * value for the slot.
 */
export const chosenBallot = 0xffff_ffff;
