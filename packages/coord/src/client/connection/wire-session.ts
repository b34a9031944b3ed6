// A session outlives its connections. This file keeps its calls and watches correct while connections come and go.
// `ConnectionLife` decides when to dial, ping and give up. `FrameChannel` delivers the frames of one connection.
//
// A call waits in `#unsent` until the connection is ready, and then in `#sent` until its response arrives. Its request
// has a number, the xid, which the response repeats. Suppose that `get("/a")` and `set("/b")` are in flight when the
// connection breaks:
// 1. `#interrupt` returns the `get` to the front of `#unsent`, because a read is safe to repeat. The `set` fails with
//    `connection-lost`, because the server may have applied it. New calls wait in `#unsent`.
// 2. The client dials the next server, and sends the session's id, its password and the last zxid that it has seen.
// 3. When a server has accepted the session, `#resume` authenticates. `#sendAll` then sets the watches again, sends the
//    waiting calls, and lets each loop over a persistent watch report a `resync`.
// If the session has expired instead, the waiting calls fail. If it renews itself, they wait for a new session,
// except for the writes of tasks whose leases the expiry has ended (`holder-tasks.ts`).
//
// Invariants:
// - A server responds in the order of the requests, so each response belongs to the first call in `#sent`. An aborted
//   call keeps its place there. A response with another xid ends the connection.
// - `#inFlightBytes` is the size of the requests in `#sent`.
// - Both queues together have at most `callsMax` calls, besides the background calls of recipes (`background.ts`).
//
// A shared directory has other rules, because its host changes whenever the process of the host ends:
// - Writes are repeated too. A write keeps its xid, by which the next host recognizes it and applies it only once.
// - So only new writes get the next xid. Reads have xid 0.
// - A write waits for the reads just before it. Otherwise a repeated read could show that later write.
import { createPrng, type EventNames, guardListeners, messageOf } from "@tutti/stdx";
import { EventEmitter } from "eventemitter3";
import { inMicrotask } from "../calls/real-timers.ts";
import { CoordError, invalidOptions, type CoordErrorCode } from "../../coord-error.ts";
import { errorCodes } from "../../protocol/error-codes.ts";
import { ConnectionReport } from "./connection-report.ts";
import { ConnectionLife, type LifeEffect, type LifeInput } from "../../core/client/connection-life.ts";
import { isFinal, type SessionEvents, type SessionState } from "../../core/client/session-state.ts";
import { type ServerWatchKind, WatchRegistry } from "../../core/client/watch-registry.ts";
import type { ByteChannel } from "../../ports/byte-channel.ts";
import { decodeConnectResponse, encodeConnectRequest } from "../../protocol/connect.ts";
import { xids } from "../../protocol/opcodes.ts";
import { type AuthRequest, encodeRequest, type Request } from "../../protocol/requests.ts";
import { decodeReplyHeader, decodeWatcherEvent } from "../../protocol/responses.ts";
import { isInBackground, withBackground } from "../calls/background.ts";
import { CallQueue } from "../calls/call-queue.ts";
import { outsideHolderTasks } from "../calls/holder-tasks.ts";
import { FrameChannel } from "./frame-channel.ts";
import { withoutChroot } from "../session/client-path.ts";
import type { ResolvedConnectOptions } from "./connect-options.ts";
import type { ClientClock } from "../calls/client-clock.ts";
import type { DirectoryLink } from "./directory-link.ts";
import { Fifo } from "../../core/fifo.ts";
import { PendingCall, type Reply, type WireCallOptions } from "../calls/pending-call.ts";
import { probeServer } from "./probe-server.ts";
import { type SaslClient, beginSaslClient } from "./sasl-client.ts";
import { ShortWait } from "@tutti/link/short-wait";
import { Renewal } from "./renewal.ts";

const eventNames: EventNames<SessionEvents> = { owner: "a session", toError: invalidOptions, names: { state: true } };

const int32Max = 0x7fff_ffff;
/** A timer that is later than this was delayed because the process was blocked. */
const lateMs = 20;
/** Maximum time to wait for the server when a session is closed. */
const closeMsMax = 2000;
/** Pause before a background call is repeated after a transient error of the server. */
const repeatMs = 100;

/**
 * Maximum size of the requests in flight. Later calls wait in the client. Otherwise a ping could wait too long behind
 * them, and the session would become uncertain.
 */
const inFlightBytesMax = 8 * 1024 * 1024;

