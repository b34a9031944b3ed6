import { kinds } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../../call-checks.ts";
import { inBackground } from "../../client/calls/background.ts";
import { copyData } from "../../client/calls/copy-data.ts";
import { withWrites } from "../../client/calls/call-writes.ts";
import type { DataCodec } from "../../client/session/codecs.ts";
import type { CallOptions, Session } from "../../client/session/session.ts";
import { CoordError } from "../../coord-error.ts";
import { checkSession, hasCode, throwIfAborted } from "../shared/recipe-options.ts";
import { ensureReliably, retry } from "../shared/steps.ts";
import { checked } from "../../client/session/call-options.ts";
import { checkCodec } from "../../client/session/check-codec.ts";

/** A value that all clients can read and change. */
export interface SharedValue<Value> {
  /** Returns undefined if the value was never set. Throws the codec's error if the data is invalid. */
  get(options?: CallOptions): Promise<Value | undefined>;
  /** Replaces the value. */
  set(value: Value, options?: CallOptions): Promise<void>;
  /**
   * Computes a new value from the current one and stores it. Repeats that if another client was faster. Fails with
   * `connection-lost` if the connection breaks before the reply, because the change may have been applied. If `change`
   * returns a promise, its result is stored.
   */
  update(change: (value: Value | undefined) => Value, options?: CallOptions): Promise<Value>;
  /** Yields the current value and then each new one. Of several quick changes, only the last one may be reported. */
  values(options?: { readonly signal?: AbortSignal }): AsyncIterable<Value | undefined>;
}

/**
 * Creates a value that all clients share, such as a configuration or a switch.
 *
 * ```ts
 * import { connect, json } from "@tutti/coord";
 * import { createSharedValue } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const limits = createSharedValue(session, "/config/limits", json<{ requests: number }>());
 * await limits.set({ requests: 10 });
 * await limits.update((value) => ({ requests: (value?.requests ?? 0) * 2 }));
 * for await (const value of limits.values()) {
 *   console.log(value?.requests); // => 20
 *   break;
 * }
 * await session.close();
 * await server.close();
 * ```
 *
 * An `update` whose response is lost fails with `connection-lost`, because it may have been applied. Reads and calls
 * that were not sent yet wait for a connection. They continue in a renewed session, and otherwise fail with
 * `session-expired`.
 */
export function createSharedValue<Value>(session: Session, path: string, codec: DataCodec<Value>): SharedValue<Value> {
  checkArguments("createSharedValue", arguments, 3);
  checkSession("createSharedValue", session);
  const read = async (reader: Session, options: CallOptions): Promise<Reading<Value>> => {
    try {
      const { data, stat } = await reader.get(path, options);
      // An empty node that was never set was created only as a parent, so it has no value yet.
      const hasValue = data.length > 0 || (stat.version !== 0 && hasEmptyValue(codec));
      if (hasValue) checkCodec(path, codec, "decode");
      return {
        value: hasValue ? codec.decode(data) : undefined,
        version: stat.version,
        mzxid: hasValue ? stat.mzxid : 0n,
      };
    } catch (thrown) {
      if (hasCode(thrown, "no-node")) return { value: undefined, version: -1, mzxid: 0n };
      throw thrown;
    }
  };
  return {
    get: async (options = {}) => (await read(session, checked("sharedValue.get", options))).value,
    set: (value, given) =>
      withWrites(async (writes) => {
        const options = checked("sharedValue.set", given);
        checkCodec(path, codec, "encode");
        const data = copyData(codec.encode(value));
        await ensureReliably(session, path, { ...options, writes });
        await writes.track(retry(() => session.set(path, data, options)));
      }),
    update: (change, given) =>
      withWrites(async (writes) => {
        const options = checked("sharedValue.update", given);
        checkCodec(path, codec, "encode");
        for (;;) {
          throwIfAborted(options.signal, "update");
          const { value, version } = await read(session, options);
          if (version < 0) {
            await ensureReliably(session, path, { ...options, writes });
            continue;
          }
          const next = await change(value);
          try {
            await writes.track(session.set(path, codec.encode(next), { ...options, version }));
            return next;
          } catch (thrown) {
            if (!hasCode(thrown, "bad-version", "no-node")) throw thrown;
          }
        }
      }),
    values: (options = {}) => {
      checkOptions("sharedValue.values", options, { signal: kinds.signal });
      return valuesOf(inBackground(session), { ...options, path, read });
    },
  };
}

/** True if the codec encodes a value as empty data, as `text` does with the empty string. */
function hasEmptyValue<Value>(codec: DataCodec<Value>): boolean {
  try {
    return codec.encode(codec.decode(new Uint8Array())).length === 0;
  } catch {
    return false;
  }
}

interface Reading<Value> {
  readonly value: Value | undefined;
  /** -1 if the node does not exist. */
  readonly version: number;
  /** zxid of the last change; 0n if the value was never set. */
  readonly mzxid: bigint;
}

interface Following<Value> {
  readonly path: string;
  readonly read: (session: Session, options: CallOptions) => Promise<Reading<Value>>;
  readonly signal?: AbortSignal;
}

async function* valuesOf<Value>(
  session: Session,
  { path, read, signal }: Following<Value>,
): AsyncGenerator<Value | undefined, void> {
  const limits = signal === undefined ? {} : { signal };
  let shown: bigint | undefined;
  try {
    for await (const { type } of session.watch(path, { initial: true, bufferMax: 1, ...limits })) {
      if (type === "childrenChanged") continue;
      const { value, mzxid } = await read(session, limits);
      if (mzxid === shown) continue;
      shown = mzxid;
      yield value;
    }
  } catch (thrown) {
    if (signal?.aborted === true && thrown instanceof CoordError && thrown.code === "aborted") return;
    throw thrown;
  }
}
