import { internalsOf } from "../../client/session/session-warnings.ts";
import type { Session } from "../../client/session/session.ts";
import { childrenOf } from "../shared/steps.ts";
import { endError } from "../shared/waiter.ts";

/** The receiver of `followChildren`. */
export interface ChildrenFollower {
  /** The present names. `followChildren` updates them. */
  readonly names: Set<string>;
  /** Ends the watch. */
  readonly signal: AbortSignal;
  /** Called after a name was added or removed. */
  readonly onChange: (name: string) => void;
  /** Called when a listing starts. The names may be stale until it has ended. */
  readonly onListing: (listing: Promise<void>) => void;
}

/** Keeps the names of a node's children current. Rejects when its signal aborts, its session ends or a read fails. */
export async function followChildren(session: Session, parent: string, follower: ChildrenFollower): Promise<never> {
  const { names, signal, onChange, onListing } = follower;
  const update = (name: string, exists: boolean): void => {
    if (names.has(name) === exists || signal.aborted) return;
    if (exists) names.add(name);
    else names.delete(name);
    onChange(name);
  };
  const list = async (): Promise<void> => {
    // Sorted names make insertions into sorted arrays cheap.
    const listed = new Set((await childrenOf(session, parent, { signal })).toSorted());
    for (const name of names) update(name, listed.has(name));
    for (const name of listed) update(name, true);
  };
  // An emulated recursive watch reads each child, and may never report a short-lived one that a listing has shown.
  const isEmulated = (): boolean => internalsOf(session.events)?.lacksPersistentWatches === true;
  const recursive = !isEmulated();
  for await (const { type, path } of session.watch(parent, { recursive, initial: true, signal })) {
    // An emulated watch also misses the first children of a new parent.
    if (isEmulated() && (recursive || type === "created")) break;
    if (type === "resync" || type === "childrenChanged") {
      const listing = list();
      onListing(listing);
      await listing;
    } else if (path !== parent && type !== "dataChanged") {
      const name = path.slice(parent.length + 1);
      if (!name.includes("/")) update(name, type === "created");
    }
  }
  if (session.state === "closed") throw endError(session, `watch ${parent}`, parent);
  return await followChildren(session, parent, follower);
}
