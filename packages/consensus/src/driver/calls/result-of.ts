import { messageOf } from "@tutti/stdx";
import { ConsensusError } from "../../consensus-error.ts";
import type { Answer } from "./answer-table.ts";
import type { ProposeResult } from "../replica.ts";

/** Returns the result of an applied request. Throws if it was rejected, or if the result is expired or invalid. */
export function resultOf(known: Answer | "expired"): ProposeResult {
  if (known === "expired" || known.isUnknown === true) {
    throw new ConsensusError("proposal-expired", "the result of this request has expired", {
      maybeApplied: true,
    });
  }
  const { position, rejected, answer, thrown } = known;
  if (rejected) {
    const why = thrown === undefined ? "" : `: ${messageOf(thrown)}`;
    throw new ConsensusError("proposal-rejected", `the state machine rejected the request${why}`, {
      answer,
      cause: thrown,
    });
  }
  if (answer instanceof Uint8Array) return { position, answer };
  const rule = `apply must return a Uint8Array or nothing, got a value of type ${typeof answer}`;
  throw new ConsensusError("machine-failed", `the request is applied, but ${rule}`, { maybeApplied: true });
}
