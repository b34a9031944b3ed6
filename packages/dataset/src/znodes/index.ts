/**
 * Streams from and to znodes, with a session of `@tutti/coord`.
 *
 * @module
 */
import { checkArguments } from "../base/call-checks.ts";
import type { TriggerFunction } from "../frame/streams/stream-query.ts";
import { News } from "../streaming/sources/news.ts";
import type { ZnodeClient } from "./znode-client.ts";

export type { ZnodeChange, ZnodeClient, ZnodeData, ZnodeTransaction, ZnodeWatchOptions } from "./znode-client.ts";
export { znodeColumns, znodeSource, type ZnodeShape, type ZnodeSourceOptions } from "./znode-source.ts";
export { znodeSink, type ZnodeSink, type ZnodeSinkOptions } from "./znode-sink.ts";

/** Returns a trigger that starts a batch after each change at or below a node. */
export function onChange(client: ZnodeClient, path: string): TriggerFunction {
  checkArguments("onChange", arguments, 2);
  let watch: { readonly closing: AbortController; readonly news: News; readonly ready: Promise<void> } | undefined;
  let failure: { readonly error: unknown } | undefined;
  let queryCount = 0;
  const start = (): NonNullable<typeof watch> => {
    const closing = new AbortController();
    const news = new News();
    const ready = Promise.withResolvers<void>();
    const follow = async (): Promise<void> => {
      let isSet = false;
      // The first change says that the watch is set.
      for await (const _change of client.watch(path, { initial: true, recursive: true, signal: closing.signal })) {
        if (isSet) news.notify();
        isSet = true;
        ready.resolve();
      }
    };
    failure = undefined;
    void follow()
      .catch((error: unknown) => {
        if (!closing.signal.aborted) failure = { error };
        news.notify();
      })
      .finally(ready.resolve);
    return { closing, news, ready: ready.promise };
  };
  const next = async (signal: AbortSignal): Promise<void> => {
    const { news } = (watch ??= start());
    await news.changed(signal);
    if (failure !== undefined) throw failure.error;
    if (!signal.aborted) news.clear();
  };
  return Object.assign(next, {
    async open() {
      queryCount += 1;
      await (watch ??= start()).ready;
    },
    async close() {
      queryCount = Math.max(0, queryCount - 1);
      if (queryCount > 0) return;
      watch?.closing.abort();
      watch = undefined;
    },
  });
}
