import { warnOfSession } from "../../client/session/session-warnings.ts";
import type { Session } from "../../client/session/session.ts";
import type { CoordError } from "../../coord-error.ts";
import { isFinal } from "../../core/client/session-state.ts";

/** Warns that an error has ended a recipe although its session lives, because few programs look at `stopped`. */
export function warnOfStop(session: Session, what: string, error: CoordError | undefined): void {
  if (error === undefined || isFinal(session.state)) return;
  const message = `${what} has stopped: ${error.message}; remove the cause, and start the recipe again`;
  warnOfSession(session, "TUTTI_OPERATION", message);
}

/** Calls `warnOfStop` at the end of a recipe. A failed start needs no warning, because `ready` rejects. */
export function warnWhenStopped(
  session: Session,
  what: string,
  { ready, stopped }: { readonly ready: Promise<unknown>; readonly stopped: Promise<CoordError | undefined> },
): void {
  void ready.then(
    async () => warnOfStop(session, what, await stopped),
    () => undefined,
  );
}
