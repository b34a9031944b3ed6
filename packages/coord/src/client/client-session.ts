import { messageOf, showValue } from "@tutti/stdx";
import { checkMethods } from "../call-checks.ts";
import { CoordError } from "../coord-error.ts";
import { specialPaths } from "../core/tree/zookeeper-path.ts";
import { errorCodes } from "../protocol/error-codes.ts";
import type { MultiOp, MultiReadOp } from "../protocol/multi-request.ts";
import type { RequestType } from "../protocol/opcodes.ts";
import type { Acl, Stat } from "../protocol/records.ts";
import type { Request, RequestBodies } from "../protocol/requests.ts";
import type { ClientInfo, ResponseBodies } from "../protocol/responses.ts";
import { acls, checkAcl } from "./session/acls.ts";
import { inheritBackground, isInBackground, withBackground } from "./calls/background.ts";
import { asMaybeApplied, withWrites } from "./calls/call-writes.ts";
import { validatePath, withChroot, withoutChroot } from "./session/client-path.ts";
import { checkCodec } from "./session/check-codec.ts";
import type { DataCodec } from "./session/codecs.ts";
import { copyData } from "./calls/copy-data.ts";
import { createOrSet, createWithParents, ensurePath, update } from "./calls/composite-calls.ts";
import { flagsOf } from "./session/create-mode.ts";
import { deleteRecursive } from "./calls/delete-recursive.ts";
import { leavesOutcomeOpen } from "./calls/pending-call.ts";
import { watchChanges } from "./watches/persistent-watch.ts";
import { createProtected } from "./calls/protected-create.ts";
import { methodOf, refusalOf } from "./session/refusal.ts";
import { registerInternals } from "./session/session-warnings.ts";
import type {
  CallOptions,
  Created,
  CreateOptions,
  Data,
  EventSource,
  MultiReadItem,
  MultiReadResults,
  NodeData,
  PersistentWatchOptions,
  ProtectedCreateOptions,
  ReconfigChange,
  Session,
  VersionOptions,
  WatchedChange,
  WatchOptions,
} from "./session/session.ts";
import { versionOf } from "./session/version-of.ts";
import type { WireSession } from "./connection/wire-session.ts";
import { Transaction } from "./session/transaction.ts";
import { isConnected, type SessionEvents, type SessionState } from "../core/client/session-state.ts";
import type { WatchCallback, WatchKind } from "../core/client/watch-registry.ts";
import {
  callNames,
  checkCall,
  checked,
  checkedVersion,
  checkedWatch,
  createNames,
  ensurePathNames,
  persistentWatchNames,
  protectedCreateNames,
  reconfigNames,
} from "./session/call-options.ts";
import { isOwnEphemeral } from "./session/recipe-nodes.ts";

/** Space for the path and the other fields of a request. */
const overheadBytes = 4096;
const encoder = new TextEncoder();
const nothing = new Uint8Array(0);
/** The operations of transactions that create an ephemeral node of the program. */
const ownEphemerals = new WeakSet<MultiOp>();

/** Translates the calls of a session into requests. `WireSession` sends them and matches the replies. */
export class ClientSession implements Session {
  readonly #wire: WireSession;
  readonly #chroot: string;
  readonly #dataBytesMax: number;
  readonly #acl: readonly Acl[];

  constructor(wire: WireSession, acl: readonly Acl[] = acls.open) {
    this.#wire = wire;
    this.#acl = acl;
    for (const key of [this, wire.events]) registerInternals(key, wire);
    this.#chroot = wire.chroot;
    this.#dataBytesMax = wire.options.frameBytesMax - overheadBytes;
  }

  get events(): EventSource<SessionEvents> {
    return this.#wire.events;
  }

  get state(): SessionState {
    return this.#wire.state;
  }

  get id(): bigint {
    return this.#wire.sessionId;
  }

  get timeoutMs(): number {
    return this.#wire.timeoutMs;
  }

  get lastZxid(): bigint {
    return this.#wire.lastZxid;
  }

