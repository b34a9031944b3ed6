import type { Replica } from "@tutti/consensus";
import type { EventSource } from "../../client/session/session.ts";
import type { Logger } from "../../ports/logger.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";
import { createRefusalLog } from "./refusal-log.ts";
import type { CoordServerEvents } from "./server-events.ts";

function hex(id: bigint): string {
  return `0x${BigInt.asUintN(64, id).toString(16)}`;
}

/** Logs the events of a server as text. */
export function logEvents(events: EventSource<CoordServerEvents>, logger: Logger, options: ResolvedOptions): void {
  events.on("mode", ({ mode }) => logger.info(`mode ${mode}`));
  events.on("connectionOpened", ({ remote }) => logger.debug(`${remote}: connected`));
  events.on("connectionClosed", ({ remote, sessionId }) => {
    logger.debug(`${remote}: closed${sessionId === 0n ? "" : `, session ${hex(sessionId)}`}`);
  });
  events.on("connectionRefused", createRefusalLog(options, logger));
  events.on("sessionAttached", ({ remote, sessionId, timeoutMs }) => {
    logger.info(`${remote}: session ${hex(sessionId)}, timeout ${timeoutMs} ms`);
  });
  events.on("sessionExpired", ({ sessionId }) => logger.info(`session ${hex(sessionId)} expired`));
  events.on("sessionEnded", ({ sessionId }) => logger.debug(`session ${hex(sessionId)} ended`));
  events.on("authFailed", ({ remote, scheme }) => logger.warn(`${remote}: ${scheme} authentication failed`));
}

/** First pause before a server says for whom it waits. Usually it finds a leader sooner. */
const waitMsMin = 5000;
const waitMsMax = 60_000;

/**
 * Logs a slow disk, and when a leader is elected or lost. While there is none, says for whom the server waits, less and
 * less often. Returns a function that stops it.
 */
export function logLeader(
  replica: Replica,
  { logger, waitsFor }: { readonly logger: Logger | undefined; readonly waitsFor: (() => string) | undefined },
): () => void {
  if (logger === undefined) return () => undefined;
  let timer: NodeJS.Timeout | undefined;
  let hadLeader = false;
  const remind = (delayMs: number): void => {
    if (waitsFor === undefined) return;
    timer = setTimeout(() => {
      logger.warn(waitsFor());
      remind(Math.min(delayMs * 2, waitMsMax));
    }, delayMs);
    timer.unref();
  };
  const onLeader = ({ leader, epoch }: { readonly leader: number | undefined; readonly epoch: number }): void => {
    clearTimeout(timer);
    if (leader === undefined) {
      if (hadLeader) logger.warn("the leader is lost");
      remind(waitMsMin);
    } else logger.info(`server ${leader} leads in epoch ${epoch}`);
    hadLeader = leader !== undefined;
  };
  replica.events.on("leader", onLeader);
  replica.events.on("slowDisk", ({ waitedMs }) =>
    logger.warn(`slow disk: a write or sync has taken ${waitedMs} ms so far`),
  );
  replica.events.on("role", ({ from, to, reason }) => {
    if (to === "looking") logger.info(`stopped ${from}: ${reason}`);
  });
  replica.events.on("removed", () => logger.warn("this server was removed from the ensemble"));
  onLeader(replica.status());
  return () => {
    replica.events.off("leader", onLeader);
    clearTimeout(timer);
  };
}
