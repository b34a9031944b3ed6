// A handler can outlast its claim: it ignores its signal after a timeout, a `close` or the end of its session. The item
// is then free for other processes, but the consumers of this session must pass it.
import { createSessionMaps } from "../../client/calls/shared-work.ts";
import type { Claim } from "./claimed-item.ts";
import type { QueueLayout } from "./queue-layout.ts";
import { isInView, wakeTaker } from "./take-item.ts";

interface UnclaimedRun {
  readonly claim: Claim;
  /** The last known name of its item. */
  name: string;
}

const runsOf = createSessionMaps<Set<UnclaimedRun>>();

/** Makes the consumers of a session pass an item until `ended` resolves. */
export function passUntil(layout: QueueLayout, claim: Claim, ended: Promise<unknown>): void {
  const all = runsOf(layout.session);
  const runs = all.get(layout.what) ?? new Set();
  const run: UnclaimedRun = { claim, name: claim.entry.name };
  all.set(layout.what, runs.add(run));
  void ended.then(() => {
    runs.delete(run);
    if (runs.size === 0) all.delete(layout.what);
    wakeTaker(layout);
  });
}

/** True if a handler of the session still runs the entry. */
export function isStillRunning({ session, what }: QueueLayout, name: string): boolean {
  return [...(runsOf(session).get(what) ?? [])].some((run) => run.name === name);
}

/**
 * True if a handler of the session still runs the item of a new claim. A retry by another process renames an item. So a
 * later attempt with the same data counts as the same item, if the earlier entry is gone.
 */
export function recognizeRunning(layout: QueueLayout, { entry, bytes }: Claim): boolean {
  for (const run of runsOf(layout.session).get(layout.what) ?? []) {
    const isRetry = entry.attempt > run.claim.attempt && !isInView(layout, run.name);
    if (isRetry && Buffer.compare(bytes, run.claim.bytes) === 0) run.name = entry.name;
    if (run.name === entry.name) return true;
  }
  return false;
}
