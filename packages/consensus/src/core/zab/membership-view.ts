import type { NodeId } from "../entry.ts";
import type { MembershipView } from "../replica-core.ts";
import type { Leading, ZabState } from "./zab-state.ts";

/** Returns the members as the leader sees them when it assigns a position. */
export function membershipView(state: ZabState, leading: Leading): MembershipView {
  const { configuration } = state.log;
  return {
    configuration,
    // The newest entry is enough: as soon as the first entry of a change is committed, the leader logs the second one.
    isChanging: configuration.position > state.committed,
    isInStep: (member) => member === state.id || leading.learners.get(member)?.phase === "broadcast",
    hasQuorumInStep: (voters) => {
      const inStep = new Set<NodeId>([state.id]);
      for (const { node, trusted, phase } of leading.learners.values()) {
        if (trusted && phase === "broadcast") inStep.add(node);
      }
      return state.options.quorum(voters).isQuorum(inStep);
    },
  };
}