/** The servers of a session, and the way to reach them. */
export interface WireTarget {
  readonly chroot: string;
  readonly hostCount: number;
  readonly dial: (host: number) => ByteChannel;
  readonly clock: ClientClock;
  /** Name of a host for messages, such as `10.0.0.1:2181`. */
  readonly nameOf?: (host: number) => string;
  /** Set for a shared directory. */
  readonly directory?: DirectoryLink;
  /** True if the only server has stopped for good. */
  readonly hasStopped?: () => boolean;
}

/** Executes the effects of `ConnectionLife`, and matches replies with calls. */
export class WireSession {
  readonly events: EventEmitter<SessionEvents> = guardListeners(new EventEmitter(), eventNames, () => {
    if (this.#isDormant) this.#clock.soon(() => this.#resumeIfUsed());
  });
  /** Prefix for all paths of the caller; empty for none. */
  readonly chroot: string;
  readonly watches: WatchRegistry = new WatchRegistry((path, type) => this.#removeWatch(path, type));
  readonly options: ResolvedConnectOptions;
  /** undefined: the session is with servers. */
  readonly directory: DirectoryLink | undefined;
  readonly renewal: Renewal;
  readonly #life: ConnectionLife;
  readonly #dialHost: (host: number) => ByteChannel;
  readonly #clock: ClientClock;
  readonly #auths: AuthRequest[] = [];
  readonly #unsent = new CallQueue();
  readonly #sent = new CallQueue();
  /** A failed call frees its place at once, unless it is in flight: its response still has to be matched. */
  readonly #onFail = (call: PendingCall): void => this.#unsent.remove(call);
  #inFlightBytes = 0;
  #isLastSentRead = false;
  readonly #shortWait = new ShortWait(() => this.#sent.length === 1);
  /** Called after each connect or reconnect. Changes may have been missed. */
  readonly resumed: Set<() => void> = new Set<() => void>();
  #channel: FrameChannel | undefined;
  #sasl: SaslClient | undefined;
  #isReady = false;
  /**
   * True from the removal of the directory until the session is used, because the program may have removed it for good.
   */
  #isDormant = false;
  #stopProbe: (() => void) | undefined;
  #xid = 0;
  #cancelTimer: (() => void) | undefined;
  /** True from an expiry until a server accepts the next session. */
  #isRenewing = false;
  #cancelRenewalLimit: (() => void) | undefined;
  readonly #report: ConnectionReport;
  #closing: Promise<void> | undefined;
  #leaving: Promise<void> | undefined;
  /**
   * True once a server has rejected a persistent watch. It stays true for this session, because each attempt costs a
   * connection.
   */
  lacksPersistentWatches = false;
  /** The same for the removal of watches, which servers before 3.5 lack. */
  #lacksWatchRemoval = false;
  #emittedState: SessionState = "connecting";
  /** Send times of the pings in flight. A reply proves the time of its own ping, not of a later one. */
  #pings = new Fifo<number>();

  constructor(options: ResolvedConnectOptions, target: WireTarget) {
    const { chroot, hostCount, dial, clock, nameOf, directory, hasStopped } = target;
    this.#report = new ConnectionReport(options.logger, nameOf ?? (() => "the server"));
    this.chroot = chroot;
    this.options = options;
    this.#dialHost = dial;
    this.#clock = clock;
    this.directory = directory;
    const renewal = (this.renewal = new Renewal(options.renew, hasStopped));
    this.#life = new ConnectionLife({
      ...options,
      hostCount,
      directory,
      prng: createPrng(options.seed),
      get renew() {
        return renewal.isOn;
      },
    });
  }

  get state(): SessionState {
    return this.#life.state;
  }

  get sessionId(): bigint {
    return this.#life.sessionId;
  }

  get timeoutMs(): number {
    return this.#life.timeoutMs;
  }

  get lastZxid(): bigint {
    return this.#life.lastZxid;
  }

  /** See `ConnectionLife`. */
  get isOverdue(): boolean {
    return this.#life.isOverdue;
  }

  /** See `ConnectionLife.isProvenAt`. */
  get isProven(): boolean {
    return this.#life.isProvenAt(this.#clock.monotonicMs());
  }

  /** The error of the last attempt to connect. undefined while the session is connected. */
  get lastCause(): Error | undefined {
    return this.#report.cause;
  }

  /** Name of the server or host of the last attempt to connect. */
  get serverName(): string {
    return this.#report.serverName;
  }

  /** The reason for the state `refused`. */
  get refusal(): string {
    return this.#report.refusal;
  }

  start(): void {
    this.#step({ kind: "start" });
  }

