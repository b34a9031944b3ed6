import { AsyncLocalStorage } from "node:async_hooks";
import { linkSignals, messageOf, offAbort, onAbort, runGuarded } from "@tutti/stdx";
import { inBackground } from "../../client/calls/background.ts";
import { whenWritable } from "../../client/calls/when-writable.ts";
import { internalsOf, warnOfSession } from "../../client/session/session-warnings.ts";
import type { Session } from "../../client/session/session.ts";
import { CoordError, invalidOptions } from "../../coord-error.ts";
import { isFinal } from "../../core/client/session-state.ts";
import { parentOf } from "../../core/tree/zookeeper-path.ts";
import { hasCode } from "../shared/recipe-options.ts";
import { retry } from "../shared/steps.ts";
import { warnOfStop } from "../shared/stop-warning.ts";
import { type Claim, claimEntry, dueAfter } from "./claimed-item.ts";
import {
  checkConsume,
  type ItemFailure,
  type ItemHandler,
  type QueueConsumeOptions,
  type QueueConsumer,
} from "./consume-options.ts";
import { type HandlerAttempt, startAttempt } from "./handler-attempt.ts";
import type { QueueLayout } from "./queue-layout.ts";
import { holdView, takeClaim } from "./take-item.ts";
import { isStillRunning, passUntil, recognizeRunning } from "./unclaimed-runs.ts";

/** The session of each queue, and the path of a new entry without its sequence number. */
const inlets = new WeakMap<object, { readonly session: Session; readonly entry: string }>();

/** Lets consumers move their dead letters to a queue. */
export function acceptDeadLetters(queue: object, session: Session, entry: string): void {
  inlets.set(queue, { session, entry });
}

function deadEntryOf({ session, path }: QueueLayout, queue: object | undefined): string | undefined {
  if (queue === undefined) return undefined;
  const inlet = inlets.get(queue);
  if (
    inlet !== undefined &&
    internalsOf(inlet.session) === internalsOf(session) &&
    parentOf(parentOf(inlet.entry)) !== path
  )
    return inlet.entry;
  throw invalidOptions("queue.consume: deadLetterQueue must be another result of createQueue with the same session");
}

/** See `Queue.consume`. */
export function consumeQueue(
  layout: QueueLayout,
  options: QueueConsumeOptions,
  handler: ItemHandler<never>,
): QueueConsumer {
  checkConsume(options, handler);
  const run = new ConsumerRun({ ...layout, session: inBackground(layout.session) }, options ?? {}, handler);
  return { stopped: run.stopped, close: () => run.close(), [Symbol.asyncDispose]: () => run.close() };
}

/** Errors after which the session goes on, or starts anew. The item of a lost claim returns to the queue. */
const passingCodes = ["session-expired", "connection-lost", "lease-lost"] as const;

/** An item that is given up gets a higher attempt than this one, if the program has set no limit. */
const attemptLast = 2 ** 31;

class ConsumerRun {
  readonly stopped: Promise<CoordError | undefined>;
  readonly #layout: QueueLayout;
  readonly #options: QueueConsumeOptions;
  readonly #handler: ItemHandler<never>;
  readonly #attemptsMax: number;
  readonly #deadEntry: string | undefined;
  /** Ends the taking of items. */
  readonly #stop = new AbortController();
  /** Gives up the running handlers. */
  readonly #abandon = new AbortController();
  /** The items in progress, without those in `#stuck`. Each has a slot. */
  readonly #running = new Set<Promise<void>>();
  /** The errors of the handlers that still run after their second timeout. Each keeps its slot. */
  readonly #stuck = new Set<CoordError>();
  readonly #inHandler = new AsyncLocalStorage<true>();
  #wake: (() => void) | undefined;
  #error: CoordError | undefined;

