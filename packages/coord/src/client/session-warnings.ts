import { warnLate, type WarningCode } from "@tutti/stdx";
import type { Logger } from "../ports/logger.ts";

/** The private side of sessions. Recipes see only their public interface. */
export const sessionLoggers: WeakMap<object, Logger | undefined> = new WeakMap();

/** Sends a warning to the process, and to the logger of a session. */
export function warnOfSession(session: object, code: WarningCode, message: string): void {
  warnLate(code, message, sessionLoggers.get(session));
}