  call(request: Request, options: WireCallOptions = {}): Promise<Reply> {
    const reply = new Promise<Reply>((resolve, reject) => {
      const context = { resolve, reject, clock: this.#clock, isBackground: isInBackground(), onFail: this.#onFail };
      this.#enqueue(new PendingCall(request, context, options));
    });
    this.directory?.onCall?.(reply);
    return reply;
  }

  #enqueue(call: PendingCall): void {
    if (call.isSettled) return;
    const rejection = this.#rejection();
    if (rejection !== undefined) return call.fail(...rejection);
    if (this.#failIfLeaseExpired(call)) return;
    const { callsMax } = this.options;
    if (!call.isBackground && this.#unsent.foregroundCount + this.#sent.foregroundCount >= callsMax)
      return call.fail("overloaded", `too many pending calls (callsMax is ${callsMax})`);
    this.#unsent.push(call);
    if (this.#isReady) return this.#sendWaiting();
    this.#resumeIfUsed();
    this.#limitRenewal();
  }

  /** Fails a write whose task holds a lease of an earlier session. Returns true if it has done so. */
  #failIfLeaseExpired(call: PendingCall): boolean {
    if (call.leases === undefined || call.leases.length === 0) return false;
    const lost = call.leases.find(({ events, owner }) => events === this.events && owner !== this.sessionId);
    if (lost === undefined) return false;
    const problem = `the session has expired, so this task has lost its lease ${lost.path}`;
    call.fail("lease-lost", `${problem}; end the task, and acquire the lease again`);
    return true;
  }

  /** Only with `renew: true` do the program's calls wait for a new session without a limit. */
  #limitRenewal(): void {
    if (!this.#isRenewing || isFinal(this.state)) {
      this.#cancelRenewalLimit?.();
      this.#cancelRenewalLimit = undefined;
      return;
    }
    const { renew, connectTimeoutMs, unref } = this.options;
    if (renew === true || this.#unsent.foregroundCount === 0) return;
    const failCalls = (): void => {
      this.#cancelRenewalLimit = undefined;
      const problem = `the session has expired, and no server has accepted a new one within ${connectTimeoutMs} ms`;
      for (const call of this.#unsent.takeAll()) {
        if (call.isBackground) this.#unsent.push(call);
        else call.fail("session-expired", `${problem}; try again, or use renew: true to wait`, this.#report.cause);
      }
    };
    this.#cancelRenewalLimit ??= this.#clock.after(connectTimeoutMs, failCalls, { unref });
  }

  /** Sends a request that sets a watch. If the call ends before its reply, the watch is removed from the server. */
  callWithWatch(
    kind: ServerWatchKind,
    request: Request & { readonly path: string },
    options: WireCallOptions,
  ): Promise<Reply> {
    const end = this.watches.beginRequest(kind, request.path);
    const reply = this.call(request, options);
    reply.then(
      () => end(true),
      () => end(false),
    );
    return reply;
  }

  /**
   * This is no call: `callsMax` must not reject it, and it is not repeated, because a server's watches end with the
   * connection.
   */
  #removeWatch(path: string, watcherType: number): void {
    if (!this.#isReady || this.#closing !== undefined || this.#lacksWatchRemoval) return;
    const frame = encodeRequest(xids.setWatches, { type: "removeWatches", path, watcherType });
    // Its reply does not prove that the session is alive, so it must not postpone a ping.
    if (frame.length - 4 <= this.options.frameBytesMax) this.#channel?.send(frame);
  }

  /** Ends the leases at once, because the only server has closed and its successor may end the session. */
  serverClosed(): void {
    this.#report.serverClosed();
    this.#step({ kind: "doubt" });
  }

  addAuth(auth: AuthRequest): void {
    this.#auths.push(auth);
    if (this.#isReady) this.#sendAuth(auth);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    if (this.#isReady) {
      // If the server does not reply, the session ends there by its timeout. Do not wait for that.
      const timeoutMs = Math.min(this.timeoutMs / 3, closeMsMax);
      await withBackground(true, () => this.call({ type: "closeSession" }, { timeoutMs })).catch(() => undefined);
    }
    this.#step({ kind: "end", state: "closed" });
    await this.#leaving;
  }

  /** Returns the error for all calls of a session that has ended; undefined while it lives. */
  #rejection(): [CoordErrorCode, string] | undefined {
    const { state } = this;
    if (state === "closed") return ["closed", "the session was closed"];
    if (state === "refused") return [this.#report.refusalCode, this.#report.refusal];
    if (state === "expired") return ["session-expired", `the session has expired; ${this.renewal.explainEnd()}`];
    return undefined;
  }

  #sendWaiting(): void {
    while (this.#inFlightBytes < inFlightBytesMax) {
      const call = this.#unsent.first;
      if (call === undefined) return;
      // If a new host had to repeat that read, it could already have this write.
      if (this.directory !== undefined && !call.isRead && this.#isLastSentRead && this.#sent.length > 0) return;
      this.#unsent.remove(call);
      this.#send(call);
    }
  }

  #send(call: PendingCall): void {
    const xid = this.#xidOf(call);
    const frame = this.#encode(call, xid);
    if (frame === undefined) return;
    const { frameBytesMax } = this.options;
    if (frame.length - 4 > frameBytesMax) {
      call.fail("data-too-large", `request of ${frame.length - 4} bytes exceeds frameBytesMax (${frameBytesMax})`);
      return;
    }
    call.xid = xid;
    call.sentMs = this.#clock.monotonicMs();
    call.frameBytes = frame.length;
    this.#inFlightBytes += frame.length;
    this.#sent.push(call);
    this.#isLastSentRead = call.isRead;
    this.#life.sent(call.sentMs);
    this.directory?.announce(call.request);
    this.#channel?.send(frame);
    this.#shortWait.begin();
  }

  /** In a directory, only new writes count, so that the host can tell a repeated one by its xid. */
  #xidOf(call: PendingCall): number {
    if (this.directory !== undefined && (call.isRead || call.xid >= 0)) return Math.max(call.xid, 0);
    return (this.#xid = this.#xid === int32Max ? 1 : this.#xid + 1);
  }

  /** Encodes a call. If an argument has a wrong type, only this call fails. */
  #encode(call: PendingCall, xid: number): Uint8Array | undefined {
    try {
      return encodeRequest(xid, call.request);
    } catch (thrown) {
      const reason = messageOf(thrown);
      call.fail("invalid-options", `an argument has the wrong type: ${reason}`, thrown);
      return undefined;
    }
  }

  #step(input: LifeInput): void {
    const effects = this.#life.step(input, this.#clock.monotonicMs());
    const isExpired = effects.some((effect) => effect.kind === "state" && effect.state === "expired");
    if (input.kind === "connectResponse" && isExpired) this.#report.endedByServer(this.directory !== undefined);
    if (isExpired && this.directory !== undefined) this.#failRepeatedWrites();
    if (input.kind === "tick" && effects.some(({ kind }) => kind === "drop")) this.#report.timedOut();
    const isAccepted = effects.some(({ kind }) => kind === "resume");
    if (isAccepted) this.#report.accepted();
    this.#isRenewing = (this.#isRenewing || isExpired) && !isAccepted;
    this.#perform(effects);
    this.#limitRenewal();
    this.#armTimer();
  }

