/**
 * Streams from and to znodes, with a session of `@tutti/coord`.
 *
 * @module
 */
import { struct, t, type Int, type Struct } from "../frame/schema.ts";
import type { Timestamp } from "../frame/rows/values.ts";
import type { ZnodeClient } from "./znode-client.ts";

export type { ZnodeChange, ZnodeClient, ZnodeData, ZnodeTransaction, ZnodeWatchOptions } from "./znode-client.ts";
export { znodeSource, type ZnodeSourceOptions } from "./znode-source.ts";
export { znodeSink, type ZnodeSink, type ZnodeSinkOptions } from "./znode-sink.ts";

/** The columns of {@link znodeSource}. `value` is the data of a child as text. */
export type ZnodeShape = {
  readonly name: string;
  readonly value: string;
  readonly version: Int;
  readonly changedAt: Timestamp;
};

/** Declares the columns of {@link znodeSource}. */
export const znodeColumns: Struct<ZnodeShape> = struct({
  name: t.string,
  value: t.string,
  version: t.int,
  changedAt: t.timestamp,
});

/** Returns a trigger that starts a batch after each change at or below a node. */
export function onChange(client: ZnodeClient, path: string): (signal: AbortSignal) => Promise<void> {
  const closing = new AbortController();
  let changes: AsyncIterator<unknown> | undefined;
  let next: Promise<unknown> | undefined;
  return async (signal) => {
    changes ??= client.watch(path, { initial: false, recursive: true, signal: closing.signal })[Symbol.asyncIterator]();
    next ??= changes.next();
    const aborted = new Promise<"aborted">((resolve) =>
      signal.addEventListener("abort", () => resolve("aborted"), { once: true }),
    );
    if ((await Promise.race([next, aborted])) !== "aborted") next = undefined;
  };
}
