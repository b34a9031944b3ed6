import type { Broker } from "../broker/broker.ts";
import type { ProducerIdentity } from "../core/transaction.ts";
import { TopicsError } from "../topics-error.ts";
import { TopicHandle } from "./topic-handle.ts";
import type { NewRecord, RecordPosition, Topic, TopicRecord, Transaction, TransactionalProducer } from "./topics.ts";
import { checkRecord, checkRecords } from "./option-checks.ts";

/** Opens a producer. Fences an earlier one with the same id. */
export async function openTransactionalProducer(
  broker: Broker,
  transactionalId: string,
  timeoutMs: number,
): Promise<TransactionalProducer> {
  let producer = await broker.transactions.begin(transactionalId, timeoutMs);
  /** True after a transaction whose end is not stored. */
  let isOpen = false;
  let turn: Promise<unknown> = Promise.resolve();
  /** A new epoch ends the transaction, also if it timed out. */
  const abort = async (): Promise<void> => {
    producer = await broker.transactions.begin(transactionalId, timeoutMs, producer);
    isOpen = false;
  };
  const run = async <Result>(steps: (transaction: Transaction) => Promise<Result>): Promise<Result> => {
    if (isOpen) await abort();
    isOpen = true;
    const transaction = new OpenTransaction(broker, transactionalId, producer);
    try {
      const result = await steps(transaction);
      await transaction.finish();
      await broker.transactions.end(transactionalId, producer, true);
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
  readonly #broker: Broker;
  readonly #id: string;
  readonly #producer: ProducerIdentity;
  readonly #pending = new Set<Promise<unknown>>();
  isOver = false;

  constructor(broker: Broker, id: string, producer: ProducerIdentity) {
    this.#broker = broker;
    this.#id = id;
    this.#producer = producer;
  }

  async send<Value, Key>(topic: Topic<Value, Key>, record: NewRecord<Value, Key>): Promise<RecordPosition> {
    checkRecord("transaction.send", record);
    const [position] = await this.#append(topic, [record]);
    return position as RecordPosition;
  }

  sendAll<Value, Key>(
    topic: Topic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]> {
    checkRecords("transaction.sendAll", records);
    return this.#append(topic, records);
  }

  #append<Value, Key>(
    topic: Topic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]> {
    if (!(topic instanceof TopicHandle))
      throw new TopicsError("invalid-options", "topic must be an object returned by openTopic");
    const { transactions } = this.#broker;
    const identity = { ...this.#producer, transactionalId: this.#id };
    return this.#track(() =>
      topic.append(records, identity, (partitions) =>
        transactions.extend(this.#id, this.#producer, {
          partitions: partitions.map((partition) => ({ topic: topic.name, partition })),
        }),
      ),
    );
  }

  commitRecord(
    group: string,
    { topic, partition, offset }: Pick<TopicRecord, "topic" | "partition" | "offset">,
  ): Promise<void> {
    const next = { group, topic, partition, offset: Number(offset) + 1, metadata: "" };
    return this.#track(() => this.#broker.transactions.extend(this.#id, this.#producer, { offsets: [next] }));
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
    await Promise.all(this.#pending);
    this.isOver = true;
  }
}
