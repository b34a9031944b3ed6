import { createMutex, kinds, raceAbort } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../../call-checks.ts";
import { inBackground } from "../../client/calls/background.ts";
import { asMaybeApplied, type CallWrites } from "../../client/calls/call-writes.ts";
import { whenWritable } from "../../client/calls/when-writable.ts";
import { isFinal } from "../../core/client/session-state.ts";
import type { CallOptions, Data, Session } from "../../client/session/session.ts";
import { copyData } from "../../client/calls/copy-data.ts";
import { CoordError } from "../../coord-error.ts";
import { parentOf } from "../../core/tree/zookeeper-path.ts";
import { abortOf, checkSession, hasCode, waitWithin, withLimits } from "../shared/recipe-options.ts";
import { deleteIfOwn, retry, whileSessionLasts } from "../shared/steps.ts";
import { warnWhenStopped } from "../shared/stop-warning.ts";
import { checked } from "../../client/session/call-options.ts";
import { Waiter } from "../shared/waiter.ts";
import { recipeNode } from "../../client/session/recipe-nodes.ts";

/** An ephemeral node that is created again whenever it is deleted. */
export interface PersistentNode extends AsyncDisposable {
  /** Path of the node. */
  readonly path: string;
  /** Resolves when the node exists for the first time. Rejects if it cannot be created. */
  readonly ready: Promise<void>;
  /** Resolves when the node is no longer kept alive: with the error, or undefined after `close`. */
  readonly stopped: Promise<CoordError | undefined>;
  /**
   * Replaces the data. After `close`, or while another session owns the node, it rejects with `lease-lost`. If it fails
   * before `close`, the node may still get the data when it is created again, so the error has `maybeApplied`.
   */
  set(data: Data, options?: CallOptions): Promise<void>;
  /**
   * Deletes the node. While no server answers, it resolves when the session is over, because the node is deleted then,
   * too: at the latest after 4/3 of the session timeout. With `timeoutMs` or `signal` it waits for less, and rejects.
   */
  close(options?: CallOptions): Promise<void>;
}

/** Options of persistent nodes. */
export interface PersistentNodeOptions {
  /**
   * True to replace such a node once, at the start. Use it if the node can only come from an earlier run of this
   * program. Default false: wait until the node is deleted.
   */
  readonly takeOver?: boolean;
}

/** Facts about the node of another session. */
export interface TakenNode {
  readonly owner: bigint;
  readonly data: Uint8Array;
}

/** Options for recipes that are built on this one. */
export interface KeptNodeOptions extends PersistentNodeOptions {
  /** Called when the node of another session is in the way. Returns true to replace it. */
  readonly onTaken?: (taken: TakenNode) => boolean;
}

/**
 * Keeps an ephemeral node alive while this process runs. The node is created again if somebody deletes it. If the
 * session is renewed, the new session creates it, too.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createPersistentNode } from "@tutti/coord/recipes";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * const node = createPersistentNode(session, "/workers/ann", "idle");
 * await node.ready;
 * console.log(await session.children("/workers")); // => [ 'ann' ]
 * await node.close();
 * await session.close();
 * await server.close();
 * ```
 *
 * `ready` and `set` continue in the new session. The recipe waits for a node of another session; `takeOver: true`
 * replaces that once, at the start. `set` writes only to its own node, unless a successor takes over in that moment.
 */
export function createPersistentNode(
  session: Session,
  path: string,
  data: Data,
  options: PersistentNodeOptions = {},
): PersistentNode {
  checkArguments("createPersistentNode", arguments, 4);
  checkSession("createPersistentNode", session);
  options ??= {};
  checkOptions("createPersistentNode", options, { takeOver: kinds.flag });
  return keepNodeAlive(session, path, data, options);
}

/** `createPersistentNode` for other recipes. */
export function keepNodeAlive(
  session: Session,
  path: string,
  data: Data,
  { takeOver = false, onTaken = () => takeOver }: KeptNodeOptions,
): PersistentNode {
  const stop = new AbortController();
  let content = copyData(data);
  const mutex = createMutex();
  const { promise: ready, resolve, reject } = Promise.withResolvers<void>();
  ready.catch(() => undefined);
  const keeper = new NodeKeeper(inBackground(session), path, {
    signal: stop.signal,
    content: () => content,
    onExists: resolve,
    onTaken,
  });
  const stopped = keeper.run().then(
    () => undefined,
    (thrown: unknown) => (stop.signal.aborted ? undefined : CoordError.from(thrown, "system-error")),
  );
  warnWhenStopped(session, `the persistent node ${path}`, { ready, stopped });
  void stopped.then((error) => {
    reject(error ?? new CoordError("closed", `node ${path}: closed before it was created`, { path }));
  });
  let closing: Promise<void> | undefined;
  const end = (): Promise<void> => {
    stop.abort();
    const owner = session.id;
    return whileSessionLasts(session, async () => {
      await stopped;
      await deleteIfOwn(session, path, owner);
    });
  };
  return {
    path,
    ready,
    stopped,
    set: (given, limits = {}) =>
      withLimits(
        checked("persistentNode.set", limits),
        { what: `set ${path}`, session, isWrite: true },
        async (signal, writes) => {
          const next = copyData(given);
          content = next;
          try {
            await ready;
            await mutex.run(() => retry(() => keeper.write(session, next, { signal, writes })));
          } catch (thrown) {
            const isNeverStored =
              stop.signal.aborted || isFinal(session.state) || hasCode(thrown, "invalid-options", "data-too-large");
            throw isNeverStored ? thrown : asMaybeApplied(thrown);
          }
        },
      ),
    close: (limits = {}) =>
      waitWithin((closing ??= end()), checked("persistentNode.close", limits), `close node ${path}`),
    [Symbol.asyncDispose]: () => (closing ??= end()),
  };
}

