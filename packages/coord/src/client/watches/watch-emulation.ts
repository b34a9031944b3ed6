import { CoordError } from "../../coord-error.ts";
import type { WatchEvent } from "../../core/client/watch-registry.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import type { Stat } from "../../protocol/records.ts";
import { warnOfSession } from "../session/session-warnings.ts";
import type { Session } from "../session/session.ts";
import { isFinal } from "../../core/client/session-state.ts";

/** The methods of a session that the emulation uses. */
export type WatchedReads = Pick<Session, "exists" | "children" | "unwatch" | "state">;

export interface EmulationParts {
  readonly path: string;
  readonly recursive: boolean;
  readonly signal: AbortSignal | undefined;
  readonly push: (event: WatchEvent) => void;
  /** Called if the emulation cannot continue, because the session has ended or a read failed. */
  readonly fail: (thrown: unknown) => void;
}

/**
 * Emulates a persistent watch with one-shot watches, for servers before 3.6. Resolves when all watches are set.
 *
 * Each event is followed by a read, which sets the watch again. The result is compared with the last known state. So
 * several changes may be reported as one, but none is missed. For a recursive watch, each node has a data watch, which
 * reports its changes and its deletion, and a child watch, which reports new nodes.
 */
export async function emulateWatch(session: WatchedReads, parts: EmulationParts): Promise<Disposable> {
  const emulation = new Emulation(session, parts);
  try {
    await emulation.start();
  } catch (thrown) {
    emulation[Symbol.dispose]();
    throw thrown;
  }
  return emulation;
}

class Emulation implements Disposable {
  readonly #session: WatchedReads;
  readonly #parts: EmulationParts;
  /** Existing nodes with their last known Stat; undefined if not read yet. */
  readonly #known = new Map<string, Stat | undefined>();
  /** The latest read of each node. An event makes a read in flight stale. */
  readonly #reading = new Map<string, symbol>();
  /** Paths at which this emulation has watches. */
  readonly #watched = new Set<string>();
  /** False during the first reads. Their results are not reported as changes. */
  #isStarted = false;
  #isDisposed = false;

  constructor(session: WatchedReads, parts: EmulationParts) {
    this.#session = session;
    this.#parts = parts;
  }

  async start(): Promise<void> {
    await this.#readNode(this.#parts.path);
    this.#isStarted = true;
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    for (const path of this.#watched) this.#forget(path);
  }

  readonly #push = (type: WatchEvent["type"], path: string): void => {
    // A real recursive watch reports no `childrenChanged` events, only those of the nodes.
    if (!this.#isStarted || (this.#parts.recursive && type === "childrenChanged")) return;
    this.#parts.push({ type, path });
  };

  readonly #onNode = ({ type, path }: WatchEvent): void => {
    this.#reading.delete(path);
    if (this.#isDisposed) return;
    if (type === "deleted") {
      this.#reportDeleted(path);
      // If the node is created again, the child watch of its parent reports that. Only the root needs its own watch.
      if (path !== this.#parts.path) return this.#forget(path);
    } else if (type === "created") {
      this.#known.set(path, undefined);
      this.#push("created", path);
    } else {
      this.#push(type, path);
    }
    this.#runAsync(this.#readNode(path));
  };

  readonly #onChildren = ({ type, path }: WatchEvent): void => {
    // The data watch reports the deletion, too.
    if (this.#isDisposed || type === "deleted") return;
    this.#push("childrenChanged", path);
    this.#runAsync(this.#readChildren(path));
  };

  #runAsync(step: Promise<void>): void {
    step.catch((thrown: unknown) => {
      if (!this.#isDisposed) this.#parts.fail(thrown);
    });
  }

  #reportDeleted(path: string): void {
    if (!this.#known.delete(path)) return;
    this.#push("deleted", path);
  }

  /** Reads a node, sets its data watch and reports the differences to the last known state. */
  async #readNode(path: string): Promise<void> {
    const { signal } = this.#parts;
    const reading = Symbol(path);
    this.#reading.set(path, reading);
    const stat = await this.#retry(() => this.#session.exists(path, { watch: this.#onNode, signal }));
    if (this.#isDisposed) return this.#session.unwatch(path, this.#onNode);
    if (this.#reading.get(path) !== reading) return;
    this.#reading.delete(path);
    this.#watched.add(path);
    if (stat === undefined) {
      this.#reportDeleted(path);
      // If the node is created again, the child watch of its parent reports that.
      if (path !== this.#parts.path) this.#forget(path);
      return;
    }
    const before = this.#known.get(path);
    const isRecreated = before !== undefined && before.czxid !== stat.czxid;
    if (isRecreated) this.#reportDeleted(path);
    if (!this.#known.has(path)) this.#push("created", path);
    this.#known.set(path, stat);
    // A new node has no child watch yet.
    if (before === undefined || isRecreated) await this.#readChildren(path);
  }

  /** Reads the children and sets the child watch. With `recursive`, new children are reported and watched. */
  async #readChildren(path: string): Promise<void> {
    const { signal } = this.#parts;
    let names: readonly string[];
    try {
      names = await this.#retry(() => this.#session.children(path, { watch: this.#onChildren, signal }));
    } catch (thrown) {
      // The data watch reports the deletion.
      if (thrown instanceof CoordError && thrown.code === "no-node") return;
      if (!(thrown instanceof CoordError) || thrown.code !== "no-auth" || path === this.#parts.path) throw thrown;
      // An unreadable node does not end a persistent watch, either.
      if ((this.#known.get(path)?.numChildren ?? 0) > 0)
        warnOfSession(
          this.#session,
          "TUTTI_OPERATION",
          `the watch of ${this.#parts.path} misses the children of nodes that this session may not read`,
        );
      return;
    }
    if (this.#isDisposed) return this.#session.unwatch(path, this.#onChildren);
    this.#watched.add(path);
    if (!this.#parts.recursive) return;
    const unknown = names.map((name) => childPath(path, name)).filter((child) => !this.#known.has(child));
    for (const child of unknown) {
      this.#known.set(child, undefined);
      this.#push("created", child);
    }
    await Promise.all(unknown.map((child) => this.#readNode(child)));
  }

  #forget(path: string): void {
    this.#watched.delete(path);
    this.#session.unwatch(path, this.#onNode);
    this.#session.unwatch(path, this.#onChildren);
  }

  async #retry<T>(read: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await read();
      } catch (thrown) {
        // The next call waits for a connection or the next session.
        const code = thrown instanceof CoordError ? thrown.code : undefined;
        const isRenewed = code === "session-expired" && !isFinal(this.#session.state);
        if (!(code === "connection-lost" || isRenewed) || this.#isDisposed) throw thrown;
      }
    }
  }
}
