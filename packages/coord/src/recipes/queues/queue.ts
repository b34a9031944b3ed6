import { checkNumber, kinds } from "@tutti/stdx";
import { checkArguments, checkMethods } from "../../call-checks.ts";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { invalidOptions } from "../../coord-error.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { type ClaimedItem, itemOf } from "./claimed-item.ts";
import { childrenOf } from "../shared/steps.ts";
import type { ItemHandler, QueueConsumeOptions, QueueConsumer } from "./consume-options.ts";
import { acceptDeadLetters, consumeQueue } from "./queue-consumer.ts";
import { codecOf, type QueueEntry, type QueueLayout, type QueueOptions } from "./queue-layout.ts";
import { putItem } from "./put-item.ts";
import { takeClaim } from "./take-item.ts";
import { checked, callNames } from "../../client/session/call-options.ts";
import { checkSession } from "../shared/recipe-options.ts";

const priorityDefault = 100;
const putNames = { priority: true, ...callNames };

/** An item that this client has claimed. No other client gets it while the session is alive. */
export interface QueueItem<Value = Uint8Array> extends ClaimedItem<Value> {
  /** The priority with which the item was put into the queue. */
  readonly priority: number;
}

/** A queue whose items are processed even if a consumer dies. */
export interface Queue<Value = Uint8Array, Given = Data> {
  /**
   * Adds an item. `priority` is 0 to 999, default 100. Lower numbers come first. If the reply is lost, the item is
   * added again. So it may be there twice, but it is never lost. A reconnect, or another client that creates the queue
   * at the same time, can reorder puts that are in flight together. Await a put if the next one must follow it.
   */
  put(data: Given, options?: CallOptions & { readonly priority?: number }): Promise<void>;
  /** Waits for an item and claims it. If the client dies, another one gets the item. */
  take(options?: CallOptions): Promise<QueueItem<Value>>;
  /** Calls a handler for each item, with retries and dead letters. It continues in a renewed session. */
  consume(options: QueueConsumeOptions, handler: ItemHandler<Value>): QueueConsumer;
  /** Number of items that are not done, including claimed ones. */
  count(options?: CallOptions): Promise<number>;
}

const entryPattern = /^entry-(\d{3})-(?:attempt-(\d+)-(\d{15})-)?(-?\d{10})$/;

function parse(name: string): QueueEntry | undefined {
  const [, priority, attempt = 1, dueMs = 0, sequence] = entryPattern.exec(name) ?? [];
  if (priority === undefined) return undefined;
  return { name, rank: Number(priority), sequence: Number(sequence), dueMs: Number(dueMs), attempt: Number(attempt) };
}

function prefixOf(priority: number): string {
  return `entry-${String(priority).padStart(3, "0")}-`;
}

const nameOf: QueueLayout["nameOf"] = ({ rank, attempt }, due) => `${prefixOf(rank)}attempt-${attempt}-${due}-`;

/**
 * Creates a queue that processes each item at least once: by priority, and then in the order of arrival. It uses the
 * same nodes as kazoo's LockingQueue.
 *
 * Use it for thousands of items, not for millions, because each item is a znode.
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
 *
 * For items that you take yourself:
 *
 * - If the client is disconnected, a consumer keeps its claim while its session is alive. If the response to `put` is
 *   lost, the item is added again. So it may be there twice, but it is never lost.
 * - If the process is paused, another consumer may have claimed the item meanwhile. Then `done` fails with
 *   `lease-lost`, and the item is processed twice.
 * - If the session ends, other consumers get its items, with a higher `attempt`. Test it before the work, because an
 *   item may end each process that takes it.
 * - If another client has removed a claimed item, `done` and `retry` resolve. `retry` does not put the item back.
 * - If the session is renewed, a waiting `take` fails with `session-expired`. Call it again. A `put` that was not sent
 *   yet continues in the new session.
 */
export function createQueue(session: Session, path: string): Queue;
/** The same for values, which a codec converts. */
export function createQueue<Value>(session: Session, path: string, options: QueueOptions<Value>): Queue<Value, Value>;
export function createQueue(
  session: Session,
  path: string,
  queueOptions?: QueueOptions<unknown>,
): Queue<never, unknown> {
  checkArguments("createQueue", arguments, 3);
  checkSession("createQueue", session);
  const codec = codecOf("createQueue", queueOptions);
  const entries = childPath(path, "entries");
  const layout: QueueLayout = { session, path, what: `queue ${path}`, codec, parse, nameOf };
  const queue = checkMethods<Queue<never, unknown>>(
    "queue",
    {
      put: async (value, given) => {
        const { priority = priorityDefault, ...options } = checked("queue.put", given, putNames);
        checkNumber("priority", priority, kinds.count(0, 999), invalidOptions);
        await putItem(layout, { name: prefixOf(priority), value }, options);
      },
      take: async (options = {}) => {
        const claim = await takeClaim(layout, checked("queue.take", options));
        return Object.assign(itemOf(claim), { priority: claim.entry.rank });
      },
      consume: (options, handler) => consumeQueue(layout, options, handler),
      count: async (options) => (await childrenOf(session, entries, checked("queue.count", options))).length,
    },
    { counts: { put: 2, take: 1, count: 1 } },
  );
  acceptDeadLetters(queue, session, childPath(entries, prefixOf(priorityDefault)));
  return queue;
}
