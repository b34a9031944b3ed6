import { checkOptions, type OptionNames } from "@tutti/stdx";
import type { CallOptions, ProposeOptions } from "./replica.ts";

const callNames: OptionNames<CallOptions> = { signal: true, timeoutMs: true };
const proposeNames: OptionNames<ProposeOptions> = { ...callNames, request: true };
const requestNames: OptionNames<NonNullable<ProposeOptions["request"]>> = { client: true, sequence: true };

export function checkReadOptions(options: CallOptions): void {
  checkOptions("replica.read", options, callNames);
}

export function checkProposeOptions(caller: string, options: ProposeOptions | undefined): void {
  checkOptions(caller, options, proposeNames);
  checkOptions("the option request", options?.request, requestNames);
}
