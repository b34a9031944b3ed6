import { setTimeout as delay } from "node:timers/promises";
import { dial, LinkError, type LinkErrorCode } from "@tutti/link";
import { linkSignals, messageOf } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";
import { openChannel } from "../wire/channel.ts";
import { linkOptions, type ClusterAddress, type ClusterSecurity } from "../wire/cluster-link.ts";
import { openCoord, type CoordOptions } from "../coordination/coord-place.ts";
import type { MasterQuestion, ToDriver } from "../wire/driver-messages.ts";
import { watchElection } from "../coordination/leader-watch.ts";
import type { MasterReport } from "../wire/master-report.ts";

export interface AskOptions extends CoordOptions, ClusterSecurity {
  /** How long to look for a master. Default: 10,000. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

const askAgainAfterMs = 100;

/** Errors that end when another master takes over, or when the elected one has read its log. */
const passing: ReadonlySet<LinkErrorCode> = new Set(["refused", "connect-failed", "broken", "silent", "closed"]);

/** Asks the elected master for its report, or to end a job. Repeating a question has no further effect. */
export async function askMaster(options: AskOptions, question: MasterQuestion): Promise<MasterReport> {
  const { timeoutMs = 10_000 } = options;
  const linked = linkSignals([options.signal], { timeoutMs, unref: true });
  const { signal } = linked;
  let last: unknown;
  let waitsFor = "the coordination service has not responded";
  try {
    const place = await openCoord(options, signal);
    try {
      waitsFor = "none is elected";
      const leaders = await watchElection(place, signal);
      for (;;) {
        const { address, changed } = await leaders.leader(signal);
        try {
          return await askOne(address, AbortSignal.any([signal, changed]), options, question);
        } catch (thrown) {
          last = thrown;
          if (thrown instanceof LinkError && !passing.has(thrown.code)) throw thrown;
        }
        await delay(askAgainAfterMs, undefined, { signal });
      }
    } finally {
      await place.session.close();
    }
  } catch (cause) {
    if (options.signal?.aborted === true)
      throw new RuntimeError("canceled", "stopped before a master responded", { cause });
    if (!linked.hasTimedOut) throw cause;
    const what = `no master of ${options.coord} responded within ${timeoutMs} ms; ${last === undefined ? waitsFor : messageOf(last)}`;
    throw new RuntimeError("no-master", what, { cause: last ?? cause });
  } finally {
    linked[Symbol.dispose]();
  }
}

async function askOne(
  address: ClusterAddress,
  signal: AbortSignal,
  security: ClusterSecurity,
  question: MasterQuestion,
): Promise<MasterReport> {
  const link = await dial(address, linkOptions("tool", { role: "tool" }, security), signal);
  const answered = Promise.withResolvers<MasterReport>();
  const leave = (): void => link.destroy();
  signal.addEventListener("abort", leave, { once: true });
  const channel = openChannel({
    link,
    directory: undefined,
    onMessage(message) {
      const told = message as ToDriver;
      if (told.kind === "answer") answered.resolve(told.report);
    },
    onDown: answered.reject,
  });
  channel.send({ kind: "ask", id: "1", question });
  try {
    return await answered.promise;
  } finally {
    signal.removeEventListener("abort", leave);
    link.destroy();
  }
}
