import { setTimeout as delay } from "node:timers/promises";
import { dial, type Link, type LinkOptions } from "@tutti/link";
import type { ClusterAddress } from "../wire/cluster-link.ts";
import type { LeaderWatch } from "./leader-watch.ts";

/** Pause between attempts to reach the master. */
const redialAfterMs = 100;

export interface FollowParts {
  readonly leaders: LeaderWatch;
  readonly options: (master: ClusterAddress) => LinkOptions | Promise<LinkOptions>;
  /** Called with each new link. It must listen at once, and settles when the link is down. */
  readonly serve: (link: Link) => Promise<void>;
  /** Called with a line for people when something goes wrong. */
  readonly onEvent: (line: string) => void;
}

/** Keeps a link to the elected master until `signal` is aborted. Links to former masters are closed. */
export async function followMaster(
  { leaders, options, serve, onEvent }: FollowParts,
  signal: AbortSignal,
): Promise<void> {
  let lastProblem: string | undefined;
  while (!signal.aborted) {
    try {
      const { address, changed } = await leaders.leader(signal);
      // The election may change while the link is opened, because a paused master accepts connections but never
      // answers.
      const link = await dial(address, await options(address), AbortSignal.any([signal, changed]));
      lastProblem = undefined;
      const leave = (): void => link.destroy();
      changed.addEventListener("abort", leave, { once: true });
      if (changed.aborted) leave();
      await serve(link);
      changed.removeEventListener("abort", leave);
    } catch (thrown) {
      if (!signal.aborted && String(thrown) !== lastProblem) onEvent(`the master cannot be reached: ${String(thrown)}`);
      lastProblem = String(thrown);
    }
    await delay(redialAfterMs, undefined, { signal }).catch(() => undefined);
  }
}