  constructor(layout: QueueLayout, options: QueueConsumeOptions, handler: ItemHandler<never>) {
    this.#layout = layout;
    this.#options = options;
    this.#handler = handler;
    this.#attemptsMax = options.retry?.attemptsMax ?? 3;
    this.#deadEntry = deadEntryOf(layout, options.deadLetterQueue);
    this.stopped = this.#run();
  }

  async close(): Promise<void> {
    this.#end();
    if (this.#inHandler.getStore() === undefined) await this.stopped;
  }

  readonly #end = (): void => {
    this.#stop.abort();
    this.#wake?.();
  };

  readonly #fail = (thrown: unknown): void => {
    const { session } = this.#layout;
    if (hasCode(thrown, ...passingCodes) && !isFinal(session.state)) return;
    if (!this.#stop.signal.aborted) this.#error = CoordError.from(thrown, "system-error");
    this.#end();
  };

  async #run(): Promise<CoordError | undefined> {
    const { signal, shutdownTimeoutMs = 30_000 } = this.#options;
    onAbort(signal, this.#end);
    if (signal?.aborted === true) this.#end();
    const view = holdView(this.#layout);
    while (!this.#stop.signal.aborted) await this.#startNext().catch(this.#fail);
    view.release({ expectsMore: false });
    offAbort(signal, this.#end);
    const limit = linkSignals([], { timeoutMs: shutdownTimeoutMs });
    onAbort(limit.signal, () => this.#abandon.abort(limit.signal.reason));
    await Promise.all(this.#running);
    limit[Symbol.dispose]();
    this.#inHandler.disable();
    warnOfStop(this.#layout.session, `the consumer of the ${this.#layout.what}`, this.#error);
    return this.#error;
  }

  async #until(isReady: () => boolean): Promise<void> {
    while (!isReady() && !this.#stop.signal.aborted) await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  async #startNext(): Promise<void> {
    const layout = this.#layout;
    const { concurrency = 1 } = this.#options;
    const isIdle = (): boolean => this.#running.size === 0;
    await this.#until(() => isIdle() || this.#running.size + this.#stuck.size < concurrency);
    if (this.#stuck.size >= concurrency) return this.#fail([...this.#stuck].at(-1));
    const { signal } = this.#stop;
    const filter = {
      attemptMax: this.#deadEntry === undefined ? Math.min(this.#attemptsMax, attemptLast) : Infinity,
      isPassed: (name: string) => isStillRunning(layout, name),
    };
    const claim = await whenWritable(layout.session, () => takeClaim(layout, { signal }, filter), signal);
    if (recognizeRunning(layout, claim)) return await claim.release();
    // An item that ends its process also costs the running ones an attempt. Their last one shows which is to blame.
    const runsAlone = claim.attempt === this.#attemptsMax && claim.attempt > claim.entry.attempt;
    if (runsAlone && this.#running.size > 0) {
      await claim.release();
      return await this.#until(isIdle);
    }
    const running: Promise<void> = this.#process(claim)
      .catch(async (thrown: unknown) => {
        this.#fail(thrown);
        await claim.release().catch(this.#fail);
      })
      .then(() => {
        this.#running.delete(running);
        this.#wake?.();
      });
    this.#running.add(running);
    if (runsAlone) await this.#until(isIdle);
  }

  async #process(claim: Claim): Promise<void> {
    const { attempt } = claim;
    if (attempt > this.#attemptsMax) {
      const cause =
        attempt > claim.entry.attempt ? "the consumer of its last attempt has died" : "it has no attempt left";
      return await this.#giveUp(claim, new CoordError("lease-lost", cause), attempt - 1);
    }
    let data: unknown;
    try {
      data = claim.decode();
    } catch (error) {
      return await this.#giveUp(claim, error, attempt);
    }
    const { session } = this.#layout;
    if (session.id !== claim.sessionId || isFinal(session.state)) return;
    const { recordTimeoutMs: timeoutMs = 300_000 } = this.#options;
    const run = startAttempt(
      (signal) => this.#inHandler.run(true, () => this.#handler({ data: data as never, attempt, signal })),
      { session, timeoutMs, abandon: this.#abandon.signal },
    );
    if ((await Promise.race([run.waited, run.lost])) === "lost") passUntil(this.#layout, claim, run.ended);
    const state = await run.waited;
    if (state === "stuck") return await this.#leaveStuck(claim, run, timeoutMs);
    if (state === "abandoned") {
      passUntil(this.#layout, claim, run.ended);
      return await claim.release();
    }
    const failure = await run.ended;
    if (failure === undefined) return await claim.done();
    if (this.#abandon.signal.aborted || session.id !== claim.sessionId) return await claim.release();
    const { error } = failure;
    if (!(await this.#isRetried(claim, error))) return await this.#giveUp(claim, error, attempt);
    const { firstDelayMs = 100, delayMsMax = 10_000 } = this.#options.retry ?? {};
    await claim.retry(attempt + 1, dueAfter(Math.min(delayMsMax, firstDelayMs * 2 ** Math.min(attempt - 1, 60))));
    this.#report({ error, bytes: claim.bytes, attempt, outcome: "retry" });
  }

  async #isRetried({ attempt }: Claim, error: unknown): Promise<boolean> {
    return attempt < this.#attemptsMax && (await this.#options.retry?.isRetryable?.(error)) !== false;
  }

  /** Reports a handler that ignores its signal, and leaves its item to other processes. */
  async #leaveStuck(claim: Claim, run: HandlerAttempt, timeoutMs: number): Promise<void> {
    const layout = this.#layout;
    const { path, bytes, attempt } = claim;
    const problem = `the handler of ${path} still runs recordTimeoutMs=${timeoutMs} after its signal has aborted`;
    const error = new CoordError("timeout", `${problem}; make it end at its signal, or raise the timeout`, { path });
    const leave = async (): Promise<void> => {
      if (layout.session.id !== claim.sessionId) return;
      if (!(await this.#isRetried(claim, error))) return await this.#giveUp(claim, error, attempt);
      await claim.forfeit();
      this.#report({ error, bytes, attempt, outcome: "retry" });
    };
    warnOfSession(layout.session, "TUTTI_OPERATION", error.message, { repeats: true });
    this.#stuck.add(error);
    const leaving = leave();
    const finish = async (): Promise<void> => {
      const failure = await run.ended;
      await Promise.allSettled([leaving]);
      this.#stuck.delete(error);
      this.#wake?.();
      if (failure !== undefined) return;
      // The success counts, unless another consumer has the item by now.
      const again = await claimEntry(layout, claim.entry, { hasCount: true });
      await (again?.czxid === claim.czxid ? again.done() : again?.release());
    };
    passUntil(layout, claim, finish().catch(this.#fail));
    await leaving;
  }

  async #giveUp(claim: Claim, error: unknown, attempt: number): Promise<void> {
    const dead = this.#deadEntry;
    if (dead === undefined) await claim.retry(Math.min(this.#attemptsMax, attemptLast) + 1, dueAfter(0));
    else {
      await retry(() => this.#layout.session.ensurePath(parentOf(dead)));
      await claim.moveTo(dead);
    }
    this.#report({ error, bytes: claim.bytes, attempt, outcome: dead === undefined ? "kept" : "dead-letter" });
  }

  #report(failure: ItemFailure): void {
    const { onFailure } = this.#options;
    if (onFailure !== undefined) return runGuarded(() => onFailure(failure));
    if (failure.outcome === "retry") return;
    const { session, what } = this.#layout;
    const end = failure.outcome === "kept" ? "stays there, until a consumer has a deadLetterQueue" : "is a dead letter";
    warnOfSession(
      session,
      "TUTTI_OPERATION",
      `an item of the ${what} has failed, and ${end}: ${messageOf(failure.error)}`,
      {
        repeats: true,
      },
    );
  }
}
