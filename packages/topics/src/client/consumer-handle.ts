import type { VisibleRecord } from "../broker/visible-records.ts";
import type { Chunk, GroupReader } from "./group-reader.ts";
import type { Consumer, TopicRecord } from "./topics.ts";

export type Decode<Value, Key> = (partition: number, record: VisibleRecord) => TopicRecord<Value, Key>;

/** The form of `consume` for a loop. */
export class ConsumerHandle<Value, Key> implements Consumer<Value, Key> {
  readonly #reader: GroupReader;
  readonly #decode: Decode<Value, Key>;
  readonly #signal: AbortSignal | undefined;
  readonly #closing = new AbortController();
  #chunk: Chunk | undefined;
  /** Record in the hands of the program. */
  #current: { readonly partition: number; readonly nextOffset: number } | undefined;
  #turn: Promise<unknown> = Promise.resolve();
  readonly #onAbort = (): void => void this.close().catch(() => undefined);

  constructor(reader: GroupReader, decode: Decode<Value, Key>, signal: AbortSignal | undefined) {
    this.#reader = reader;
    this.#decode = decode;
    this.#signal = signal;
    signal?.addEventListener("abort", this.#onAbort, { once: true });
    if (signal?.aborted === true) this.#closing.abort();
  }

  get partitions(): readonly number[] {
    return this.#reader.partitions;
  }

  next(): Promise<IteratorResult<TopicRecord<Value, Key>>> {
    return this.#inTurn(() => this.#next());
  }

  /** Runs calls one after the other, also if the program does not wait. */
  #inTurn<T>(run: () => Promise<T>): Promise<T> {
    const turn = this.#turn.then(run, run);
    this.#turn = turn;
    return turn;
  }

  async #next(): Promise<IteratorResult<TopicRecord<Value, Key>>> {
    const reader = this.#reader;
    const { signal } = this.#closing;
    this.#endCurrent();
    while (!signal.aborted) {
      if (reader.mustJoin()) {
        this.#chunk = undefined;
        await reader.join(signal);
        continue;
      }
      if (this.#chunk !== undefined && reader.isCommitDue) await reader.commitDone();
      const record = this.#take();
      if (record !== undefined) return { done: false, value: record };
      this.#chunk = await reader.fill();
      if (this.#chunk !== undefined) continue;
      await reader.commitDone();
      await reader.wait(signal);
    }
    // A loop that the signal has ended must not go on before its offsets are committed.
    await reader.close();
    return { done: true, value: undefined };
  }

  #endCurrent(): void {
    if (this.#current !== undefined) this.#reader.markDone(this.#current.partition, this.#current.nextOffset);
    this.#current = undefined;
  }

  #take(): TopicRecord<Value, Key> | undefined {
    const chunk = this.#chunk;
    if (chunk === undefined) return undefined;
    this.#chunk = undefined;
    const record = this.#reader.take(chunk);
    if (record === undefined) return undefined;
    this.#chunk = chunk;
    this.#current = { partition: chunk.partition, nextOffset: record.nextOffset };
    return this.#decode(chunk.partition, record);
  }

  commit(): Promise<void> {
    return this.#inTurn(() => {
      this.#endCurrent();
      return this.#reader.commitDone({ isStrict: true });
    });
  }

  async close(): Promise<void> {
    this.#signal?.removeEventListener("abort", this.#onAbort);
    this.#closing.abort();
    await this.#inTurn(() => this.#reader.close());
  }

  async return(): Promise<IteratorResult<TopicRecord<Value, Key>>> {
    await this.close();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
