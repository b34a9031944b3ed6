import { showValue } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import type { NodeId } from "../core/entry.ts";
import { checkCallOptions } from "./call-options.ts";
import { chooseSuccessor } from "./choose-successor.ts";
import type { CallOptions, Replica } from "./replica.ts";
import { type CallContext, waitForAnswer } from "./wait-for-answer.ts";

interface TransferParts {
  readonly replica: Pick<Replica, "status" | "events">;
  readonly context: CallContext;
  readonly handOver: (to: NodeId) => void;
}

const timeoutMsDefault = 10_000;

/** See `Replica.transferLeadership`. */
export async function transferLeadership(
  { replica, context, handOver }: TransferParts,
  wanted: NodeId | undefined,
  options: CallOptions,
): Promise<{ readonly leader: NodeId }> {
  checkCallOptions("replica.transferLeadership", options);
  const stopped = context.stoppedBy();
  if (stopped !== undefined) throw stopped;
  const { id, leader, followers } = replica.status();
  if (wanted !== undefined && wanted === leader) return { leader };
  if (leader !== id) throw failure(`member ${id} must be the leader, but ${leader ?? "none"} leads`);
  const to = chooseSuccessor(followers.filter((follower) => wanted === undefined || follower.id === wanted));
  if (to === undefined) {
    throw failure(
      wanted === undefined
        ? "no other voter is in step"
        : `the successor must be a voter that is in step, got ${showValue(wanted)}`,
    );
  }
  let stopListening = (): void => undefined;
  const limits = { ...options, timeoutMs: options.timeoutMs ?? timeoutMsDefault, maybeApplied: true };
  return waitForAnswer(context, limits, {
    begin: ({ resolve, reject }) => {
      const onLeader = ({ leader: next }: { readonly leader: NodeId | undefined }): void => {
        if (next === to) resolve({ leader: to });
        else if (next !== undefined) reject(failure(`member ${next} was elected instead of ${to}`));
      };
      replica.events.on("leader", onLeader);
      stopListening = () => void replica.events.off("leader", onLeader);
      handOver(to);
    },
    end: () => stopListening(),
  });
}

function failure(reason: string): ConsensusError {
  return new ConsensusError("transfer-failed", reason);
}
