import { offAbort, onAbort } from "@tutti/stdx";
import { CoordError, type CoordErrorCode } from "../../coord-error.ts";
import type { JuteReader } from "../../protocol/jute-reader.ts";
import { errorCodes } from "../../protocol/error-codes.ts";
import type { RequestType } from "../../protocol/opcodes.ts";
import type { Request } from "../../protocol/requests.ts";
import { decodeResponseBody, type ResponseBodies } from "../../protocol/responses.ts";
import { checkedTimeoutMs } from "./call-limits.ts";
import type { ClientClock } from "./client-clock.ts";
import { enclosingLeases, type HeldLease } from "./holder-tasks.ts";
import { methodOf } from "../session/refusal.ts";
import type { CallOptions } from "../session/session.ts";

/** A server's reply to a call. */
export interface Reply {
  readonly err: number;
  /** undefined if the reply has no body, as for most errors. */
  readonly body: ResponseBodies[RequestType] | undefined;
}

export interface WireCallOptions extends CallOptions {
  /** The path as the caller gave it, for errors. */
  readonly path?: string | undefined;
  /** The method that was called, for errors. Default: the method for the type of the request. */
  readonly operation?: string | undefined;
  /**
   * Runs together with the reply, before later events are processed. So a watch is registered before its first event.
   */
  readonly onAnswer?: ((err: number) => void) | undefined;
}

/** The parts of a call that come from its session. */
interface CallContext {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: CoordError) => void;
  readonly clock: ClientClock;
  /** See `background.ts`. */
  readonly isBackground: boolean;
  readonly onFail: (call: PendingCall) => void;
}

/** Errors that concern the server or the connection, and not the node. */
const transientErrors: ReadonlySet<number> = new Set([
  errorCodes.connectionLoss,
  errorCodes.operationTimeout,
  errorCodes.sessionExpired,
  errorCodes.sessionMoved,
]);

/** True for requests that are safe to repeat after a reconnect. Any other request may already have been applied. */
function isRead(request: Request): boolean {
  switch (request.type) {
    case "exists":
    case "getData":
    case "getAcl":
    case "getChildren":
    case "getChildren2":
    case "multiRead":
    case "sync":
    case "getEphemerals":
    case "getAllChildrenNumber":
    case "whoAmI":
    case "addWatch":
    case "checkWatches":
    case "removeWatches":
      return true;
    default:
      return false;
  }
}

/** True if a server that responds to a write with this error may have applied it, or may still do so. */
export function leavesOutcomeOpen(request: Request, err: number): boolean {
  return !isRead(request) && (err === errorCodes.connectionLoss || err === errorCodes.operationTimeout);
}

/** A call that waits for its reply, an abort or a timeout. It settles once. */
export class PendingCall {
  readonly request: Request;
  readonly isRead: boolean;
  readonly isBackground: boolean;
  /** The leases whose tasks have issued this write. undefined: it is a read or a background call. */
  readonly leases: readonly HeldLease[] | undefined;
  readonly #options: WireCallOptions;
  readonly #context: CallContext;
  #release: (() => void) | undefined;
  #isSettled = false;
  /** -1 until the request is sent. */
  xid = -1;
  sentMs = 0;
  frameBytes = 0;
  /** The `CallQueue` that has this call. */
  queue: object | undefined;

  constructor(request: Request, context: CallContext, options: WireCallOptions) {
    this.request = request;
    this.isRead = isRead(request);
    this.isBackground = context.isBackground;
    this.leases = this.isRead || this.isBackground ? undefined : enclosingLeases();
    this.#options = options;
    this.#context = context;
    if (options.signal !== undefined || options.timeoutMs !== undefined) this.#armLimits(options);
  }

  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** True if the client repeats the call after this error. A throttled write was not applied, so that is safe. */
  isRepeatedAfter(err: number): boolean {
    return this.isBackground && (err === errorCodes.throttledOp || (this.isRead && transientErrors.has(err)));
  }

  /** Throws if the body is invalid. Then the connection must be closed. */
  answer(err: number, body: JuteReader): void {
    if (this.#isSettled) return;
    // The reply to a failed multi has the result of each operation.
    const hasBody = err === errorCodes.ok && body.remaining > 0;
    const decoded = hasBody ? decodeResponseBody(this.request.type, body) : undefined;
    this.#settle();
    this.#options.onAnswer?.(err);
    this.#context.resolve({ err, body: decoded });
  }

  fail(code: CoordErrorCode, reason: string, cause?: unknown): void {
    if (this.#isSettled) return;
    this.#settle();
    this.#context.onFail(this);
    const { path, operation = methodOf(this.request.type) } = this.#options;
    const maybeApplied = !this.isRead && this.xid >= 0;
    const context = path === undefined ? operation : `${operation} ${path}`;
    this.#context.reject(new CoordError(code, `${context}: ${reason}`, { operation, path, maybeApplied, cause }));
  }

  #settle(): void {
    this.#isSettled = true;
    this.#release?.();
  }

  #armLimits({ signal, ...options }: WireCallOptions): void {
    const timeoutMs = checkedTimeoutMs(options.timeoutMs);
    const abort = (): void => this.fail("aborted", "the signal was aborted", signal?.reason);
    onAbort(signal, abort);
    const cancel =
      timeoutMs === undefined
        ? undefined
        : this.#context.clock.after(timeoutMs, () => this.fail("timeout", `no response within ${timeoutMs} ms`));
    // Named first, because V8 puts a function literal that is assigned to a property into the old generation.
    const release = (): void => {
      offAbort(signal, abort);
      cancel?.();
    };
    this.#release = release;
    if (signal?.aborted === true) abort();
  }
}
