import { raiseWarning, type ErrorDetail } from "@tutti/stdx";
import { hideSecrets } from "../hide-secrets.ts";
import type { SingleCode } from "./warning-code.ts";

/** Raises a warning of a reader. `place` names the files, and perhaps a column. */
export function warnAt(code: SingleCode, place: string, what: string, ...details: readonly ErrorDetail[]): void {
  raiseWarning({ code, message: hideSecrets(`${place}: ${what}`), details });
}
