import { AsyncLocalStorage } from "node:async_hooks";
import { createBackoff, runGuarded, warnOnce } from "@tutti/stdx";
import type { VisibleRecord } from "../broker/visible-records.ts";
import { TopicsError } from "../topics-error.ts";
import type { Backend } from "./backend.ts";
import type { Decode } from "./consumer-handle.ts";
import { openDeadLetters, type SendDeadLetter } from "./dead-letters.ts";
import { type Chunk, commitEveryMs, GroupReader } from "./group-reader.ts";
import type { HandlerConsumer, HandlerOptions, RecordFailure, RecordHandler, TopicRecord } from "./topics.ts";

export interface HandlerParts<Value, Key> {
  readonly backend: Backend;
  readonly topic: string;
  readonly decode: Decode<Value, Key>;
  readonly handler: RecordHandler<Value, Key>;
  /** The consumers that the topics close first. This one is among them while it runs. */
  readonly running: Set<HandlerConsumer>;
}

/** The consumer whose handler has made the present call. Its `close` must not wait for that handler. */
const callers = new AsyncLocalStorage<{ readonly consumer: HandlerConsumer; isRunning: boolean }>();

/** The form of `consume` with a handler. Each partition has at most one task, which handles the records of one chunk in order. */
export class HandlerRun<Value, Key> implements HandlerConsumer {
  readonly stopped: Promise<void>;
  readonly #parts: HandlerParts<Value, Key>;
  readonly #options: HandlerOptions;
  readonly #reader: GroupReader;
  readonly #tasks = new Map<number, Promise<void>>();
  readonly #closing = new AbortController();
  /** Aborted when the tasks must end after their present attempt: for a rebalance, or for the end. */
  #draining = new AbortController();
  /** Aborted when the consumer stops waiting for its handlers. */
  readonly #abandoned = new AbortController();
  /** Aborted to end the present wait of the main loop. */
  #changed = new AbortController();
  #sendDeadLetter: SendDeadLetter | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: HandlerParts<Value, Key>, options: HandlerOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#reader = new GroupReader(parts.backend, parts.topic, options);
    parts.running.add(this);
    options.signal?.addEventListener("abort", this.#stop);
    if (options.signal?.aborted === true) this.#stop();
    this.stopped = this.#run();
  }

  get partitions(): readonly number[] {
    return this.#reader.partitions;
  }

  readonly #stop = (): void => {
    for (const controller of [this.#closing, this.#draining, this.#changed]) controller.abort();
  };

  readonly #fail = (error: unknown): void => {
    this.#failure ??= { error };
    this.#stop();
  };

