import { kinds, showValue } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import { changeTo, type Configuration, type Members } from "../core/configuration.ts";
import type { NodeId } from "../core/entry.ts";
import type { MembershipView, Prepared } from "../core/replica-core.ts";
import { ConsensusError } from "../consensus-error.ts";

/**
 * Returns the problems of a list of members. Members are distinct integers from 1 to `memberMax`, with at least one
 * voter.
 */
export function problemsOfMembers({ voters, observers }: Members, memberMax: number): readonly string[] {
  const all = [...voters, ...observers];
  const problems = all
    .filter((member) => !Number.isSafeInteger(member) || member < 1 || member > memberMax)
    .map((member) => `member id must be an integer from 1 to ${memberMax}, got ${showValue(member)}`);
  if (voters.length === 0) problems.push("voters must not be empty");
  if (new Set(all).size !== all.length) problems.push(`members must be distinct, got ${all.join(", ")}`);
  return problems;
}

/** The members, or only the voters. */
export type MemberList = readonly NodeId[] | (Pick<Members, "voters"> & Partial<Members>);

/** Returns a copy in the full form. Throws `invalid-options` for any other value. */
export function parseMembers(given: MemberList): Members {
  const isList = (value: unknown): value is Iterable<NodeId> =>
    typeof value === "object" && Symbol.iterator in Object(value);
  const { voters, observers = [] } = isList(given) ? { voters: given } : (given ?? {});
  if (isList(voters) && isList(observers)) {
    // The result of `replica.config()` has two more fields.
    const named = isList(given) ? {} : { ...given, outgoing: undefined, position: undefined };
    checkOptions<Partial<Members>>("the list of members", named, { voters: kinds.list, observers: kinds.list });
    return { voters: [...voters], observers: [...observers] };
  }
  const rule = "members must be an array of voters, or { voters, observers } with arrays";
  throw new ConsensusError("invalid-options", `${rule}, got ${showValue(given)}`);
}

/** The payload of a request for other members that must be rejected if a new voter is not in step. */
export const strictChange: Uint8Array = Uint8Array.of(1);

/**
 * Handles a request for other members on the leader: accepts it, or rejects it with the reason. The answer of an
 * accepted request is a warning, or empty.
 */
export function prepareChange(members: Members, view: MembershipView, payload?: Uint8Array): Prepared {
  const absent = members.voters.filter(
    (id) => !view.configuration.voters.includes(id) && view.isInStep?.(id) === false,
  );
  const warning =
    absent.length === 0
      ? ""
      : `the new voters ${absent.join(", ")} are not in step with the leader, and count as failed until they are; start them as observers first`;
  const refusal = refusalOf(members, view) ?? (payload?.[0] === strictChange[0] ? warning : "");
  const encoder = new TextEncoder();
  if (refusal !== "") return { kind: "reject", payload: encoder.encode(refusal) };
  return { kind: "config", payload: encoder.encode(warning), configuration: changeTo(view.configuration, members) };
}

/**
 * Returns the configuration for a change that the state machine included in a transaction. The machine had the same
 * view and must have checked it.
 */
export function changeOfMachine(members: Members, view: MembershipView): Configuration {
  const refusal = refusalOf(members, view);
  if (refusal !== undefined)
    throw new ConsensusError("machine-failed", `prepare returned a change of members that is not possible: ${refusal}`);
  return changeTo(view.configuration, members);
}

function refusalOf({ voters }: Members, view: MembershipView): string | undefined {
  if (view.isChanging) return "another change of members is in progress; try again when it is complete";
  if (view.hasQuorumInStep(voters)) return undefined;
  return `no quorum of the voters ${voters.join(", ")} is in step with the leader; start them as observers first`;
}
