import { showValue } from "@tutti/stdx";
import { changeTo, type Configuration, type Members } from "../core/configuration.ts";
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

/** Handles a request for other members on the leader: accepts it, or rejects it with the reason. */
export function prepareChange(members: Members, view: MembershipView): Prepared {
  const refusal = refusalOf(members, view);
  if (refusal !== undefined) return { kind: "reject", payload: new TextEncoder().encode(refusal) };
  return { kind: "config", payload: new Uint8Array(0), configuration: changeTo(view.configuration, members) };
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
