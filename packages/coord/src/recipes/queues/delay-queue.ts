import { checkArguments, checkMethods } from "../../call-checks.ts";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { type ClaimedItem, dueAfter } from "./claimed-item.ts";
import { childrenOf } from "../shared/steps.ts";
import { putItem, type QueueEntry, type QueueLayout, takeItem } from "./take-item.ts";
import { checked, callNames } from "../../client/session/call-options.ts";
import { checkSession } from "../shared/recipe-options.ts";

const putNames = { delayMs: true, ...callNames };

/** A queue whose items become available after a delay. */
export interface DelayQueue {
  /**
   * Adds an item that is available after `delayMs`, default 0. If the reply is lost, it is added again. So an item may
   * be there twice, but it is never lost.
   */
  put(data: Data, options?: CallOptions & { readonly delayMs?: number }): Promise<void>;
  /** Waits for an available item and claims it. If the client dies, another one gets the item. */
  take(options?: CallOptions): Promise<ClaimedItem>;
  /** Number of items that are not done, including delayed and claimed ones. */
  count(options?: CallOptions): Promise<number>;
}

const entryPattern = /^entry-(\d{15})-(?:attempt-(\d+)-)?(-?\d{10})$/;

function parse(name: string): QueueEntry | undefined {
  const [, due, attempt = 1, sequence] = entryPattern.exec(name) ?? [];
  if (due === undefined) return undefined;
  return { name, rank: Number(due), sequence: Number(sequence), dueMs: Number(due), attempt: Number(attempt) };
}

function nextName({ attempt }: QueueEntry, due: string): string {
  return `entry-${due}-attempt-${attempt + 1}-`;
}

/**
 * Creates a queue whose items become available after a delay. Each item is processed at least once, in the order of the
 * times.
 *
 * The sender's clock sets the time, and the receiver's clock is compared with it. So the clocks of both machines must
 * agree. Use it for hundreds of items, not for millions, because each item is a znode.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createDelayQueue } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const reminders = createDelayQueue(session, "/reminders");
 * await reminders.put("later", { delayMs: 3_600_000 });
 * await reminders.put("soon", { delayMs: 20 });
 * const item = await reminders.take();
 * console.log(new TextDecoder().decode(item.data)); // => soon
 * await item.done();
 * console.log(await reminders.count()); // => 1
 * await session.close();
 * await server.close();
 * ```
 */
export function createDelayQueue(session: Session, path: string): DelayQueue {
  checkArguments("createDelayQueue", arguments, 2);
  checkSession("createDelayQueue", session);
  const entries = childPath(path, "entries");
  const layout: QueueLayout = { session, path, what: "delay queue", parse, nextName };
  return checkMethods<DelayQueue>(
    "delayQueue",
    {
      put: async (data, given) => {
        const { delayMs = 0, ...options } = checked("delayQueue.put", given, putNames);
        await putItem(layout, { name: `entry-${dueAfter(delayMs)}-`, data }, options);
      },
      take: async (options = {}) => (await takeItem(layout, checked("delayQueue.take", options))).item,
      count: async (options) => (await childrenOf(session, entries, checked("delayQueue.count", options))).length,
    },
    { counts: { put: 2, take: 1, count: 1 } },
  );
}
