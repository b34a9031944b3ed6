import { showValue } from "./show-value.ts";
import { warnOnce } from "./warnings.ts";

interface FlagRules {
  /** Creates the error for a string that means false, such as "no". undefined: such a string causes a warning. */
  readonly toError?: (message: string) => Error;
  /** True if the caller compares the flag with `true`, so that every string counts as false. */
  readonly isExact?: boolean;
}

/** Warns if a boolean option is a string, as it is when it comes from an environment variable. */
export function checkFlag(subject: string, value: unknown, rules?: FlagRules): void {
  if (typeof value !== "string") return;
  const message = `${subject} must be a boolean, got ${showValue(value)}`;
  if (rules?.toError !== undefined && /^(false|no|off|0|desc|descending)$/i.test(value)) throw rules.toError(message);
  warnOnce("TUTTI_IGNORED_OPTION", `${message}; it counts as ${value !== "" && rules?.isExact !== true}`);
}
