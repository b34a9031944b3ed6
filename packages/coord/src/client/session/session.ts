import type { EventEmitter } from "eventemitter3";
import type { CoordError } from "../../coord-error.ts";
import type { Acl, Stat } from "../../protocol/records.ts";
import type { ClientInfo } from "../../protocol/responses.ts";
import type { DataCodec } from "./codecs.ts";
import type { CreateMode } from "./create-mode.ts";
import type { SessionEvents, SessionState } from "../../core/client/session-state.ts";
import type { Transaction } from "./transaction.ts";
import type { WatchCallback, WatchEvent } from "../../core/client/watch-registry.ts";

/** The data of a node: bytes, text in UTF-8, or null. */
export type Data = Uint8Array | string | null;

/** Limits of one call. */
export interface CallOptions {
  /** Aborting the signal ends the call. */
  readonly signal?: AbortSignal | undefined;
  /** Limit for the whole call in ms. Default: no limit while the session is alive. */
  readonly timeoutMs?: number | undefined;
}

/** Properties of a new node. */
export interface CreateOptions extends CallOptions {
  /** Default `persistent`. */
  readonly mode?: CreateMode;
  /** Default: the ACL of the session. See `ConnectOptions.acl`. */
  readonly acl?: readonly Acl[];
}

/** Options of `Session.create`. */
export interface ProtectedCreateOptions extends CreateOptions {
  /**
   * True to create exactly one node, even if the response is lost. The name of the node gets a unique prefix like
   * Curator's, `_c_` + UUID + `-`, so that the node is found after a reconnect. Default false.
   */
  readonly isProtected?: boolean;
  /**
   * True to create missing parents, too, as `ensurePath` does. Default false: a missing parent is a `no-node` error.
   */
  readonly parents?: boolean;
}

/** Makes a write conditional on the node's version. */
export interface VersionOptions extends CallOptions {
  /** The expected version. Default -1: any version. */
  readonly version?: number;
}

/** Sets a one-shot watch with a read. */
export interface WatchOptions extends CallOptions {
  /** Called once, when the result of the read changes or the node is deleted. */
  readonly watch?: WatchCallback;
}

/** A new node. The path of a sequential node includes its number. */
export interface Created {
  /** Path of the node. */
  readonly path: string;
  /** Metadata of the node. */
  readonly stat: Stat;
}

/** Data and metadata of a node. */
export interface NodeData {
  /** Empty if the node has no data. */
  readonly data: Uint8Array;
  /** Metadata of the node. */
  readonly stat: Stat;
}

/** One read of a `multiRead`: the data of a node, or the names of its children. */
export type MultiReadItem = { readonly get: string } | { readonly children: string };

/** The results of a `multiRead`, in the order of its reads. */
export type MultiReadResults<Reads extends readonly MultiReadItem[]> = {
  readonly [K in keyof Reads]: (Reads[K] extends { readonly get: string } ? NodeData : readonly string[]) | CoordError;
};

/** A change at or below a path. `resync`: the connection was interrupted, so changes may be missing. */
export type WatchedChange = WatchEvent | { readonly type: "resync"; readonly path: string };

/** The part of an event emitter for listeners. */
export type EventSource<Events extends object> = Pick<EventEmitter<Events>, "on" | "once" | "off">;

/**
 * A session with an ensemble of Tutti or Apache ZooKeeper.
 *
 * Calls are processed in order. While there is no connection, they wait for the next one. If the connection breaks,
 * reads in flight are repeated. Writes in flight reject with `connection-lost`, because they may have been applied.
 *
 * Each error is a `CoordError`. Every call to the server can reject with `session-expired`, `closed`, `timeout` or
 * `aborted`, and with `invalid-path` if it has a path. The examples of the members start with:
 *
 * ```ts setup
 * import { acls, connect, CoordError, text } from "@tutti/coord";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server);
 * await session.create("/app", "v1");
 * // Each example continues here.
 * await session.close();
 * await server.close();
 * ```
 */
