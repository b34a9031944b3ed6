import type { SetWatches2Request } from "../../protocol/requests.ts";
import { eventTypes } from "../../protocol/opcodes.ts";

/** Type of a watch event. */
export type WatchEventType = "created" | "deleted" | "dataChanged" | "childrenChanged";

/** A change of a node, with ZooKeeper's event types. */
export interface WatchEvent {
  /** The type of the change. */
  readonly type: WatchEventType;
  /** Path of the node that changed. */
  readonly path: string;
}

/** Kinds of watches that the server distinguishes. */
export type WatchKind = "data" | "exist" | "child" | "persistent" | "persistentRecursive";

/** Receives watch events. */
export type WatchCallback = (event: WatchEvent) => void;

const typeNames: ReadonlyMap<number, WatchEventType> = new Map([
  [eventTypes.created, "created"],
  [eventTypes.deleted, "deleted"],
  [eventTypes.dataChanged, "dataChanged"],
  [eventTypes.childrenChanged, "childrenChanged"],
]);

/** One-shot watches that an event of each type removes. */
const firedKinds: Readonly<Record<WatchEventType, readonly WatchKind[]>> = {
  created: ["data", "exist"],
  dataChanged: ["data", "exist"],
  deleted: ["data", "exist", "child"],
  childrenChanged: ["child"],
};

/** Maximum size of the paths in one request. Longer lists are split, because a server limits the size of frames. */
const batchBytesMax = 128 * 1024;

/** The watches of this client by absolute path, so that it can set them again after a reconnect. */
export class WatchRegistry {
  readonly #byKind: Readonly<Record<WatchKind, Map<string, Set<WatchCallback>>>> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
    persistent: new Map(),
    persistentRecursive: new Map(),
  };

  add(kind: WatchKind, path: string, callback: WatchCallback): void {
    const byPath = this.#byKind[kind];
    const callbacks = byPath.get(path) ?? new Set<WatchCallback>();
    byPath.set(path, callbacks.add(callback));
  }

  /** Returns true if no other watch of this kind is left at the path. */
  remove(kind: WatchKind, path: string, callback: WatchCallback): boolean {
    const byPath = this.#byKind[kind];
    const callbacks = byPath.get(path);
    if (callbacks?.delete(callback) !== true || callbacks.size > 0) return false;
    return byPath.delete(path);
  }

  has(kind: WatchKind, path: string): boolean {
    return this.#byKind[kind].has(path);
  }

  clear(): void {
    for (const byPath of Object.values(this.#byKind)) byPath.clear();
  }

  /**
   * Returns the callbacks for an event, and removes the one-shot watches among them. undefined for an unknown event
   * type.
   */
  take(
    type: number,
    path: string,
  ): { readonly event: WatchEvent; readonly callbacks: readonly WatchCallback[] } | undefined {
    const name = typeNames.get(type);
    if (name === undefined) return undefined;
    const callbacks: WatchCallback[] = [];
    for (const kind of firedKinds[name]) {
      const armed = this.#byKind[kind].get(path);
      if (armed === undefined) continue;
      callbacks.push(...armed);
      this.#byKind[kind].delete(path);
    }
    callbacks.push(...(this.#byKind.persistent.get(path) ?? []));
    if (name !== "childrenChanged") {
      for (const [root, recursive] of this.#byKind.persistentRecursive) {
        if (path === root || root === "/" || path.startsWith(`${root}/`)) callbacks.push(...recursive);
      }
    }
    return { event: { type: name, path }, callbacks: [...new Set(callbacks)] };
  }

  /** Returns requests that set all watches again, split to stay below the frame limit. */
  *replay(relativeZxid: bigint): Generator<SetWatches2Request> {
    const empty = (): Record<WatchKind, string[]> => ({
      data: [],
      exist: [],
      child: [],
      persistent: [],
      persistentRecursive: [],
    });
    let batch = empty();
    let bytes = 0;
    for (const kind of Object.keys(batch) as WatchKind[]) {
      for (const path of this.#byKind[kind].keys()) {
        bytes += path.length * 3 + 4;
        if (bytes > batchBytesMax) {
          yield { relativeZxid, ...batch };
          batch = empty();
          bytes = path.length * 3 + 4;
        }
        batch[kind].push(path);
      }
    }
    if (bytes > 0) yield { relativeZxid, ...batch };
  }
}
