import { warnOnce } from "@tutti/stdx";
import { hideSecrets } from "../../base/hide-secrets.ts";
import type { WarningCode } from "../../base/warning-code.ts";

/** Raises a warning of a reader. `place` names the files, and perhaps a column. */
export function warnAt(code: WarningCode, place: string, what: string): void {
  warnOnce(code, hideSecrets(`${place}: ${what}`));
}
