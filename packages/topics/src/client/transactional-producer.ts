import { TopicsError } from "../topics-error.ts";
import type { Backend, ProducerChannel } from "./backend.ts";
import { TopicHandle } from "./topic-handle.ts";
import type {
  NewRecord,
  PortableTopic,
  RecordPosition,
  TopicRecord,
  Transaction,
  TransactionalProducer,
} from "./topics.ts";
import { checkRecord, checkRecords, warnOfGroupName } from "./option-checks.ts";

/** Opens a producer. Fences an earlier one with the same id. */
export async function openTransactionalProducer(
  backend: Backend,
  { transactionalId, timeoutMs }: { readonly transactionalId: string; readonly timeoutMs: number },
): Promise<TransactionalProducer> {
  let producer = await backend.openProducer(transactionalId, timeoutMs);
  /** True after a transaction whose end is not stored. */
  let isOpen = false;
  let turn: Promise<unknown> = Promise.resolve();
  const abort = async (): Promise<void> => {
    producer = await producer.abort();
    isOpen = false;
  };
  const run = async <Result>(steps: (transaction: Transaction) => Promise<Result>): Promise<Result> => {
    if (isOpen) await abort();
    isOpen = true;
    const transaction = new OpenTransaction(backend, transactionalId, producer);
    try {
      const result = await steps(transaction);
      await transaction.finish();
      await producer.commit();
      isOpen = false;
      return result;
    } catch (thrown) {
      transaction.isOver = true;
      // If this fails, too, the next transaction tries it again.
      await abort().catch(() => undefined);
      throw thrown;
    }
  };
  return {
    transact: (steps) => {
      const next = turn.then(() => run(steps));
      turn = next.catch(() => undefined);
      return next;
    },
  };
}

class OpenTransaction implements Transaction {
  readonly #backend: Backend;
  readonly #id: string;
  readonly #producer: ProducerChannel;
  readonly #pending = new Set<Promise<unknown>>();
  isOver = false;

  constructor(backend: Backend, id: string, producer: ProducerChannel) {
    this.#backend = backend;
    this.#id = id;
    this.#producer = producer;
  }

  async send<Value, Key>(topic: PortableTopic<Value, Key>, record: NewRecord<Value, Key>): Promise<RecordPosition> {
    checkRecord("transaction.send", record);
    const [position] = await this.#append(topic, [record]);
    return position as RecordPosition;
  }

  sendAll<Value, Key>(
    topic: PortableTopic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]> {
    checkRecords("transaction.sendAll", records);
    return this.#append(topic, records);
  }

  #append<Value, Key>(
    topic: PortableTopic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]> {
    if (!(topic instanceof TopicHandle) || !topic.belongsTo(this.#backend)) {
      const rule = "topic must be an object returned by openTopic, of the same topics as the producer";
      throw new TopicsError("invalid-options", rule);
    }
    return this.#track(() => topic.append(records, this.#producer));
  }

  commitRecord(
    group: string,
    { topic, partition, offset }: Pick<TopicRecord, "topic" | "partition" | "offset">,
  ): Promise<void> {
    warnOfGroupName("transaction.commitRecord", group);
    const next = { group, topic, partition, offset: Number(offset) + 1, metadata: "" };
    return this.#track(() => this.#producer.addOffset(next));
  }

  #track<Result>(run: () => Promise<Result>): Promise<Result> {
    if (this.isOver) throw new TopicsError("closed", `this transaction of ${this.#id} has already ended`);
    const call = run();
    // `finish` reports its failure, also if the program does not await it.
    call.catch(() => undefined);
    this.#pending.add(call);
    return call;
  }

  /** Waits for calls that the program did not await. One that failed fails the transaction. */
  async finish(): Promise<void> {
    // A call that ends may start another one.
    while (this.#pending.size > 0) {
      const calls = [...this.#pending];
      this.#pending.clear();
      await Promise.all(calls);
    }
    this.isOver = true;
  }
}