  async #run(): Promise<void> {
    await this.#dispatch().catch(this.#fail);
    await this.#drain();
    await this.#reader.close().catch(this.#fail);
    this.#options.signal?.removeEventListener("abort", this.#stop);
    this.#parts.running.delete(this);
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async #dispatch(): Promise<void> {
    const { concurrency = 1, deadLetterTopic, group } = this.#options;
    const { backend, topic: source } = this.#parts;
    const [reader, tasks, { signal }] = [this.#reader, this.#tasks, this.#closing];
    if (deadLetterTopic !== undefined) {
      const name = typeof deadLetterTopic === "string" ? deadLetterTopic : deadLetterTopic.name;
      this.#sendDeadLetter = await openDeadLetters(backend, { name, source, group });
    }
    const isFree = (partition: number): boolean => tasks.size < concurrency && !tasks.has(partition);
    while (!signal.aborted) {
      // A task that has seen the need for a rebalance has left its chunk unfinished.
      if (this.#draining.signal.aborted || reader.mustJoin()) {
        await this.#drain();
        if (signal.aborted) return;
        this.#draining = new AbortController();
        await reader.join(signal);
        continue;
      }
      const changed = (this.#changed = new AbortController());
      const chunk = await reader.fill(isFree);
      if (chunk !== undefined) {
        this.#start(chunk);
        continue;
      }
      if (tasks.size === 0 || reader.isCommitDue) await reader.commitDone();
      const timer = tasks.size === 0 ? undefined : setTimeout(() => changed.abort(), commitEveryMs);
      await reader.wait(changed.signal, isFree).finally(() => clearTimeout(timer));
    }
  }

  /** Waits for the tasks. After the consumer is closed, it waits only for `shutdownTimeoutMs`. */
  async #drain(): Promise<void> {
    this.#draining.abort();
    if (this.#tasks.size === 0 || this.#abandoned.signal.aborted) return;
    const { shutdownTimeoutMs = 30_000, group } = this.#options;
    const { signal } = this.#closing;
    const late = Promise.withResolvers<void>();
    let timer: NodeJS.Timeout | undefined;
    const abandon = (): void => {
      const partitions = [...this.#tasks.keys()].join(", ");
      warnOnce(
        `consumer group ${group}: handlers for partitions ${partitions} of ${this.#parts.topic} did not end within shutdownTimeoutMs=${shutdownTimeoutMs}; their records will be read again`,
      );
      this.#abandoned.abort();
      late.resolve();
    };
    const startTimer = (): void => void (timer = setTimeout(abandon, Math.min(shutdownTimeoutMs, 2 ** 31 - 1)));
    if (signal.aborted) startTimer();
    else signal.addEventListener("abort", startTimer);
    await Promise.race([Promise.all(this.#tasks.values()), late.promise]);
    signal.removeEventListener("abort", startTimer);
    clearTimeout(timer);
  }

  #start(chunk: Chunk): void {
    const caller = { consumer: this, isRunning: true };
    const task = callers
      .run(caller, () => this.#handleChunk(chunk))
      .catch(this.#fail)
      .then(() => {
        caller.isRunning = false;
        this.#tasks.delete(chunk.partition);
        this.#changed.abort();
      });
    this.#tasks.set(chunk.partition, task);
  }

  async #handleChunk(chunk: Chunk): Promise<void> {
    const [reader, draining] = [this.#reader, this.#draining];
    while (!draining.signal.aborted) {
      if (reader.mustJoin()) return draining.abort();
      const record = reader.take(chunk);
      if (record === undefined || !(await this.#handle(chunk.partition, record))) return;
      reader.markDone(chunk.partition, record.nextOffset);
      if (reader.isCommitDue) await reader.commitDone();
    }
  }

  /** Returns true if the record is done: handled, or stored as a dead letter. */
  async #handle(partition: number, stored: VisibleRecord): Promise<boolean> {
    const { decode, handler, topic } = this.#parts;
    const { signal } = this.#abandoned;
    let backoff: ReturnType<typeof createBackoff> | undefined;
    for (let attempt = 1; ; attempt += 1) {
      let record: TopicRecord<Value, Key> | undefined;
      try {
        // Each attempt gets its own record, because a handler may change it.
        record = decode(partition, stored);
        await handler(record, { attempt, signal });
        return !signal.aborted;
      } catch (error) {
        if (signal.aborted) return false;
        const { attemptsMax = 3, firstDelayMs = 100, delayMsMax = 10_000, isRetryable } = this.#options.retry ?? {};
        const isRetried = record !== undefined && attempt < attemptsMax && ((await isRetryable?.(error)) ?? true);
        const outcome = isRetried ? "retry" : this.#sendDeadLetter === undefined ? "stop" : "dead-letter";
        const failure: RecordFailure = { error, topic, partition, offset: BigInt(stored.offset), attempt, outcome };
        runGuarded(() => this.#options.onFailure?.(failure));
        if (!isRetried) return this.#giveUp(stored, failure, { isDecoded: record !== undefined });
        backoff ??= createBackoff({ firstDelayMs, delayMsMax }, { signal: this.#draining.signal });
        if (!(await backoff.wait())) return false;
      }
    }
  }

  async #giveUp(stored: VisibleRecord, failure: RecordFailure, { isDecoded }: { isDecoded: boolean }): Promise<true> {
    if (this.#sendDeadLetter !== undefined) return this.#sendDeadLetter(stored, failure).then(() => true);
    const { error: cause, topic, partition, offset, attempt } = failure;
    const place = `topic ${topic}, partition ${partition}, offset ${offset}`;
    const what = isDecoded ? `the handler failed for ${place} in attempt ${attempt}` : `cannot decode ${place}`;
    const reason = cause instanceof Error ? `: ${cause.message}` : "";
    const message = `${what}${reason}; set deadLetterTopic to go on after such records`;
    throw new TopicsError(isDecoded ? "handler-failed" : "malformed-record", message, { cause });
  }

  close(): Promise<void> {
    this.#stop();
    const caller = callers.getStore();
    return caller?.consumer === this && caller.isRunning ? Promise.resolve() : this.stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
