import { createMutex } from "@tutti/stdx";
import { withMaybeApplied } from "./maybe-applied.ts";
import { hasCode, TopicsError } from "../topics-error.ts";
import type { Backend, ProducerChannel } from "./backend.ts";
import type { TransactionOutcome } from "./partition-claim.ts";
import { ProducerFailures, registerProducer } from "./producer-failures.ts";
import { TopicHandle } from "./topic-handle.ts";
import type {
  NewRecord,
  PortableTopic,
  RecordPosition,
  TopicRecord,
  Transaction,
  TransactionalProducer,
} from "./topics.ts";
import { checkGroupName, checkRecord, checkRecordPlace, checkRecords } from "./option-checks.ts";
import { TransactionOffsets, type TransactionParts } from "./transaction-offsets.ts";

/** Opens a producer. Fences an earlier one with the same id. */
export async function openTransactionalProducer(
  backend: Backend,
  { transactionalId, timeoutMs }: { readonly transactionalId: string; readonly timeoutMs: number },
): Promise<TransactionalProducer> {
  let producer = await backend.openProducer(transactionalId, timeoutMs);
  /** True if the next transaction needs a new epoch: the end of the last one is not stored, or a request was lost. */
  let needsEpoch = false;
  const mutex = createMutex();
  const failures = new ProducerFailures();
  let aborting: Promise<void> | undefined;
  const abort = (): Promise<void> =>
    (aborting ??= producer
      .abort()
      .then((next) => void ([producer, needsEpoch] = [next, false]))
      .finally(() => (aborting = undefined)));
  const run = async <Result>(steps: (transaction: Transaction) => Promise<Result>): Promise<Result> => {
    // An abort that is still running may have spent its time on an outage that is over.
    if (aborting !== undefined) await aborting.catch(() => undefined);
    if (needsEpoch)
      await abort().catch((thrown: unknown) => {
        // This transaction has not begun.
        throw withMaybeApplied(thrown, false);
      });
    needsEpoch = true;
    const transaction = new OpenTransaction(backend, transactionalId, { producer, failures });
    let mayBeCommitted = false;
    try {
      const result = await steps(transaction);
      await transaction.finish();
      mayBeCommitted = true;
      await producer.commit();
      needsEpoch = producer.hasLostRequest;
      transaction.end("committed");
      // The new epoch fences the lost request. If this fails, the next transaction tries it again.
      if (needsEpoch) abort().catch(() => undefined);
      return result;
    } catch (thrown) {
      transaction.end(mayBeCommitted ? "unknown" : "aborted");
      // If this fails, too, the next transaction tries it again.
      const aborted = abort().catch(() => undefined);
      // After a lost connection, the call has used up its time.
      if (!hasCode(thrown, "connection-lost")) await aborted;
      throw thrown;
    }
  };
  const noteFailure = (thrown: unknown): never => {
    failures.add(thrown);
    throw thrown;
  };
  const opened: TransactionalProducer = {
    transact(steps) {
      const transaction = mutex.run(() => run(steps).catch(noteFailure));
      failures.follow(transaction);
      // A program that ignores the result must still get an unhandled rejection.
      return transaction.then((result) => result);
    },
  };
  registerProducer(opened, failures);
  return opened;
}

class OpenTransaction implements Transaction {
  readonly #backend: Backend;
  readonly #id: string;
  readonly #producer: ProducerChannel;
  readonly #pending = new Set<Promise<unknown>>();
  readonly #offsets: TransactionOffsets;
  #isOver = false;

  constructor(backend: Backend, id: string, { producer, failures }: TransactionParts) {
    this.#backend = backend;
    this.#id = id;
    this.#producer = producer;
    this.#offsets = new TransactionOffsets(backend, { producer, failures });
  }

  send<Value, Key>(topic: PortableTopic<Value, Key>, record: NewRecord<Value, Key>): Promise<RecordPosition> {
    // An async function would return a further promise, whose rejection is unhandled if the program does not await it.
    try {
      checkRecord("transaction.send", record);
      const handle = this.#handleOf(topic);
      return this.#track(async () => (await handle.append([record], this.#producer))[0] as RecordPosition);
    } catch (thrown) {
      return Promise.reject(thrown);
    }
  }

  sendAll<Value, Key>(
    topic: PortableTopic<Value, Key>,
    records: readonly NewRecord<Value, Key>[],
  ): Promise<readonly RecordPosition[]> {
    checkRecords("transaction.sendAll", records);
    const handle = this.#handleOf(topic);
    return this.#track(() => handle.append(records, this.#producer));
  }

  #handleOf<Value, Key>(topic: PortableTopic<Value, Key>): TopicHandle<Value, Key> {
    if (!(topic instanceof TopicHandle) || !topic.belongsTo(this.#backend)) {
      const rule = "topic must be an object returned by openTopic, of the same topics as the producer";
      throw new TopicsError("invalid-options", rule);
    }
    return topic;
  }

  commitRecord(group: string, record: Pick<TopicRecord, "topic" | "partition" | "offset">): Promise<void> {
    return this.#track(async () => {
      checkGroupName("transaction.commitRecord", group);
      checkRecordPlace("transaction.commitRecord", record);
      const { topic, partition, offset } = record;
      await this.#offsets.add(record, { group, topic, partition: Number(partition), offset: Number(offset) + 1 });
    });
  }

  /** Reports the end to the consumers whose offsets this transaction has. */
  end(outcome: TransactionOutcome): void {
    this.#isOver = true;
    this.#offsets.end(outcome);
  }

  #track<Result>(run: () => Promise<Result>): Promise<Result> {
    if (this.#isOver) throw new TopicsError("closed", `this transaction of ${this.#id} has already ended`);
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
    this.#isOver = true;
    this.#offsets.checkNoneSkipped();
  }
}
