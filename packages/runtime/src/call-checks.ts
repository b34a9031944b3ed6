import { callChecks, type CallChecks } from "@tutti/stdx";
import { invalidArgument } from "./runtime-error.ts";

const checks: CallChecks = callChecks(invalidArgument);

export const checkOptions: CallChecks["checkOptions"] = checks.checkOptions;
export const checkArguments: CallChecks["checkArguments"] = checks.checkArguments;
export const checkMethods: CallChecks["checkMethods"] = checks.checkMethods;
