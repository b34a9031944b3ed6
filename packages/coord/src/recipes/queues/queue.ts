import { checkNumber, kinds } from "@tutti/stdx";
import { checkArguments, checkMethods } from "../../call-checks.ts";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { invalidOptions } from "../../coord-error.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import type { ClaimedItem } from "./claimed-item.ts";
import { childrenOf } from "../shared/steps.ts";
import { putItem, type QueueEntry, type QueueLayout, takeItem } from "./take-item.ts";
import { checked, callNames } from "../../client/session/call-options.ts";
import { checkSession } from "../shared/recipe-options.ts";

const putNames = { priority: true, ...callNames };

/** An item that this client has claimed. No other client gets it while the session is alive. */
export interface QueueItem extends ClaimedItem {
  /** The priority with which the item was put into the queue. */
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

const entryPattern = /^entry-(\d{3})-(?:attempt-(\d+)-(\d{15})-)?(-?\d{10})$/;

function parse(name: string): QueueEntry | undefined {
  const [, priority, attempt = 1, dueMs = 0, sequence] = entryPattern.exec(name) ?? [];
  if (priority === undefined) return undefined;
  return { name, rank: Number(priority), sequence: Number(sequence), dueMs: Number(dueMs), attempt: Number(attempt) };
}

function nameOf(priority: number): string {
  return `entry-${String(priority).padStart(3, "0")}-`;
}

function nextName({ rank, attempt }: QueueEntry, due: string): string {
  return `${nameOf(rank)}attempt-${attempt + 1}-${due}-`;
}

/**
 * Creates a queue that processes each item at least once: by priority, and then in the order of arrival. It uses the
 * same nodes as kazoo's LockingQueue.
 *
 * Use it for hundreds of items, not for millions, because each item is a znode, and each waiting session reads the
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
  checkArguments("createQueue", arguments, 2);
  checkSession("createQueue", session);
  const entries = childPath(path, "entries");
  const layout: QueueLayout = { session, path, what: "queue", parse, nextName };
  return checkMethods<Queue>(
    "queue",
    {
      put: async (data, given) => {
        const { priority = 100, ...options } = checked("queue.put", given, putNames);
        checkNumber("priority", priority, kinds.count(0, 999), invalidOptions);
        await putItem(layout, { name: nameOf(priority), data }, options);
      },
      take: async (options = {}) => {
        const { item, entry } = await takeItem(layout, checked("queue.take", options));
        return { ...item, priority: entry.rank };
      },
      count: async (options) => (await childrenOf(session, entries, checked("queue.count", options))).length,
    },
    { counts: { put: 2, take: 1, count: 1 } },
  );
}