  async create(path: string, data: Data = null, given?: ProtectedCreateOptions): Promise<Created> {
    const options = given ?? {};
    if (options.parents || options.isProtected) {
      const {
        isProtected = false,
        parents = false,
        ...rest
      } = checked("session.create", options, protectedCreateNames);
      return parents
        ? createWithParents(inheritBackground(this), path, copyData(data), { ...rest, isProtected })
        : createProtected(inheritBackground(this), path, copyData(data), rest);
    }
    checkCall("session.create", options, protectedCreateNames);
    const { type, ...op } = this.#createOp(path, data, options);
    const creating = this.#do(type as "create2", op as RequestBodies["create2"], options);
    if (isOwnEphemeral(options)) this.#wire.renewal.trackOwnNode(creating.then(() => true));
    const { path: made, stat } = await creating;
    return { path: this.#shown(made), stat };
  }

  async delete(path: string, given?: VersionOptions): Promise<void> {
    const options = checkedVersion("session.delete", given);
    await this.#do("delete", { path: this.#path(path, "delete"), version: versionOf(options) }, options);
  }

  async exists(path: string, given?: WatchOptions): Promise<Stat | undefined> {
    const options = checkedWatch("session.exists", given);
    const real = this.#path(path, "exists");
    const kindOf = (err: number): WatchKind => (err === errorCodes.noNode ? "exist" : "data");
    const watches = (err: number): boolean => err === errorCodes.ok || err === errorCodes.noNode;
    const found = await this.#read("exists", real, { ...options, path, kindOf, watches });
    return found?.stat;
  }

  async get(path: string, given?: WatchOptions): Promise<NodeData> {
    const options = checkedWatch("session.get", given);
    return this.#getData(this.#path(path, "get"), path, options);
  }

  async getAs<Value>(path: string, codec: DataCodec<Value>, given?: WatchOptions): Promise<Value> {
    const options = checkedWatch("session.getAs", given);
    const { data } = await this.#getData(this.#path(path, "get"), path, options);
    checkCodec(path, codec, "decode");
    try {
      return codec.decode(data);
    } catch (thrown) {
      const message = messageOf(thrown);
      throw new CoordError("malformed-record", `get ${path}: ${message}`, { path, operation: "get", cause: thrown });
    }
  }

  async set(path: string, data: Data, given?: VersionOptions): Promise<Stat> {
    const options = checkedVersion("session.set", given);
    const body = {
      path: this.#path(path, "set"),
      data: this.#bytes(data, path, "set"),
      version: versionOf(options),
    };
    return (await this.#do("setData", body, options)).stat;
  }

  async children(path: string, given?: WatchOptions): Promise<readonly string[]> {
    const options = checkedWatch("session.children", given);
    const real = this.#path(path, "children");
    const found = await this.#read("getChildren2", real, { ...options, path, kindOf: () => "child" });
    return found?.children ?? [];
  }

  async getAcl(path: string, options?: CallOptions): Promise<{ readonly acl: readonly Acl[]; readonly stat: Stat }> {
    checkCall("session.getAcl", options, callNames);
    return this.#do("getAcl", { path: this.#path(path, "getAcl") }, options);
  }

  async setAcl(path: string, acl: readonly Acl[], given?: VersionOptions): Promise<Stat> {
    const options = checkedVersion("session.setAcl", given);
    // The `version` of a `Stat` is that of the data.
    const expected = "aversion" in options ? { version: (options as Stat).aversion } : options;
    const body = { path: this.#path(path, "setAcl"), acl, version: versionOf(expected) };
    return (await this.#do("setAcl", body, options)).stat;
  }

  async sync(path: string = "/", options?: CallOptions): Promise<void> {
    checkCall("session.sync", options, callNames);
    await this.#do("sync", { path: this.#path(path, "sync") }, options);
  }

  transaction(): Transaction {
    const isBackground = isInBackground();
    return new Transaction({
      createOp: (path, data, options) => {
        const op = this.#createOp(path, data, options);
        if (isOwnEphemeral(options)) ownEphemerals.add(op);
        return op;
      },
      path: (path, operation) => this.#path(path, operation),
      bytes: (data, path, operation) => this.#bytes(data, path, operation),
      shown: (path) => this.#shown(path),
      send: async (ops, options) => {
        const sending = withBackground(isBackground, () => this.#do("multi", { ops }, options));
        if (ops.some((op) => ownEphemerals.has(op)))
          this.#wire.renewal.trackOwnNode(sending.then(({ results }) => results.every(({ type }) => type !== "error")));
        return (await sending).results;
      },
    });
  }

  async multiRead<const Reads extends readonly MultiReadItem[]>(
    reads: Reads,
    options?: CallOptions,
  ): Promise<MultiReadResults<Reads>> {
    checkCall("session.multiRead", options, callNames);
    const ops = reads.map((one): MultiReadOp => {
      return "get" in one
        ? { type: "getData", path: this.#path(one.get, "multiRead"), watch: false }
        : { type: "getChildren", path: this.#path(one.children, "multiRead"), watch: false };
    });
    const { results } = await this.#do("multiRead", { ops }, options);
    return results.map((result, index) => {
      if (result.type === "error") return refusalOf("multiRead", result.err, this.#shown(ops[index]?.path ?? ""));
      if (result.type === "getData") return { data: result.data ?? nothing, stat: result.stat };
      return result.type === "getChildren" ? result.children : undefined;
    }) as unknown as MultiReadResults<Reads>;
  }

  async ephemerals(prefix: string = "/", options?: CallOptions): Promise<readonly string[]> {
    checkCall("session.ephemerals", options, callNames);
    const prefixPath = this.#path(prefix, "ephemerals");
    const { ephemerals } = await this.#do("getEphemerals", { prefixPath }, options);
    return ephemerals.map((path) => this.#shown(path));
  }

  async descendantCount(path: string, options?: CallOptions): Promise<number> {
    checkCall("session.descendantCount", options, callNames);
    const body = { path: this.#path(path, "descendantCount") };
    return (await this.#do("getAllChildrenNumber", body, options)).totalNumber;
  }

  async whoAmI(options?: CallOptions): Promise<readonly ClientInfo[]> {
    checkCall("session.whoAmI", options, callNames);
    return (await this.#do("whoAmI", {}, options)).clientInfo;
  }

  addAuth(scheme: string, credential: string): void {
    this.#wire.addAuth({ authType: 0, scheme, auth: encoder.encode(credential) });
  }

  async config(given?: WatchOptions): Promise<NodeData> {
    const options = checkedWatch("session.config", given);
    // The configuration node is outside of every chroot.
    return this.#getData(specialPaths.config, specialPaths.config, { ...options, operation: "config" });
  }

  async reconfig(change: ReconfigChange, options?: CallOptions): Promise<NodeData> {
    checkCall("session.reconfig", options, callNames);
    checkCall("session.reconfig: the change", change, reconfigNames);
    const { joining = null, leaving = null, newMembers = null, fromVersion = -1n } = change;
    if (typeof fromVersion !== "bigint") {
      throw new CoordError("invalid-options", `fromVersion must be a bigint, got ${showValue(fromVersion)}`);
    }
    const body = { joining, leaving, newMembers, curConfigId: fromVersion };
    const { data, stat } = await this.#do("reconfig", body, options);
    return { data: data ?? nothing, stat };
  }

  unwatch(path: string, callback: WatchCallback): void {
    const real = this.#path(path, "unwatch");
    for (const kind of ["data", "exist", "child"] as const) this.#wire.watches.remove(kind, real, callback);
  }

  watch(path: string, options: PersistentWatchOptions = {}): AsyncGenerator<WatchedChange, void> {
    checkCall("session.watch", options, persistentWatchNames);
    return watchChanges({ session: this, wire: this.#wire, path, isBackground: isInBackground() }, options ?? {});
  }

  ensurePath(path: string, options: Pick<CreateOptions, "acl" | "signal" | "timeoutMs"> = {}): Promise<void> {
    const given = checked("session.ensurePath", options, ensurePathNames);
    return withWrites((writes) => ensurePath(inheritBackground(this), path, { ...given, writes }));
  }

  createOrSet(path: string, data: Data, options: CreateOptions = {}): Promise<void> {
    const given = checked("session.createOrSet", options, createNames);
    return createOrSet(inheritBackground(this), path, copyData(data), given);
  }

  update(path: string, change: (node: NodeData) => Data | Promise<Data>, options?: CallOptions): Promise<Stat> {
    return update(inheritBackground(this), path, change, checked("session.update", options));
  }

  deleteRecursive(path: string, options?: CallOptions): Promise<void> {
    return deleteRecursive(inheritBackground(this), path, checked("session.deleteRecursive", options));
  }

  withAcl(acl: readonly Acl[]): Session {
    return new ClientSession(this.#wire, acl);
  }

  async connected(options: CallOptions = {}): Promise<void> {
    checkCall("session.connected", options, callNames);
    if (isConnected(this.state)) return;
    // Every call waits for a connection. This one is the cheapest.
    await this.#wire.call({ type: "exists", path: "/", watch: false }, { ...options, operation: "connect" });
  }

  close(): Promise<void> {
    return this.#wire.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #createOp(path: string, data: Data, { mode = "persistent", acl = this.#acl }: CreateOptions): MultiOp {
    const flags = flagsOf(mode);
    // The path of a sequential node may end with a slash. Then its name is only the number.
    const checked = path.endsWith("/") && flags !== 0 ? `${path}0` : path;
    validatePath(checked, "create");
    checkAcl(acl, path, "create");
    const body = { path: withChroot(this.#chroot, path), data: this.#bytes(data, path, "create"), acl, flags };
    if (typeof mode !== "string") return { type: "createTtl", ...body, ttlMs: BigInt(mode.ttlMs) };
    return { type: mode === "container" ? "createContainer" : "create2", ...body };
  }

  #path(path: string, operation: string): string {
    validatePath(path, operation);
    return withChroot(this.#chroot, path);
  }

  #shown(path: string): string {
    return withoutChroot(this.#chroot, path) ?? path;
  }

  #bytes(data: Data, path: string, operation: string): Uint8Array | null {
    const copy = copyData(data);
    const bytes = typeof copy === "string" ? encoder.encode(copy) : copy;
    if (bytes !== null && !(bytes instanceof Uint8Array)) {
      const message = `${operation} ${path}: data must be a string, a Uint8Array or null, got ${typeof data}`;
      throw new CoordError("invalid-options", message, { path, operation });
    }
    if (bytes !== null && bytes.length > this.#dataBytesMax) {
      const message = `${operation} ${path}: data of ${bytes.length} bytes exceeds the limit of ${this.#dataBytesMax}`;
      throw new CoordError("data-too-large", message, { path, operation });
    }
    return bytes;
  }

  async #do<K extends RequestType>(type: K, body: RequestBodies[K], options?: CallOptions): Promise<ResponseBodies[K]> {
    const request = { type, ...body } as Request;
    const path = "path" in request ? this.#shown(request.path) : undefined;
    const { err, body: answer } = await this.#wire.call(request, { ...options, path });
    if (err !== errorCodes.ok) {
      const refusal = refusalOf(methodOf(type), err, path);
      throw leavesOutcomeOpen(request, err) ? asMaybeApplied(refusal) : refusal;
    }
    return answer as ResponseBodies[K];
  }

  async #getData(
    real: string,
    path: string,
    options: WatchOptions & { readonly operation?: string },
  ): Promise<NodeData> {
    const found = await this.#read("getData", real, { ...options, path, kindOf: () => "data" });
    if (found === undefined) throw refusalOf("get", errorCodes.noNode, path);
    return { data: found.data ?? nothing, stat: found.stat };
  }

  /**
   * Sends a read that may set a watch. undefined for an error that `watches` accepts, because the watch is set all the
   * same.
   */
  async #read<K extends "exists" | "getData" | "getChildren2">(
    type: K,
    real: string,
    { path, watch, kindOf, watches = (err) => err === errorCodes.ok, ...options }: WatchedRead,
  ): Promise<ResponseBodies[K] | undefined> {
    const onAnswer = (err: number): void => {
      if (watch === undefined || !watches(err)) return;
      this.#wire.watches.add(kindOf(err), real, watch);
    };
    const request = { type, path: real, watch: watch !== undefined } as Request & { readonly path: string };
    const callOptions = { ...options, path, onAnswer };
    const { err, body } = await (watch === undefined
      ? this.#wire.call(request, callOptions)
      : this.#wire.callWithWatch(type === "getChildren2" ? "child" : "data", request, callOptions));
    if (!watches(err)) throw refusalOf(options.operation ?? methodOf(type), err, path);
    return body as ResponseBodies[K] | undefined;
  }
}

interface WatchedRead extends WatchOptions {
  /** The path as the caller gave it. */
  readonly path: string;
  readonly operation?: string;
  readonly kindOf: (err: number) => WatchKind;
  /** True for result codes after which the server has set the watch. Default: only success. */
  readonly watches?: (err: number) => boolean;
}

checkMethods("session", ClientSession.prototype, {
  counts: { create: 3, sync: 2, ephemerals: 2, watch: 2, ensurePath: 2, createOrSet: 3, connected: 1, close: Infinity },
});
