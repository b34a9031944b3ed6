import { exitCodes as sharedCodes } from "@tutti/stdx/server";
import { CoordError, type CoordErrorCode } from "../coord-error.ts";

/** Exit codes for scripts. `unreachable`: no server responded, or it rejected the credentials. */
export const exitCodes: typeof sharedCodes & { readonly unreachable: 3 } = { ...sharedCodes, unreachable: 3 };

const codes: Partial<Record<CoordErrorCode, number>> = {
  "invalid-options": exitCodes.usage,
  "invalid-path": exitCodes.usage,
  timeout: exitCodes.unreachable,
  "connection-lost": exitCodes.unreachable,
  "session-expired": exitCodes.unreachable,
  "auth-failed": exitCodes.unreachable,
};

export function exitCodeOf(thrown: unknown): number {
  return (thrown instanceof CoordError ? codes[thrown.code] : undefined) ?? exitCodes.failed;
}
