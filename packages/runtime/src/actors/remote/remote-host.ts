import { clearInterval, setInterval } from "node:timers";
import { ChurningMap } from "@tutti/stdx";
import { afterMicrotasks } from "../../after-microtasks.ts";
import type { TakenArguments } from "../../calls/call-arguments.ts";
import { batchLateMs } from "../../calls/call-notes.ts";
import { unpackResult } from "../../calls/returned-errors.ts";
import { flatten, unflatten } from "../../codec/flat-values.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { restoreBuffers, withBuffers } from "../../codec/keep-buffers.ts";
import type { ActorLane, HostLink } from "../actor-lane.ts";
import {
  type Answer,
  type AnswerKind,
  answerKinds,
  graceMs,
  type OrderKind,
  orderKinds,
  type UnsentOrder,
} from "../actor-messages.ts";

/** An order that waits for its last answer. */
export interface AnswerReceiver {
  /** Names it in errors, such as `Room.add`. */
  readonly label: string;
  receive(kind: AnswerKind, value: unknown): void;
  /** Called instead of `receive` for a value that cannot be built. */
  cancel(error: RuntimeError): void;
  /** Called again and again while it is late, with the time for which the host has run it since then. */
  onLate(lateMs: number): void;
}

/** An actor or a stream that lives on a host. */
export interface Resident {
  /** Called if the thread ends. */
  lose(reason: RuntimeError): void;
  /** Ends it because its pool closes. Resolves with a failure that no caller gets. */
  close(drainMs: number, error: RuntimeError): Promise<RuntimeError | undefined>;
}

const noArguments: TakenArguments = { args: [], flatArgs: undefined, transfers: [], ownBytes: 0 };

/**
 * The driver's side of a host. It sends the orders of one turn together, and finds late calls that block the thread:
 * 1. While a late call has no answer, the driver sends pings.
 * 2. While a ping has no answer, the driver reads which order is executing.
 * 3. If that is the same late call for the whole grace, the thread ends. Calls that are not late may block.
 */