  /** A renewed session must not repeat the writes of the last one, and counts its own from the start. */
  #failRepeatedWrites(): void {
    this.#xid = 0;
    for (const call of [...this.#sent.takeAll(), ...this.#unsent.takeAll()]) {
      if (call.isSettled) continue;
      if (call.isRead && !isFinal(this.state)) this.#unsent.push(call);
      else
        call.fail("session-expired", "the session has ended, because files of its directory were removed or replaced");
    }
  }

  #perform(effects: readonly LifeEffect[]): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case "dial":
          this.#dial(effect.host);
          break;
        case "greet":
          this.#channel?.send(encodeConnectRequest(effect.request));
          break;
        case "ping":
          this.#pings.push(this.#clock.monotonicMs());
          this.#channel?.send(encodeRequest(xids.ping, { type: "ping" }));
          break;
        case "closeAbandoned":
          this.#channel?.send(encodeRequest(1, { type: "closeSession" }));
          break;
        case "probe":
          this.#probe(effect.host);
          break;
        case "drop":
          this.#drop();
          break;
        case "interrupt":
          this.#interrupt();
          break;
        case "resume":
          this.#resume();
          break;
        case "state":
          this.#emitState(effect.state);
          break;
      }
    }
  }

  #emitState(to: SessionState): void {
    const from = this.#emittedState;
    this.#emittedState = to;
    const reason = this.#report.changed(to, this.timeoutMs);
    // Listeners run later, so that their exceptions cannot interrupt the session.
    outsideHolderTasks(() => inMicrotask(() => this.events.emit("state", { from, to, reason })));
    // Leases end in those listeners, before the host frees their locks.
    if (isFinal(this.state)) this.#leaving ??= Promise.resolve().then(() => this.directory?.leave());
  }

  #armTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    const { deadlineMs } = this.#life;
    if (deadlineMs === undefined) return;
    const clock = this.#clock;
    const delayMs = Math.max(1, Math.ceil(deadlineMs - clock.monotonicMs()));
    const onTimer = (): void => {
      const tick = (): void => this.#step({ kind: "tick" });
      // After a stall of the process, read the data in the socket first. It may show that the server is alive.
      if (clock.monotonicMs() - deadlineMs > lateMs) clock.soon(tick);
      else tick();
    };
    this.#cancelTimer = clock.after(delayMs, onTimer, { unref: this.options.unref });
  }

  #dial(host: number): void {
    this.#channel = new FrameChannel(this.#dialHost(host), this.options.replyBytesMax, {
      opened: () => this.#step({ kind: "opened" }),
      frame: (payload) => this.#handleFrame(payload),
      lost: (cause) => this.#connectionLost(cause),
    });
    this.#report.dialed(host);
    this.#pings = new Fifo<number>();
    this.#channel.open();
  }

  #probe(host: number): void {
    this.#stopProbe = probeServer({ channel: this.#dialHost(host), clock: this.#clock }, (isWritable) => {
      this.#stopProbe = undefined;
      this.#step({ kind: "probed", host, isWritable });
    });
  }

  #drop(): void {
    this.#stopProbe?.();
    this.#stopProbe = undefined;
    const channel = this.#channel;
    this.#channel = undefined;
    this.#isReady = false;
    if (this.#life.state === "closed") channel?.close();
    else channel?.destroy();
  }

  #connectionLost(cause: Error | undefined): void {
    const isPlain = cause === undefined || (cause instanceof CoordError && cause.code === "connection-lost");
    const isMove = isPlain && this.directory?.hasBegunAlone === true;
    if (!isMove) this.#report.lost(cause);
    this.#drop();
    if (this.renewal.isOn && this.directory?.startsOver() === true) {
      this.#report.vanished();
      this.#step({ kind: "vanished" });
      this.#isDormant = true;
      // Leases first remove their listeners and abort their reads.
      this.#clock.soon(() => this.#resumeIfUsed());
      return;
    }
    if (isMove) return this.#step({ kind: "moved" });
    const isUnusable = this.directory !== undefined && this.#report.judgeStorage();
    this.#step(isUnusable ? { kind: "end", state: "refused" } : { kind: "lost" });
  }

  #resumeIfUsed(): void {
    if (!this.#isDormant) return;
    if (this.#unsent.length === 0 && this.events.listenerCount("state") === 0) return;
    this.#isDormant = false;
    this.#step({ kind: "start" });
  }

  #handleFrame(payload: Uint8Array): void {
    if (this.#life.isGreeting) return this.#step({ kind: "connectResponse", response: decodeConnectResponse(payload) });
    if (!this.#life.isConnected) {
      // This is the reply that closes an abandoned session.
      this.#drop();
      return this.#step({ kind: "lost" });
    }
    const monotonicMs = this.#clock.monotonicMs();
    const { header, body } = decodeReplyHeader(payload);
    switch (header.xid) {
      case xids.notification: {
        this.#life.received(monotonicMs);
        const event = decodeWatcherEvent(body);
        this.#notify(event.type, event.path);
        return;
      }
      case xids.ping:
        this.#perform(this.#life.answered(monotonicMs, this.#pings.shift() ?? 0, header));
        return;
      case xids.auth:
        this.#life.received(monotonicMs);
        if (header.err !== 0) this.#refuse(header.err);
        return;
      case xids.setWatches:
        this.#life.received(monotonicMs);
        this.#lacksWatchRemoval ||= header.err === errorCodes.unimplemented;
        return;
      default:
        if (this.#sasl !== undefined) this.#continueSasl(header.err, body.remaining > 0 ? body.buffer() : null);
        else this.#answer(header, body, monotonicMs);
    }
  }

  #answer(
    { xid, zxid, err }: { xid: number; zxid: bigint; err: number },
    body: Parameters<PendingCall["answer"]>[1],
    monotonicMs: number,
  ): void {
    const call = this.#sent.first;
    if (call?.xid !== xid) {
      throw new CoordError(
        "malformed-record",
        `out-of-order response: got xid ${xid}, expected ${call?.xid ?? "none"}`,
      );
    }
    this.#sent.remove(call);
    this.#inFlightBytes -= call.frameBytes;
    this.#shortWait.end();
    this.#perform(this.#life.answered(monotonicMs, call.sentMs, { zxid, err }));
    if (err === errorCodes.sessionClosedRequireAuth) {
      // The server says so in its first reply, and would close each further connection, too.
      this.#refuse(err);
      return call.fail("auth-failed", this.#report.refusal);
    }
    try {
      if (call.isRepeatedAfter(err)) this.#clock.after(repeatMs, () => this.#enqueue(call));
      else if (err === errorCodes.connectionLoss && this.directory !== undefined)
        call.fail("connection-lost", "the host has changed, and the outcome is lost");
      else call.answer(err, body);
    } catch (thrown) {
      // The start of the next reply is uncertain, so the connection must be closed. Fail this call here, because it is
      // already removed from the sent ones.
      call.fail("malformed-record", "malformed response", thrown);
      throw thrown;
    }
    if (this.#isReady) this.#sendWaiting();
  }

  /** Ends the session, because another attempt would have the same result. */
  #refuse(err: number): void {
    const isDemand = err === errorCodes.sessionClosedRequireAuth;
    const demand = "the server requires authentication: use `auth`, `sasl` or a client certificate";
    this.#report.refused(isDemand ? demand : "the server rejected the credentials");
    this.#step({ kind: "end", state: "refused" });
  }

  #notify(type: number, path: string): void {
    const taken = this.watches.take(type, path);
    if (taken === undefined) return;
    // Callbacks run separately, so that an exception in one does not affect the others.
    const event = { type: taken.event.type, path: withoutChroot(this.chroot, path) ?? path };
    for (const callback of taken.callbacks) outsideHolderTasks(() => inMicrotask(() => callback(event)));
  }

  /**
   * Handles the loss of a connection. Reads are repeated. Writes fail, because they may have been applied, except in a
   * directory.
   */
  #interrupt(): void {
    this.#sasl = undefined;
    const rejection = this.#rejection();
    const retried: PendingCall[] = [];
    this.#inFlightBytes = 0;
    const { cause } = this.#report;
    const reason = cause === undefined ? "the connection was lost" : `the connection was lost: ${cause.message}`;
    for (const call of this.#sent.takeAll()) {
      if (rejection !== undefined) call.fail(...rejection);
      else if (call.isRead || (this.directory !== undefined && call.request.type !== "closeSession"))
        retried.push(call);
      else call.fail("connection-lost", reason, cause);
    }
    const unsent = this.#unsent.takeAll();
    for (const call of [...retried, ...unsent]) {
      if (rejection !== undefined) call.fail(...rejection);
      else if (!call.isSettled && !this.#failIfLeaseExpired(call)) this.#unsent.push(call);
    }
  }

  #resume(): void {
    const { sasl } = this.options;
    if (sasl === undefined) {
      this.#sendAll();
      return;
    }
    this.#sasl = beginSaslClient(sasl);
    this.#sendControl(0, { type: "sasl", token: new Uint8Array(0) });
  }

  #continueSasl(err: number, token: Uint8Array | null): void {
    const next = err === 0 ? this.#sasl?.next(token ?? new Uint8Array(0)) : ({ kind: "failed" } as const);
    if (next === undefined) return;
    if (next.kind === "send") this.#sendControl(0, { type: "sasl", token: next.token });
    else if (next.kind === "failed") this.#refuse(err);
    else {
      this.#sasl = undefined;
      this.#sendAll();
    }
  }

  /**
   * Sends everything that waits for a connection. The order matters: the server filters events by the credentials, and
   * replies to calls may depend on the watches.
   */
  #sendAll(): void {
    this.#isReady = true;
    for (const auth of this.#auths) this.#sendAuth(auth);
    for (const replay of this.watches.replay(this.#life.lastZxid)) {
      const { persistent, persistentRecursive, ...rest } = replay;
      const isOld = persistent.length + persistentRecursive.length === 0;
      this.#sendControl(xids.setWatches, isOld ? { type: "setWatches", ...rest } : { type: "setWatches2", ...replay });
    }
    this.#sendWaiting();
    for (const listener of this.resumed) outsideHolderTasks(listener);
  }

  #sendAuth(auth: AuthRequest): void {
    this.#sendControl(xids.auth, { type: "auth", ...auth });
  }

  #sendControl(xid: number, request: Request): void {
    this.#life.sent(this.#clock.monotonicMs());
    this.#channel?.send(encodeRequest(xid, request));
  }
}
