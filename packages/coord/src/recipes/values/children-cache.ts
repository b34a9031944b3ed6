import type { Session } from "../../client/session/session.ts";
import { createCache, type NodeCache } from "./cache.ts";

/** The cache behind a list of members or instances. */
export interface ChildrenCache {
  readonly cache: NodeCache;
  /** Returns the data of the children by path. Throws if an error has stopped the cache. */
  readonly children: () => Iterable<readonly [path: string, data: Uint8Array]>;
}

/** Caches the readable children of a node. */
export function createChildrenCache(session: Session, path: string): ChildrenCache {
  const cache = createCache(session, path, { scope: "children", skipUnreadable: true });
  const children = function* (): Generator<readonly [string, Uint8Array]> {
    for (const [child, { data }] of cache.nodes) if (child !== path) yield [child, data];
  };
  return { cache, children };
}