interface Keeping {
  readonly signal: AbortSignal;
  readonly content: () => Data;
  readonly onExists: () => void;
  readonly onTaken: (taken: TakenNode) => boolean;
}

/** Creates one node again whenever it is deleted. */
class NodeKeeper {
  readonly #session: Session;
  readonly #path: string;
  readonly #keeping: Keeping;
  /** Sessions of this client that owned the node. What is left of them may be replaced at once. */
  readonly #ownSessions = new Set<bigint>();
  #hasExisted = false;
  /** Resolves when `run` has next put the node in place, or found another owner. Rejects when `run` has ended. */
  #nextPass = createPass();

  constructor(session: Session, path: string, keeping: Keeping) {
    this.#session = session;
    this.#path = path;
    this.#keeping = keeping;
  }

  /** Runs until the signal aborts or the session ends. */
  async run(): Promise<void> {
    const { signal } = this.#keeping;
    for (;;) {
      const waiter = new Waiter(this.#session, signal, `node ${this.#path}`);
      try {
        const ensure = (): Promise<boolean> => this.#ensure(waiter);
        // At the start, `ready` reports a read-only server.
        const isInPlace = await (this.#hasExisted ? whenWritable(this.#session, ensure, signal) : ensure());
        if (!isInPlace) continue;
        this.#nextPass.resolve();
        this.#nextPass = createPass();
        await waiter.wait();
      } catch (thrown) {
        // A renewed session is not final. Its next calls wait for the new session.
        const canRetry = hasCode(thrown, "connection-lost", "node-exists", "no-node", "bad-version", "session-expired");
        if (canRetry && !isFinal(this.#session.state)) continue;
        this.#nextPass.reject(thrown);
        throw thrown;
      } finally {
        waiter.forget();
      }
    }
  }

  /**
   * Sets the data if the node belongs to this session. A write can name a version but no owner, so a gap remains: a
   * node that replaces this one between the check and the write is overwritten if it has the same version.
   */
  async write(
    session: Session,
    data: Data,
    { signal, writes }: { readonly signal: AbortSignal; readonly writes: CallWrites },
  ): Promise<void> {
    const closing = this.#keeping.signal;
    while (!closing.aborted) {
      const pass = this.#nextPass.promise;
      await session.sync(this.#path, { signal });
      const stat = await session.exists(this.#path, { signal });
      if (closing.aborted) break;
      if (stat?.ephemeralOwner !== session.id) {
        if (stat !== undefined && !this.#ownSessions.has(stat.ephemeralOwner))
          throw this.#lostError("another session owns the node");
        // `run` creates a missing node with the latest data, and so replaces that of an earlier session.
        await writes
          .track(raceAbort(pass, signal, () => abortOf(signal, `set ${this.#path}`)))
          .catch((thrown: unknown) => {
            if (!closing.aborted) throw thrown;
          });
        continue;
      }
      try {
        await writes.track(session.set(this.#path, data, { version: stat.version, signal }));
        return;
      } catch (thrown) {
        if (!hasCode(thrown, "bad-version", "no-node")) throw thrown;
      }
    }
    throw this.#lostError("close() was called");
  }

  #lostError(reason: string): CoordError {
    const path = this.#path;
    return new CoordError("lease-lost", `${path} was not updated, because ${reason}`, { path, operation: "set" });
  }

  /** Returns true if there is nothing to do until the node changes. */
  async #ensure(waiter: Waiter): Promise<boolean> {
    const { signal, content, onExists } = this.#keeping;
    const stat = await this.#session.exists(this.#path, { watch: waiter.at(this.#path), signal });
    const own = this.#session.id;
    if (stat === undefined) {
      await createWithParents(this.#session, this.#path, content(), signal);
      return false;
    }
    if (stat.ephemeralOwner === own) {
      this.#ownSessions.add(own);
      this.#hasExisted = true;
      onExists();
      return true;
    }
    if (!(await this.#mayReplace(stat.ephemeralOwner))) return true;
    // Both together, so that nobody else can create the node in between.
    await this.#session
      .transaction()
      .delete(this.#path, { version: stat.version })
      .create(this.#path, content(), recipeNode("ephemeral"))
      .commit({ signal });
    return false;
  }

  async #mayReplace(owner: bigint): Promise<boolean> {
    if (this.#ownSessions.has(owner)) return true;
    // Two programs that replace each other's node would never stop. So only a new one may do it.
    if (this.#hasExisted) return false;
    const found = await this.#session.get(this.#path, { signal: this.#keeping.signal }).catch((thrown: unknown) => {
      if (hasCode(thrown, "no-auth")) return undefined;
      throw thrown;
    });
    return this.#keeping.onTaken({ owner, data: found?.data ?? new Uint8Array(0) });
  }
}

function createPass(): PromiseWithResolvers<void> {
  const pass = Promise.withResolvers<void>();
  // Usually no write waits for it.
  pass.promise.catch(() => undefined);
  return pass;
}

async function createWithParents(session: Session, path: string, data: Data, signal: AbortSignal): Promise<void> {
  try {
    await session.create(path, data, { ...recipeNode("ephemeral"), signal });
  } catch (thrown) {
    if (!hasCode(thrown, "no-node")) throw thrown;
    await session.ensurePath(parentOf(path), { signal });
  }
}
