import { inBackground } from "../../client/calls/background.ts";
import type { CallOptions } from "../../client/session/session.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { Backlog } from "./backlog.ts";
import { countSuffix } from "./claim-count.ts";
import { type Claim, claimEntry } from "./claimed-item.ts";
import { compareEntries, type QueueEntry, type QueueLayout } from "./queue-layout.ts";
import { withLimits } from "../shared/recipe-options.ts";
import { childrenOf, deleteReliably, retry } from "../shared/steps.ts";
import { Waiter } from "../shared/waiter.ts";
import { createSessionMaps } from "../../client/calls/shared-work.ts";

/**
 * The calls of a session that wait at each queue, in order. Only the first reads the queue, so a new item wakes one of
 * them.
 */
const takersOf = createSessionMaps<Set<Waiter>>();

type EntryTest = (entry: QueueEntry) => boolean;

/** Waits for an available item and claims it. */
export function takeClaim(layout: QueueLayout, options: CallOptions, isWanted: EntryTest = () => true): Promise<Claim> {
  const { session, path, what } = layout;
  const discard = (claim: Claim): Promise<void> => claim.release();
  return withLimits(options, { what, session, discard }, async (signal) => {
    for (const name of Backlog.of(layout)?.isCurrent === true ? [] : ["entries", "taken"])
      await retry(() => session.ensurePath(childPath(path, name)));
    const turn = new Waiter(session, signal, what);
    const takers = takersOf(session).get(what) ?? new Set<Waiter>();
    takersOf(session).set(what, takers.add(turn));
    try {
      if (takers.size > 1) await turn.wait();
      return await waitForItem({ ...layout, session: inBackground(session) }, signal, isWanted);
    } finally {
      takers.delete(turn);
      const [first] = takers;
      if (first === undefined) takersOf(session).delete(what);
      else first.notify();
    }
  });
}

async function waitForItem(layout: QueueLayout, signal: AbortSignal, isWanted: EntryTest): Promise<Claim> {
  for (;;) {
    const waiter = new Waiter(layout.session, signal, layout.what);
    try {
      const claim =
        (await takeFromBacklog(layout, signal, isWanted)) ?? (await takeListed(layout, { waiter, signal, isWanted }));
      if (claim !== undefined) return claim;
      await waiter.wait();
    } finally {
      waiter.forget();
    }
  }
}

/** Claims the first available item without a listing of all. undefined: the session knows none. */
async function takeFromBacklog(
  layout: QueueLayout,
  signal: AbortSignal,
  isWanted: EntryTest,
): Promise<Claim | undefined> {
  const backlog = Backlog.of(layout);
  if (backlog?.isCurrent !== true) return undefined;
  const taken = new Set(await childrenOf(layout.session, childPath(layout.path, "taken"), { signal }));
  while (!signal.aborted) {
    const nowMs = Date.now();
    const entry = await backlog.first((one) => one.dueMs <= nowMs && !taken.has(one.name) && isWanted(one));
    if (entry === undefined) break;
    const claim = await claimEntry(layout, entry, taken);
    if (claim !== undefined) return claim;
    taken.add(entry.name);
  }
  return undefined;
}

/** Claims the first available item. undefined if there is none. Then the waiter wakes up when there may be one. */
async function takeListed(
  layout: QueueLayout,
  { waiter, signal, isWanted }: { readonly waiter: Waiter; readonly signal: AbortSignal; readonly isWanted: EntryTest },
): Promise<Claim | undefined> {
  const { session, path, parse } = layout;
  const entries = childPath(path, "entries");
  const claims = childPath(path, "taken");
  const names = await session.children(entries, { watch: waiter.at(entries), signal });
  const taken = new Set(await session.children(claims, { watch: waiter.at(claims), signal }));
  Backlog.noteListing(layout, names.length);
  await removeOrphans(layout, taken, signal);
  const free = names.flatMap((name) => (taken.has(name) ? [] : (parse(name) ?? []))).filter(isWanted);
  let nextDueMs = Number.POSITIVE_INFINITY;
  for (const entry of free.sort(compareEntries)) {
    if (entry.dueMs > Date.now()) {
      nextDueMs = Math.min(nextDueMs, entry.dueMs);
      continue;
    }
    const claim = await claimEntry(layout, entry, taken);
    if (claim !== undefined) return claim;
    // The listing is outdated, and its watches may have ended with their session.
    waiter.notify();
  }
  if (Number.isFinite(nextDueMs)) waiter.after(Math.max(0, nextDueMs - Date.now()));
  return undefined;
}

/** Removes the counts of items that another client has finished, such as kazoo. */
async function removeOrphans(
  { session, path }: QueueLayout,
  taken: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<void> {
  for (const count of taken) {
    const name = count.slice(0, -countSuffix.length);
    if (!count.endsWith(countSuffix) || taken.has(name)) continue;
    if ((await session.exists(childPath(childPath(path, "entries"), name), { signal })) === undefined)
      await deleteReliably(session, childPath(childPath(path, "taken"), count), { signal });
  }
}
