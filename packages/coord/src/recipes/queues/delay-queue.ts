import { checkArguments, checkMethods } from "../../call-checks.ts";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { type ClaimedItem, dueAfter, itemOf } from "./claimed-item.ts";
import { childrenOf } from "../shared/steps.ts";
import type { ItemHandler, QueueConsumeOptions, QueueConsumer } from "./consume-options.ts";
import { consumeQueue } from "./queue-consumer.ts";
import { codecOf, type QueueEntry, type QueueLayout, type QueueOptions } from "./queue-layout.ts";
import { putItem } from "./put-item.ts";
import { takeClaim } from "./take-item.ts";
import { checked, callNames } from "../../client/session/call-options.ts";
import { checkSession } from "../shared/recipe-options.ts";

const putNames = { delayMs: true, ...callNames };

/** A queue whose items become available after a delay. */
export interface DelayQueue<Value = Uint8Array, Given = Data> {
  /**
   * Adds an item that is available after `delayMs`, default 0. If the reply is lost, it is added again. So an item may
   * be there twice, but it is never lost.
   */
  put(data: Given, options?: CallOptions & { readonly delayMs?: number }): Promise<void>;
  /** Waits for an available item and claims it. If the client dies, another one gets the item. */
  take(options?: CallOptions): Promise<ClaimedItem<Value>>;
  /** Calls a handler for each item, with retries and dead letters. It continues in a renewed session. */
  consume(options: QueueConsumeOptions, handler: ItemHandler<Value>): QueueConsumer;
  /** Number of items that are not done, including delayed and claimed ones. */
  count(options?: CallOptions): Promise<number>;
}

const entryPattern = /^entry-(\d{15})-(?:attempt-(\d+)-)?(-?\d{10})$/;

function parse(name: string): QueueEntry | undefined {
  const [, due, attempt = 1, sequence] = entryPattern.exec(name) ?? [];
  if (due === undefined) return undefined;
  return { name, rank: Number(due), sequence: Number(sequence), dueMs: Number(due), attempt: Number(attempt) };
}

const nameOf: QueueLayout["nameOf"] = ({ attempt }, due) => `entry-${due}-attempt-${attempt}-`;

/**
 * Creates a queue whose items become available after a delay. Each item is processed at least once, in the order of the
 * times.
 *
 * The sender's clock sets the time, and the receiver's clock is compared with it. So the clocks of both machines must
 * agree. Use it for thousands of items, not for millions, because each item is a znode.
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
export function createDelayQueue(session: Session, path: string): DelayQueue;
/** The same for values, which a codec converts. */
export function createDelayQueue<Value>(
  session: Session,
  path: string,
  options: QueueOptions<Value>,
): DelayQueue<Value, Value>;
export function createDelayQueue(
  session: Session,
  path: string,
  queueOptions?: QueueOptions<unknown>,
): DelayQueue<never, unknown> {
  checkArguments("createDelayQueue", arguments, 3);
  checkSession("createDelayQueue", session);
  const codec = codecOf("createDelayQueue", queueOptions);
  const entries = childPath(path, "entries");
  const layout: QueueLayout = { session, path, what: `delay queue ${path}`, codec, parse, nameOf };
  return checkMethods<DelayQueue<never, unknown>>(
    "delayQueue",
    {
      put: async (value, given) => {
        const { delayMs = 0, ...options } = checked("delayQueue.put", given, putNames);
        await putItem(layout, { name: `entry-${dueAfter(delayMs)}-`, value }, options);
      },
      take: async (options = {}) => itemOf(await takeClaim(layout, checked("delayQueue.take", options))),
      consume: (options, handler) => consumeQueue(layout, options, handler),
      count: async (options) => (await childrenOf(session, entries, checked("delayQueue.count", options))).length,
    },
    { counts: { put: 2, take: 1, count: 1 } },
  );
}
