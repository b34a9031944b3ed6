import { showValue } from "@tutti/stdx";
import type { CallOptions, Data, Session } from "../client/session.ts";
import { CoordError } from "../coord-error.ts";
import { childPath } from "../core/zookeeper-path.ts";
import { type ClaimedItem, claimItem, keepUnlessAborted } from "./claimed-item.ts";
import { hasCode, withLimits } from "./recipe-options.ts";
import { childrenOf, retry, Waiter } from "./steps.ts";
import { checked, callNames } from "../client/call-options.ts";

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

const entryPattern = /^entry-(\d{15})-(-?\d{10})$/;
const delayMsMax = 100 * 365 * 24 * 3_600_000;

function dueMsOf(name: string): number {
  return Number(entryPattern.exec(name)?.[1]);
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
  const entries = childPath(path, "entries");
  const taken = childPath(path, "taken");
  return {
    put: async (data, given) => {
      const { delayMs = 0, ...options } = checked("delayQueue.put", given, putNames);
      if (!(delayMs >= 0 && delayMs <= delayMsMax)) {
        throw new CoordError(
          "invalid-options",
          `delayMs must be a number from 0 to ${delayMsMax}, got ${showValue(delayMs)}`,
        );
      }
      const name = `entry-${String(Math.ceil(Date.now() + delayMs)).padStart(15, "0")}-`;
      const mode = "persistentSequential";
      const create = (): Promise<unknown> => session.create(childPath(entries, name), data, { ...options, mode });
      await retry(create).catch(async (thrown: unknown) => {
        if (!hasCode(thrown, "no-node")) throw thrown;
        await retry(() => session.ensurePath(entries, options));
        await retry(create);
      });
    },
    take: (options = {}) =>
      withLimits(checked("delayQueue.take", options), { what: `delay queue ${path}`, session }, async (signal) => {
        await retry(() => session.ensurePath(entries));
        await retry(() => session.ensurePath(taken));
        for (;;) {
          const waiter = new Waiter(session, signal, `delay queue ${path}`);
          try {
            const item = await takeDue(session, { entries, taken, waiter, signal });
            if (item !== undefined) return item;
            await waiter.wait();
          } finally {
            waiter.forget();
          }
        }
      }),
    count: async (options) => (await childrenOf(session, entries, checked("delayQueue.count", options))).length,
  };
}

interface Taking {
  readonly entries: string;
  readonly taken: string;
  readonly waiter: Waiter;
  readonly signal: AbortSignal;
}

/**
 * Claims the first available item. undefined if there is none. Then the waiter wakes up when the next one may be
 * available.
 */
async function takeDue(session: Session, { entries, taken, waiter, signal }: Taking): Promise<ClaimedItem | undefined> {
  const names = await session.children(entries, { watch: waiter.at(entries), signal });
  const claimed = new Set(await session.children(taken, { watch: waiter.at(taken), signal }));
  // Sorting the names gives the order: first the time, then the number.
  for (const name of names.filter((one) => entryPattern.test(one) && !claimed.has(one)).toSorted()) {
    const leftMs = dueMsOf(name) - Date.now();
    if (leftMs > 0) {
      waiter.after(leftMs);
      return undefined;
    }
    const item = await claimItem(session, { entry: childPath(entries, name), lock: childPath(taken, name) });
    if (item === undefined) continue;
    await keepUnlessAborted(item, signal);
    return item;
  }
  return undefined;
}
