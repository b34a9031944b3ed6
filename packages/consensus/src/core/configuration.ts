import type { NodeId } from "./entry.ts";
import type { QuorumSystem } from "./quorum.ts";
import type { Zxid } from "./zxid.ts";

/** Members of the ensemble. */
export interface Members {
  /** The members that vote. */
  readonly voters: readonly NodeId[];
  /** Receive every committed entry, but never vote or acknowledge. */
  readonly observers: readonly NodeId[];
}

/**
 * The members that apply from one log entry on.
 *
 * A change of voters takes two entries (joint consensus, Ongaro 2014, section 4.3). The first lists the new voters and,
 * as `outgoing`, the old ones. The second lists the new voters alone. The protocols use the first entry differently:
 * - ZAB and log-structured Paxos need a quorum of the old and of the new voters until the second entry. A replica uses
 *   the newest configuration in its log, committed or not. If the entry is cut from the log, the configuration is
 *   undone with it.
 * - In per-slot Paxos the new voters decide alone as soon as the first entry is chosen. The second entry says that a
 *   quorum of them has caught up.
 */
export interface Configuration extends Members {
  /** The previous voters, while a change of voters is in progress; undefined otherwise. */
  readonly outgoing: readonly NodeId[] | undefined;
}

/** A configuration with the position of its log entry. `0n`: the configuration that the ensemble started with. */
export interface LoggedConfiguration extends Configuration {
  /** Position of the log entry with this configuration. */
  readonly position: Zxid;
}

/** Returns all voters, outgoing ones included. */
export function votersOf({ voters, outgoing }: Configuration): ReadonlySet<NodeId> {
  return outgoing === undefined ? new Set(voters) : new Set([...voters, ...outgoing]);
}

/** Returns voters, outgoing voters and observers, each once. */
export function membersOf(configuration: Configuration): ReadonlySet<NodeId> {
  return new Set([...votersOf(configuration), ...configuration.observers]);
}

/**
 * Returns the quorums of a configuration. During a change of voters, a quorum needs a majority of the old and of the
 * new ones.
 */
export function quorumOf(
  configuration: Configuration,
  among: (voters: readonly NodeId[]) => QuorumSystem,
): QuorumSystem {
  const incoming = among(configuration.voters);
  if (configuration.outgoing === undefined) return incoming;
  const outgoing = among(configuration.outgoing);
  return {
    voters: [...votersOf(configuration)],
    isQuorum: (nodes) => incoming.isQuorum(nodes) && outgoing.isQuorum(nodes),
  };
}

/** Returns the configuration that starts the change from `present` to `members`. */
export function changeTo(present: Configuration, { voters, observers }: Members): Configuration {
  const isSame = voters.length === present.voters.length && voters.every((voter) => present.voters.includes(voter));
  return { voters, observers, outgoing: isSame ? undefined : present.voters };
}

/** True if both have the same voters and the same observers, in any order. */
export function areSameMembers(left: Members, right: Members): boolean {
  return formatMembers(left) === formatMembers(right);
}

/** Formats members as `voters 1, 2, 3 and observers 4`. */
export function formatMembers({ voters, observers }: Members): string {
  const list = (ids: readonly NodeId[]): string => ids.toSorted((left, right) => left - right).join(", ");
  return `voters ${list(voters)}${observers.length === 0 ? "" : ` and observers ${list(observers)}`}`;
}
