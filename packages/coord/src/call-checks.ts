import { callChecks, type CallChecks } from "@tutti/stdx";
import { invalidOptions } from "./coord-error.ts";

const checks: CallChecks = callChecks(invalidOptions);

export const checkOptions: CallChecks["checkOptions"] = checks.checkOptions;
export const checkArguments: CallChecks["checkArguments"] = checks.checkArguments;
export const checkMethods: CallChecks["checkMethods"] = checks.checkMethods;
