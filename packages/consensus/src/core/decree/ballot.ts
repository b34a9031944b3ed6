import type { NodeId } from "../entry.ts";

/** Identifies one attempt of one proposer. The node number keeps ballots of different proposers different. */
export interface Ballot {
  /** Number of the attempt. Ballots are ordered by it first. */
  readonly round: number;
  /** The proposer. It orders ballots of the same round. */
  readonly node: NodeId;
}

/** Lower than every ballot of a proposer. */
export const noBallot: Ballot = { round: 0, node: 0 };

/**
 * Compares two ballots by round, then by node. Returns a negative number if `left` is lower, 0 if both are equal.
 *
 * ```ts
 * import { compareBallots } from "@tutti/consensus";
 *
 * console.log(compareBallots({ round: 2, node: 1 }, { round: 1, node: 3 }) > 0); // => true
 * ```
 */
export function compareBallots(left: Ballot, right: Ballot): number {
  return left.round - right.round || left.node - right.node;
}

/**
 * Formats a ballot as `round.node`.
 *
 * ```ts
 * import { formatBallot } from "@tutti/consensus";
 *
 * console.log(formatBallot({ round: 2, node: 1 })); // => 2.1
 * ```
 */
export function formatBallot({ round, node }: Ballot): string {
  return `${round}.${node}`;
}
