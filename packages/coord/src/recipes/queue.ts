import { showValue } from "@tutti/stdx";
import type { CallOptions, Data, Session } from "../client/session.ts";
import { CoordError } from "../coord-error.ts";
import { childPath } from "../core/zookeeper-path.ts";
import { type ClaimedItem, claimItem, keepUnlessAborted } from "./claimed-item.ts";
import { hasCode, withLimits } from "./recipe-options.ts";
import { childrenOf, retry, Waiter } from "./steps.ts";
import { checked, callNames } from "../client/call-options.ts";

const putNames = { priority: true, ...callNames };

/** An item that this client has claimed. No other client gets it while the session is alive. */
export interface QueueItem extends ClaimedItem {
  readonly priority: number;
}

/** A queue whose items are processed even if a consumer dies. */
export interface Queue {
  /**
   * Adds an item. `priority` is 0 to 999, default 100. Lower numbers come first. If the reply is lost, the item is
   * added again. So it may be there twice, but it is never lost.
   */
  put(data: Data, options?: CallOptions & { readonly priority?: number }): Promise<void>;
  /** Waits for an item and claims it. If the client dies, another one gets the item. */
  take(options?: CallOptions): Promise<QueueItem>;
  /** Number of items that are not done, including claimed ones. */
  count(options?: CallOptions): Promise<number>;
}

const entryPattern = /^entry-(\d{3})-(-?\d{10})$/;

/**
 * Creates a queue that processes each item at least once: by priority, and then in the order of arrival. It uses the
 * same nodes as kazoo's LockingQueue.
 *
 * Use it for hundreds of items, not for millions, because each item is a znode, and each waiting consumer reads the
 * whole list.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createQueue } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const queue = createQueue(session, "/jobs");
 * await queue.put("later");
 * await queue.put("sooner", { priority: 1 });
 * const item = await queue.take();
 * console.log(new TextDecoder().decode(item.data)); // => sooner
 * await item.done();
 * console.log(await queue.count()); // => 1
 * await session.close();
 * await server.close();
 * ```
 */
export function createQueue(session: Session, path: string): Queue {
  const entries = childPath(path, "entries");
  const taken = childPath(path, "taken");
  return {
    put: async (data, given) => {
      const { priority = 100, ...options } = checked("queue.put", given, putNames);
      if (!Number.isInteger(priority) || priority < 0 || priority > 999) {
        throw new CoordError(
          "invalid-options",
          `priority must be an integer from 0 to 999, got ${showValue(priority)}`,
        );
      }
      const name = `entry-${String(priority).padStart(3, "0")}-`;
      const mode = "persistentSequential";
      const create = (): Promise<unknown> => session.create(childPath(entries, name), data, { ...options, mode });
      await retry(create).catch(async (thrown: unknown) => {
        if (!hasCode(thrown, "no-node")) throw thrown;
        await retry(() => session.ensurePath(entries, options));
        await retry(create);
      });
    },
    take: (options = {}) =>
      withLimits(checked("queue.take", options), { what: `queue ${path}`, session }, async (signal) => {
        await retry(() => session.ensurePath(entries));
        await retry(() => session.ensurePath(taken));
        for (;;) {
          const waiter = new Waiter(session, signal, `queue ${path}`);
          try {
            const names = await session.children(entries, { watch: waiter.at(entries), signal });
            const claimed = new Set(await session.children(taken, { watch: waiter.at(taken), signal }));
            for (const name of inOrder(names)) {
              if (claimed.has(name)) continue;
              const item = await claimItem(session, { entry: childPath(entries, name), lock: childPath(taken, name) });
              if (item === undefined) continue;
              await keepUnlessAborted(item, signal);
              return { ...item, priority: Number(entryPattern.exec(name)?.[1]) };
            }
            await waiter.wait();
          } finally {
            waiter.forget();
          }
        }
      }),
    count: async (options) => (await childrenOf(session, entries, checked("queue.count", options))).length,
  };
}

/** Returns the names of items in order: by priority, then by number. */
function inOrder(names: readonly string[]): readonly string[] {
  return names.filter((name) => entryPattern.test(name)).toSorted();
}
