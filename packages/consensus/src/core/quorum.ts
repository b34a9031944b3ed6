import type { NodeId } from "./entry.ts";
import type { Zxid } from "./zxid.ts";

/** The sets of voters that may decide. Any two quorums must share a voter; the safety proof depends on it. */
export interface QuorumSystem {
  /** The members whose votes count. */
  readonly voters: readonly NodeId[];
  /** True if these members form a quorum. */
  isQuorum(nodes: ReadonlySet<NodeId>): boolean;
}

/**
 * Returns the quorums with more than half of the voters. Nodes that are not voters are not counted, so you can pass any
 * set.
 *
 * ```ts
 * import { majority } from "@tutti/consensus";
 *
 * const quorum = majority([1, 2, 3, 4]);
 * console.log(quorum.isQuorum(new Set([1, 2])), quorum.isQuorum(new Set([1, 2, 4]))); // => false true
 * ```
 */
export function majority(voters: readonly NodeId[]): QuorumSystem {
  const known = new Set(voters);
  const needed = Math.floor(known.size / 2) + 1;
  return {
    voters: [...known],
    isQuorum: (nodes) => {
      let counted = 0;
      for (const node of nodes) if (known.has(node)) counted += 1;
      return counted >= needed;
    },
  };
}

/**
 * Returns the highest position that a quorum has acknowledged; `0n` if there is none. `acked` has the position of each
 * voter.
 */
export function quorumPosition(quorum: QuorumSystem, acked: ReadonlyMap<NodeId, Zxid>): Zxid {
  const candidates = [...acked.entries()].toSorted((a, b) => (a[1] < b[1] ? 1 : a[1] > b[1] ? -1 : 0));
  const reached = new Set<NodeId>();
  for (const [node, position] of candidates) {
    reached.add(node);
    if (quorum.isQuorum(reached)) return position;
  }
  return 0n;
}
