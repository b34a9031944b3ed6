import { kinds, type OptionNames } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import { ConsensusError, invalidOptions } from "../../consensus-error.ts";
import type { CallOptions, ProposeOptions, ReconfigureOptions } from "../replica.ts";

const callNames: OptionNames<CallOptions> = { signal: kinds.signal, timeoutMs: kinds.number() };
const proposeNames: OptionNames<ProposeOptions> = { ...callNames, request: true, idempotencyKey: true };
const requestNames: OptionNames<NonNullable<ProposeOptions["request"]>> = { client: true, sequence: true };

export function checkCallOptions(caller: string, options: CallOptions): void {
  checkOptions(caller, options, callNames);
}

export function checkReconfigureOptions(options: ReconfigureOptions): void {
  checkOptions("replica.reconfigure", options, { ...proposeNames, requireInStep: kinds.flag });
  checkOptions("the option request", options.request, requestNames);
  if (options.idempotencyKey !== undefined) throw unsupportedKey("replica.reconfigure");
}

export function unsupportedKey(caller: string): ConsensusError {
  return invalidOptions(
    `${caller} has no option idempotencyKey, which only the commands of a typed machine have; use request`,
  );
}

export function checkProposeOptions(caller: string, options: ProposeOptions | undefined): void {
  checkOptions(caller, options, proposeNames);
  checkOptions("the option request", options?.request, requestNames);
}

/** Throws if a request is not bytes, or is too large. */
export function checkRequest(request: Uint8Array, bytesMax: number): void {
  if (!ArrayBuffer.isView(request))
    throw new ConsensusError("invalid-options", `a request must be a Uint8Array, got ${typeof request}`);
  const { length } = request;
  if (length <= bytesMax) return;
  throw new ConsensusError("proposal-too-large", `request of ${length} bytes exceeds requestBytesMax (${bytesMax})`);
}