export interface Session extends AsyncDisposable {
  /**
   * Subscribes to changes of the session's state.
   * @example
   * const states: string[] = [];
   * session.events.on("state", ({ to }) => states.push(to));
   * await session.close();
   * states; // => ["closed"]
   */
  readonly events: EventSource<SessionEvents>;
  /**
   * The state of the session and its connection.
   * @example
   * session.state; // => "connected"
   */
  readonly state: SessionState;
  /**
   * The id that the ensemble gave the session. 0n before the first connection.
   * @example
   * const { stat } = await session.create("/me", null, { mode: "ephemeral" });
   * stat.ephemeralOwner === session.id; // => true
   */
  readonly id: bigint;
  /**
   * The session timeout that was negotiated with the server. `Infinity` in a shared directory.
   * @example
   * session.timeoutMs; // => 10000
   */
  readonly timeoutMs: number;
  /**
   * The latest zxid that this session has seen.
   * @example
   * const stat = await session.set("/app", "v2");
   * session.lastZxid === stat.mzxid; // => true
   */
  readonly lastZxid: bigint;

  /**
   * Creates a node, and returns its path and metadata.
   * @param path Absolute path of the node.
   * @param data Bytes, or a string that is stored as UTF-8. Default: no data.
   * @param options Mode, ACL, creation of parents, and the limits of the call.
   * @throws `node-exists` if the path exists, `no-node` if its parent does not, `no-children-for-ephemerals` if the
   *   parent is ephemeral.
   * @throws `connection-lost` if the response is lost. The write may have been applied.
   * @example
   * (await session.create("/app/job-", "x", { mode: "persistentSequential" })).path;
   * // => "/app/job-0000000000"
   */
  create(path: string, data?: Data, options?: ProtectedCreateOptions): Promise<Created>;
  /**
   * Deletes a node without children.
   * @param path Absolute path of the node.
   * @param options The expected `version`, and the limits of the call.
   * @throws `no-node`, `not-empty` if it has children, `bad-version` if it has another version.
   * @throws `connection-lost` if the response is lost. The write may have been applied.
   * @example
   * await session.delete("/app", { version: 0 });
   * await session.exists("/app"); // => undefined
   */
  delete(path: string, options?: VersionOptions): Promise<void>;
  /**
   * Returns the metadata of a node. undefined: it does not exist. A watch also reports its creation.
   * @param path Absolute path of the node.
   * @param options A one-shot `watch`, and the limits of the call.
   * @throws `session-expired`, `closed`, `timeout` or `aborted`.
   * @example
   * (await session.exists("/app"))?.version; // => 0
   */
  exists(path: string, options?: WatchOptions): Promise<Stat | undefined>;
  /**
   * Reads the data and the metadata of a node.
   * @param path Absolute path of the node.
   * @param options A one-shot `watch`, and the limits of the call.
   * @throws `no-node` if the node does not exist, `no-auth` if its ACL forbids the call.
   * @example
   * const { data, stat } = await session.get("/app");
   * [new TextDecoder().decode(data), stat.version]; // => ["v1", 0]
   */
  get(path: string, options?: WatchOptions): Promise<NodeData>;
  /**
   * Reads the data of a node and decodes it.
   * @param path Absolute path of the node.
   * @param codec `text`, `json(…)`, or a codec of your own.
   * @param options A one-shot `watch`, and the limits of the call.
   * @throws `no-node` if the node does not exist, `no-auth` if its ACL forbids the call.
   * @throws `malformed-record` if the codec rejects the data.
   * @example
   * await session.getAs("/app", text); // => "v1"
   */
  getAs<Value>(path: string, codec: DataCodec<Value>, options?: WatchOptions): Promise<Value>;
  /**
   * Replaces the data of a node, and returns its new metadata.
   * @param path Absolute path of the node.
   * @param data Bytes, or a string that is stored as UTF-8.
   * @param options The expected `version`, and the limits of the call.
   * @throws `no-node`, `bad-version` if the node has another version, `data-too-large` if the data exceeds the limit.
   * @throws `connection-lost` if the response is lost. The write may have been applied.
   * @example
   * (await session.set("/app", "v2", { version: 0 })).version; // => 1
   */
  set(path: string, data: Data, options?: VersionOptions): Promise<Stat>;
  /**
   * Returns the names of the children, in no particular order.
   * @param path Absolute path of the node.
   * @param options A one-shot `watch`, and the limits of the call.
   * @throws `no-node` if the node does not exist, `no-auth` if its ACL forbids the call.
   * @example
   * await session.create("/app/a");
   * await session.children("/app"); // => ["a"]
   */
  children(path: string, options?: WatchOptions): Promise<readonly string[]>;
  /**
   * Reads the ACL and the metadata of a node.
   * @param path Absolute path of the node.
   * @param options `signal` and `timeoutMs`.
   * @throws `no-node` if the node does not exist, `no-auth` if its ACL forbids the call.
   * @example
   * (await session.getAcl("/app")).acl;
   * // => [{ perms: 31, scheme: "world", id: "anyone" }]
   */
  getAcl(path: string, options?: CallOptions): Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat }>;
  /**
   * Replaces the ACL of a node. `version` refers to the version of the ACL, `stat.aversion`.
   * @param path Absolute path of the node.
   * @param acl The new entries.
   * @param options The expected `version`, and the limits of the call. A `Stat` gives its `aversion`.
   * @throws `no-node`, `no-auth` without the admin permission, `invalid-acl`, `bad-version`.
   * @example
   * (await session.setAcl("/app", acls.readOnly)).aversion; // => 1
   */
  setAcl(path: string, acl: readonly Acl[], options?: VersionOptions): Promise<Stat>;
  /**
   * Brings the connected server up to date. Later reads of this session see all writes that ended before this call.
   * @param path Default: the root.
   * @param options `signal` and `timeoutMs`.
   * @throws `session-expired`, `closed`, `timeout` or `aborted`.
   * @example
   * await session.sync();
   * await session.getAs("/app", text); // => "v1"
   */
  sync(path?: string, options?: CallOptions): Promise<void>;
  /**
   * Starts a list of writes that `commit` applies together or not at all. ZooKeeper: `multi`.
   * Each method returns a new transaction, so chain the calls or assign their results.
   * @example
   * const [created] = await session.transaction().create("/app/a").set("/app", "v2").commit();
   * created.path; // => "/app/a"
   */
  transaction(): Transaction;
  /**
   * Reads several nodes at one moment. Each read has its own result or error.
   * @param reads `{ get: path }` for data, `{ children: path }` for names.
   * @param options `signal` and `timeoutMs`.
   * @throws `session-expired`, `closed`, `timeout` or `aborted`.
   * @example
   * const [names, missing] = await session.multiRead([{ children: "/app" }, { get: "/none" }]);
   * [names, missing instanceof CoordError && missing.code]; // => [[], "no-node"]
   */
  multiRead<const Reads extends readonly MultiReadItem[]>(
    reads: Reads,
    options?: CallOptions,
  ): Promise<MultiReadResults<Reads>>;
  /**
   * Returns the paths of this session's ephemeral nodes below `prefix`.
   * @param prefix The start of the paths. Default: the root.
   * @param options `signal` and `timeoutMs`.
   * @throws `unimplemented` on ZooKeeper before 3.6.
   * @example
   * await session.create("/app/me", null, { mode: "ephemeral" });
   * await session.ephemerals("/app"); // => ["/app/me"]
   */
  ephemerals(prefix?: string, options?: CallOptions): Promise<readonly string[]>;
  /**
   * Counts all nodes below the path.
   * @param path Absolute path of the node.
   * @param options `signal` and `timeoutMs`.
   * @throws `no-node` if the node does not exist, `no-auth` if its ACL forbids the call.
   * @example
   * await session.ensurePath("/app/a/b");
   * await session.descendantCount("/app"); // => 2
   */
  descendantCount(path: string, options?: CallOptions): Promise<number>;
  /**
   * Returns the identities that the server knows for this session.
   * @param options `signal` and `timeoutMs`.
   * @throws `unimplemented` on ZooKeeper before 3.7.
   * @example
   * session.addAuth("digest", "ada:secret");
   * (await session.whoAmI()).find((one) => one.authScheme === "digest");
   * // => { authScheme: "digest", user: "ada" }
   */
  whoAmI(options?: CallOptions): Promise<readonly ClientInfo[]>;
  /**
   * Authenticates now and after each reconnect. For `digest`, the credential is `user:password`. If the server rejects
   * it, the session ends.
   * @param scheme The scheme of the server, such as `digest`.
   * @param credential The secret in the form of that scheme.
   * @example
   * session.addAuth("digest", "ada:secret");
   * (await session.create("/private", "x", { acl: acls.creatorOnly })).path;
   * // => "/private"
   */
  addAuth(scheme: string, credential: string): void;
  /**
   * Reads the ensemble's configuration: one server per line, and then its version.
   * @param options A one-shot `watch`, and the limits of the call.
   * @throws `session-expired`, `closed`, `timeout` or `aborted`.
   * @example
   * (await session.config()).data instanceof Uint8Array; // => true
   */
  config(options?: WatchOptions): Promise<NodeData>;
  /**
   * Changes the servers of the ensemble, and returns the new configuration.
   *
   * `reconfig` returns when a quorum of the old servers and a quorum of the new ones have the change. It fails with
   * `new-config-no-quorum` if too few of the new servers are in sync with the leader. In that case, add the new server
   * as an `observer` first. This is always necessary if you go from one server to two.
   *
   * @param change Servers that join or leave, or the whole new list.
   * @param options `signal` and `timeoutMs`.
   * @throws `reconfig-disabled`, `no-auth`, `bad-version`, `new-config-no-quorum` or `reconfig-in-progress`.
   * @example
   * // This server was started without `reconfigEnabled`.
   * await session.reconfig({ leaving: "3" }).catch((error: CoordError) => error.code);
   * // => "reconfig-disabled"
   */
  reconfig(change: ReconfigChange, options?: CallOptions): Promise<NodeData>;

  /**
   * Iterates over all changes at a path, and below it if `recursive` is true. The watch exists during the iteration.
   *
   * After a reconnect, the first change is a `resync`: changes may be missing, so read the nodes again. At most
   * `bufferMax` changes are buffered for a slow reader. Then one `resync` replaces them.
   *
   * Servers before 3.6 have no persistent watches. There, one-shot watches emulate them: several changes may be
   * reported as one, and `recursive` reads the whole subtree at the start.
   *
   * An abort of the `signal` of `session.watch` removes the watch. The loop gets the changes that were already queued,
   * and then throws `aborted`.
   *
   * @param path Absolute path of the node.
   * @param options `initial`, `recursive`, `bufferMax` and `signal`.
   * @throws `session-expired` if the session ends during the iteration.
   * @example
   * const seen: string[] = [];
   * for await (const change of session.watch("/app", { initial: true })) {
   *   seen.push(change.type);
   *   if (change.type !== "resync") break;
   *   await session.set("/app", "v2");
   * }
   * seen; // => ["resync", "dataChanged"]
   */
  watch(path: string, options?: PersistentWatchOptions): AsyncIterable<WatchedChange>;

  /**
   * Removes a one-shot watch. The server forgets it, too, once no other callback of this session needs it.
   * @param path Absolute path of the node.
   * @param callback The function that was passed as `watch`.
   * @example
   * let calls = 0;
   * const watch = () => void (calls += 1);
   * await session.get("/app", { watch });
   * session.unwatch("/app", watch);
   * await session.set("/app", "v2");
   * calls; // => 0
   */
  unwatch(path: string, callback: WatchCallback): void;

  /**
   * Creates the node and all missing parents, without data.
   * @param path Absolute path of the node.
   * @param options The ACL of the new nodes, and the limits of the call.
   * @throws `no-auth` if an ACL forbids a create, `no-children-for-ephemerals` if a parent is ephemeral.
   * @example
   * await session.ensurePath("/app/a/b");
   * await session.children("/app/a"); // => ["b"]
   */
  ensurePath(path: string, options?: Pick<CreateOptions, "acl" | "signal" | "timeoutMs">): Promise<void>;
  /**
   * Sets the data of a node. Creates the node if it does not exist.
   * @param path Absolute path of the node.
   * @param data Bytes, or a string that is stored as UTF-8.
   * @param options Mode and ACL of a new node, and the limits of the call.
   * @throws `no-auth` if an ACL forbids the write.
   * @example
   * await session.createOrSet("/app/mode", "fast");
   * await session.getAs("/app/mode", text); // => "fast"
   */
  createOrSet(path: string, data: Data, options?: CreateOptions): Promise<void>;
  /**
   * Replaces the data by the result of `change`. If another client wrote first, it reads again and repeats `change`.
   * @param path Absolute path of the node.
   * @param change Returns the new data. It may be called several times.
   * @param options `signal` and `timeoutMs`.
   * @throws `no-node` if the node does not exist, `no-auth` if its ACL forbids the call.
   * @throws `connection-lost` if the response is lost. The write may have been applied.
   * @example
   * await session.update("/app", ({ data }) => `${text.decode(data)}.1`);
   * await session.getAs("/app", text); // => "v1.1"
   */
  update(path: string, change: (node: NodeData) => Data | Promise<Data>, options?: CallOptions): Promise<Stat>;
  /**
   * Deletes a node and all nodes below it, in several transactions. If it may not read or delete a node, it deletes the
   * others, and then rejects with `no-auth`. After another error, any part of the subtree can be left.
   * @param path Absolute path of the node.
   * @param options `signal` and `timeoutMs`.
   * @throws `no-auth` if an ACL protects a node of the subtree.
   * @example
   * await session.ensurePath("/app/a/b");
   * await session.deleteRecursive("/app");
   * await session.exists("/app"); // => undefined
   */
  deleteRecursive(path: string, options?: CallOptions): Promise<void>;

  /**
   * Returns this session with another default ACL for the nodes that it creates. A recipe that gets it uses the ACL for
   * all of its nodes. Both objects share the connection, the events and `close`.
   * @param acl The ACL of new nodes.
   * @example
   * await session.withAcl(acls.readOnly).create("/fixed");
   * (await session.getAcl("/fixed")).acl;
   * // => [{ perms: 1, scheme: "world", id: "anyone" }]
   */
  withAcl(acl: readonly Acl[]): Session;

  /**
   * Resolves when the session is connected. Rejects if it has ended.
   * @param options `signal` and `timeoutMs`.
   * @throws `session-expired`, `auth-failed` or `closed` if the session has ended; `timeout` or `aborted`.
   * @example
   * await session.connected({ timeoutMs: 5000 });
   * session.state; // => "connected"
   */
  connected(options?: CallOptions): Promise<void>;
  /**
   * Ends the session and deletes its ephemeral nodes at once. Later calls have no effect.
   * @example
   * await session.close();
   * session.state; // => "closed"
   */
  close(): Promise<void>;
}

/** Options of a persistent watch. */
export interface PersistentWatchOptions {
  /** True to start with a `resync` as soon as the watch is set. A read after it misses no change. Default false. */
  readonly initial?: boolean;
  /** True to report changes below the path, too. Default false. */
  readonly recursive?: boolean;
  /** Aborting it removes the watch. The loop gets the changes that were already queued, and then throws `aborted`. */
  readonly signal?: AbortSignal;
  /** Maximum number of buffered changes, default 10 000. */
  readonly bufferMax?: number;
}

/** A change of the ensemble's servers. See `Session.reconfig`. */
export interface ReconfigChange {
  /** Servers to add, separated by commas: `server.4=10.0.0.4:2888:3888:participant;2181`. */
  readonly joining?: string;
  /** Numbers of the servers to remove, separated by commas. */
  readonly leaving?: string;
  /** All servers of the new configuration, instead of `joining` and `leaving`. */
  readonly newMembers?: string;
  /** The expected version of the configuration. Default: any version. */
  readonly fromVersion?: bigint;
}