export class RemoteHost {
  readonly residents: Set<Resident> = new Set();
  readonly link: HostLink;
  /** The number of calls whose promise is pending. Streams do not count, because they may wait for a long time. */
  callCount = 0;
  lastId = 0;
  readonly #receivers = new ChurningMap<number, AnswerReceiver>();
  /** The time of the abort of each order that has no last answer. */
  readonly #lateAtMs = new Map<number, number>();
  #outbox: UnsentOrder[] = [];
  #awaitedCount = 0;
  #ping: { readonly id: number; readonly sentAtMs: number } | undefined;
  /** The late order that was seen executing since the ping. */
  #suspect: { readonly id: number; readonly sinceMs: number } | undefined;
  /**
   * True from an abort until the next ping is answered. The process stays alive, so that it learns of a lost thread.
   */
  #isProbing = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(lane: ActorLane, onEnd: () => void) {
    this.link = lane.open({
      onFlat: (id, kind, flat) => this.#receive(id, kind, unflatten(flat)),
      onAnswer: (answer) => this.#receiveAnswer(answer),
      onEnd: (reason) => {
        onEnd();
        for (const resident of [...this.residents]) resident.lose(reason);
        this.#stopWatch();
      },
    });
  }

  /** The number of calls without an outcome. A host with a late call counts as the busiest, because it may end. */
  get load(): number {
    return this.#lateAtMs.size > 0 ? Number.MAX_SAFE_INTEGER : this.callCount;
  }

  /** Counts a wait of the program, which keeps the process alive. Pass -1 at its end. */
  addAwaited(count: number): void {
    this.#awaitedCount += count;
    if (this.#awaitedCount === 0) this.#timer?.unref();
    else if (this.#awaitedCount === count) this.#startWatch().ref();
  }

  /** Resolves when the host's event loop has turned, and its earlier answers have arrived. */
  roundTrip(): Promise<unknown> {
    return new Promise((receive) => {
      this.send(orderKinds.ping, 0, "", { label: "", receive, cancel: receive, onLate: () => undefined });
    });
  }

  /** Sends an order, and returns its id. Throws if its arguments cannot be cloned. */
  send(kind: OrderKind, target: number, name: string, receiver: AnswerReceiver, taken = noArguments): number {
    const { args, flatArgs, classes, transfers } = taken;
    const id = (this.lastId += 1);
    if (flatArgs !== undefined || args.every(isFlatScalar)) this.#enqueue([kind, id, target, name, flatArgs ?? args]);
    else {
      this.#flush();
      this.link.post(withBuffers({ kind: "order", order: [kind, id, target, name, args], classes }, [args]), transfers);
    }
    this.#receivers.set(id, receiver);
    return id;
  }

  /** Sends an order that has no answer of its own. */
  tell(kind: OrderKind, id: number, count: number = 0): void {
    this.#enqueue([kind, id, count, "", noArguments.args]);
  }

  /** Aborts an order. Its receiver still gets the last answer. */
  abort(id: number, { code, plainMessage: message }: RuntimeError): void {
    this.link.abort(id, { index: 0, code, message });
    this.markLate(id);
  }

  /** Allows the thread to end if the order blocks it, from `delayMs` on. */
  markLate(id: number, delayMs: number = 0): void {
    this.#lateAtMs.set(id, Math.min(this.#lateAtMs.get(id) ?? Infinity, performance.now() + delayMs));
    this.#setProbing(true);
  }

  /** Stops waiting for the last answer of an order. */
  forget(id: number): void {
    this.#receivers.delete(id);
    if (this.#lateAtMs.delete(id) && this.#lateAtMs.size === 0) this.#setProbing(false);
  }

  async close(): Promise<void> {
    this.#stopWatch();
    await this.link.close();
  }

  #enqueue(order: UnsentOrder): void {
    if (this.#outbox.push(order) === 1) afterMicrotasks(this.#flush);
  }

  readonly #flush = (): void => {
    const orders = this.#outbox;
    if (orders.length === 0) return;
    this.#outbox = [];
    this.link.post({ kind: "orders", flat: flatten(orders)! });
  };

  #receiveAnswer(answer: Answer): void {
    const { id, answerKind } = answer;
    let value: unknown;
    try {
      if ("flat" in answer) value = unflatten(answer.flat);
      else {
        restoreBuffers(answer);
        value = unpackResult(answer);
      }
    } catch (thrown) {
      this.#receivers.get(id)?.cancel(RuntimeError.from(thrown));
    }
    this.#receive(id, answerKind, value);
  }

  #receive(id: number, kind: AnswerKind, value: unknown): void {
    const receiver = this.#receivers.get(id);
    if (receiver === undefined) return this.#receivePong(id);
    if (kind === answerKinds.value || kind === answerKinds.error) this.forget(id);
    receiver.receive(kind, value);
  }

  #receivePong(id: number): void {
    if (this.#ping?.id !== id) return;
    const { sentAtMs } = this.#ping;
    this.#ping = this.#suspect = undefined;
    this.#setProbing(false);
    for (const [lateId, atMs] of this.#lateAtMs) this.#receivers.get(lateId)!.onLate(sentAtMs - atMs);
  }

  #setProbing(isProbing: boolean): void {
    if (isProbing !== this.#isProbing) this.addAwaited(isProbing ? 1 : -1);
    this.#isProbing = isProbing;
  }

  #startWatch(): NodeJS.Timeout {
    return (this.#timer ??= setInterval(() => this.#watch(), batchLateMs).unref());
  }

  #stopWatch(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #watch(): void {
    this.link.poll();
    if (this.#lateAtMs.size === 0) return this.#awaitedCount === 0 ? this.#stopWatch() : undefined;
    const nowMs = performance.now();
    if (this.#ping === undefined) {
      this.#ping = { id: (this.lastId += 1), sentAtMs: nowMs };
      return this.tell(orderKinds.ping, this.#ping.id);
    }
    const [id] = [...this.#lateAtMs].find(([one, atMs]) => atMs <= nowMs && this.link.isExecuting(one)) ?? [];
    if (id === undefined) return;
    if (this.#suspect?.id !== id) this.#suspect = { id, sinceMs: nowMs };
    if (nowMs - this.#suspect.sinceMs < graceMs) return;
    const problem = `${this.#receivers.get(id)!.label} has blocked its thread after its timeout or cancellation`;
    this.link.terminate(new RuntimeError("worker-lost", `${problem}; let it test callSignal(), or give it more time`));
  }
}

function isFlatScalar(value: unknown): boolean {
  const type = typeof value;
  return type === "number" || type === "string" || type === "boolean" || value === undefined || value === null;
}
