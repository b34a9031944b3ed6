import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { BroadcastChannel, receiveMessageOnPort, type MessagePort, type Worker } from "node:worker_threads";
import type { LateWork, WorkEvent, WorkOutcome } from "@tutti/testkit";
import { vi } from "vitest";
import { batchLateMs } from "../../src/calls/call-notes.ts";
import type { ItemOrder, ItemReport, LateItem } from "./late-item.ts";

const realSetTimeout = setTimeout;
const realTurn = (ms: number = 1): Promise<void> => new Promise((resolve) => realSetTimeout(resolve, ms));

/** The answer of a thread of a worker reaches its caller within this many turns of the event loop. */
const deliveryTurnCount = 6;

/** A case that takes more steps hangs. */
const stepsMax = 20_000;

interface ItemRun {
  readonly item: number;
  readonly threadId: number;
  /** The virtual time at which its gate opens. */
  goAtMs: number;
}

/**
 * Runs the items of a case on real threads, but on a virtual clock, and records their trace. The clock moves by a tenth
 * of the timeout, and only when all threads are idle or blocked. So a slow machine makes no good item late.
 */
export class LateWorld implements Disposable {
  readonly trace: WorkEvent[] = [];
  readonly items: readonly LateItem[];
  readonly #work: LateWork;
  readonly #stepMs: number;
  readonly #channel: BroadcastChannel;
  /** The threads that have neither ended nor blocked. */
  readonly #live = new Map<number, Worker>();
  readonly #stopped = new Set<number>();
  readonly #killed = new Set<number>();
  readonly #kills: number[];
  #runs: ItemRun[] = [];
  #nowMs = 0;
  #hasNewBlock = false;

  constructor(work: LateWork) {
    const channel = randomUUID();
    this.#work = work;
    this.#stepMs = work.timeoutMs / 10;
    this.#kills = [...work.killsAtStarts];
    this.#channel = new BroadcastChannel(channel);
    this.#channel.onmessage = ({ data }) => this.#receive(data as ItemReport);
    this.items = work.items.map((behavior, item) => {
      const mustWait = behavior === "hang" || behavior === "finish-late";
      return { channel, item, behavior, isGated: mustWait || work.choose(`gate ${item}`, [true, true, false]) };
    });
    process.on("worker", this.#follow);
  }

  record(item: number, outcome: WorkOutcome): void {
    this.#drain();
    this.trace.push({ kind: "outcome", item, outcome });
    if (this.#work.items[item] !== "finish-late") return;
    // It ends within its grace of a second, or after that.
    const goAtMs = this.#nowMs + this.#work.choose(`lateness ${item}`, [0, 1_000]) + 3 * this.#stepMs;
    for (const run of this.#runs) if (run.item === item) run.goAtMs = goAtMs;
  }

  /** Moves the clock until the calls of `start` have ended. */
  async run(start: () => Promise<unknown>): Promise<void> {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    await this.#stepThrough(start).finally(() => vi.useRealTimers());
  }

  async #stepThrough(start: () => Promise<unknown>): Promise<void> {
    const state = { isOver: false };
    const ended = start().finally(() => (state.isOver = true));
    ended.catch(() => undefined);
    for (let step = 0; !state.isOver; step += 1) {
      if (step === stepsMax) throw new Error(`the calls hang after ${JSON.stringify(this.trace)}`);
      await this.#orderDue();
      await this.#untilQuiet();
      this.#nowMs += this.#stepMs;
      vi.advanceTimersByTime(this.#stepMs);
    }
    await ended;
  }

  [Symbol.dispose](): void {
    process.off("worker", this.#follow);
    this.#channel.postMessage({ kind: "leave" } satisfies ItemOrder);
    this.#channel.close();
  }

  /** A thread counts as ended from the request to end it, because its successor does not wait for its exit. */
  readonly #follow = (worker: Worker): void => {
    const { threadId } = worker;
    const terminate = worker.terminate.bind(worker);
    const onStop = (): void => {
      if (!vi.isFakeTimers() || this.#stopped.has(threadId)) return;
      this.#drain();
      this.#stopped.add(threadId);
      this.#live.delete(threadId);
      this.#runs = this.#runs.filter((run) => run.threadId !== threadId);
      this.trace.push({ kind: this.#killed.has(threadId) ? "kill" : "stop", host: `thread ${threadId}` });
    };
    this.#live.set(threadId, worker);
    worker.prependListener("exit", onStop);
    worker.terminate = () => {
      onStop();
      return terminate();
    };
  };

  #drain(): void {
    for (let next; (next = receiveMessageOnPort(this.#channel as unknown as MessagePort)) !== undefined;)
      this.#receive(next.message as ItemReport);
  }

  #receive({ kind, item, threadId }: ItemReport): void {
    if (kind === "block") {
      this.#live.delete(threadId);
      this.#runs = this.#runs.filter((run) => run.threadId !== threadId);
      this.#hasNewBlock = true;
      return;
    }
    this.trace.push({ kind, item, host: `thread ${threadId}` });
    const { behavior, isGated } = this.items[item]!;
    if (kind === "end") this.#runs = this.#runs.filter((run) => run.item !== item || run.threadId !== threadId);
    else if (isGated && !this.#stopped.has(threadId)) {
      const stepCount = /hang|late/.test(behavior) ? Infinity : this.#work.choose(`steps ${item}`, [1, 3, 5, 6]);
      // A busy machine can stall this start so long that it counts as a block, until the pool looks again.
      const isBesideLate = this.#runs.some((run) => run.threadId === threadId && run.goAtMs === Infinity);
      this.#hasNewBlock ||= stepCount === Infinity && isBesideLate && this.#live.has(threadId);
      this.#runs.push({ item, threadId, goAtMs: this.#nowMs + stepCount * this.#stepMs });
    }
  }

  /** Opens the gates and makes the kill that are due, and waits for their effects. */
  async #orderDue(): Promise<void> {
    const startCount = this.trace.filter(({ kind }) => kind === "start").length;
    const victim = this.#runs.at(-1);
    const isKill = victim !== undefined && startCount >= (this.#kills[0] ?? Infinity);
    const due = isKill ? [victim] : [];
    if (isKill) {
      this.#kills.shift();
      this.#killed.add(victim.threadId);
    }
    due.push(...this.#runs.filter((run) => run !== due[0] && run.goAtMs <= this.#nowMs));
    for (const [index, { item, threadId }] of due.entries())
      this.#channel.postMessage({ kind: isKill && index === 0 ? "kill" : "go", item, threadId } satisfies ItemOrder);
    while (due.some((run) => this.#runs.includes(run))) await realTurn();
  }

  async #untilQuiet(): Promise<void> {
    const idleMsOf = (worker: Worker): number => worker.performance.eventLoopUtilization().idle;
    const before = [...this.#live].map(([threadId, worker]) => ({ threadId, worker, idleMs: idleMsOf(worker) }));
    do await realTurn();
    while (before.some(({ threadId, worker, idleMs }) => this.#live.has(threadId) && idleMsOf(worker) <= idleMs));
    for (let count = 0; count < deliveryTurnCount; count += 1) await setImmediate();
    this.#drain();
    // The pool finds a blocked thread with a real timer. That timer is due before these, however slow the machine is.
    while (this.#hasNewBlock) {
      this.#hasNewBlock = false;
      for (let count = 0; count < 4; count += 1) await realTurn(batchLateMs + 1);
    }
  }
}
