import type { BaseOptions, Producer } from "@platformatic/kafka";
import { DatasetError } from "../../base/dataset-error.ts";
import type { AddRecords, NewRecord, RecordWriter, RecordWriterOptions } from "../topic-log.ts";
import { explainKafkaError, isAnswer } from "./kafka-error.ts";
import type { KafkaPackage } from "./load-client.ts";
import { withBrokerRetries } from "./broker-retries.ts";

type Transaction = Awaited<ReturnType<Producer["beginTransaction"]>>;

/** Identifies a producer at the brokers. Each new one with the same transactional id has a higher epoch. */
interface ProducerNumbers {
  readonly producerId: bigint;
  readonly producerEpoch: number;
}

/** Asks for new numbers. Without it, the client asks to continue as producer 0, which brokers refuse after a restart. */
const newNumbers: ProducerNumbers = { producerId: -1n, producerEpoch: -1 };

/** Brokers abort a transaction that is open for longer. */
const transactionMsMax = 60_000;

export interface KafkaWriterParts extends RecordWriterOptions {
  readonly library: KafkaPackage;
  readonly options: BaseOptions;
  readonly servers: string;
  /** The transactional id. */
  readonly id: string;
}

/** Writes records in transactions of one transactional id. */
export class KafkaWriter implements RecordWriter {
  readonly #parts: KafkaWriterParts;
  #producer: Producer;
  #numbers: ProducerNumbers = newNumbers;
  #transaction: Transaction | undefined;
  #isOpen = false;
  /** True if `reset` has failed: another writer has replaced this one, or no broker answers. */
  #isLost = false;
  #keylessCount = 0;

  constructor(parts: KafkaWriterParts) {
    this.#parts = parts;
    this.#producer = this.#createProducer();
  }

  /** Replaces earlier producers of this id, and ends their transactions. Fails soon if no server can be reached. */
  async connect(): Promise<void> {
    try {
      await this.#begin();
    } catch (thrown) {
      throw explainKafkaError(thrown, `initializing transactions for ${this.#parts.id} at ${this.#parts.servers}`);
    }
  }

  async transact(fill: (add: AddRecords) => Promise<void>): Promise<void> {
    await fill((records) => this.#add(records));
    await this.#commit();
  }

  async #add(records: readonly NewRecord[]): Promise<void> {
    const transaction = (this.#transaction ??= await this.#producer.beginTransaction());
    const topics = [...new Set(records.map(({ topic }) => topic))];
    this.#isOpen = true;
    try {
      await this.#checkPartitions(records, topics);
      await transaction.send({ messages: records.map((one) => this.#message(one)) });
    } catch (thrown) {
      throw explainKafkaError(thrown, `writing to ${topics.join(", ")} at ${this.#parts.servers}`);
    }
  }

  async #commit(): Promise<void> {
    if (!this.#isOpen) return;
    try {
      await this.#transaction?.commit();
    } catch (thrown) {
      throw explainKafkaError(thrown, `committing a transaction of ${this.#parts.id} at ${this.#parts.servers}`);
    }
    this.#transaction = undefined;
    this.#isOpen = false;
  }

  /**
   * Continues as a new producer. Because it names its present numbers, the brokers refuse it if another one has replaced it. The answer
   * comes when the last transaction is committed or aborted in all partitions.
   */
  async reset(): Promise<void> {
    this.#isLost = true;
    await withBrokerRetries(async () => {
      try {
        await this.#producer.close(true);
        this.#producer = this.#createProducer();
        await this.#begin();
      } catch (thrown) {
        const isReplaced = isAnswer(thrown, "PRODUCER_FENCED") || isAnswer(thrown, "INVALID_PRODUCER_EPOCH");
        if (!isReplaced)
          throw explainKafkaError(thrown, `resuming the producer ${this.#parts.id} at ${this.#parts.servers}`);
        throw new DatasetError(
          "output-exists",
          `this producer was fenced, because another process uses the transactional id ${this.#parts.id}`,
        );
      }
    });
    this.#isLost = false;
    this.#isOpen = false;
  }

  async close(): Promise<void> {
    try {
      if (this.#numbers !== newNumbers && !this.#isLost) await this.reset();
    } finally {
      await this.#producer.close(true);
    }
  }

  #createProducer(): Producer {
    const { library, options, id, compression = "none" } = this.#parts;
    // With one retry or none, the client would repeat requests for ever.
    const retries = { retries: 5, retryDelay: 300 };
    return new library.Producer({
      ...options,
      ...retries,
      transactionalId: id,
      compression,
      idempotent: true,
      timeout: transactionMsMax,
    });
  }

  async #begin(): Promise<void> {
    this.#transaction = await this.#producer.beginTransaction({ ...this.#numbers });
    const { producerId = -1n, producerEpoch = -1 } = this.#producer;
    this.#numbers = { producerId, producerEpoch };
  }

  /** The client would take the remainder of a partition that does not exist. */
  async #checkPartitions(records: readonly NewRecord[], names: readonly string[]): Promise<void> {
    if (records.every(({ partition }) => partition === undefined)) return;
    const { topics } = await this.#producer.metadata({ topics: [...names] });
    for (const { topic, partition } of records) {
      const count = topics.get(topic)?.partitionsCount ?? 0;
      if (partition === undefined || (Number.isInteger(partition) && partition >= 0 && partition < count)) continue;
      throw new DatasetError(
        "invalid-value",
        `partition must be from 0 to ${count - 1} for topic ${topic}, got ${partition}; fix or remove the column`,
      );
    }
  }

  #message({ topic, partition, timestampMs, key, value, headers = [] }: NewRecord) {
    // The client reads bytes only from buffers.
    const bytes = (one: Uint8Array | null): Buffer | undefined => (one === null ? undefined : bufferOf(one));
    return {
      topic,
      partition: partition ?? this.#partitionFor(key),
      ...(timestampMs !== undefined && { timestamp: BigInt(timestampMs) }),
      key: bytes(key) as Buffer,
      value: bytes(value) as Buffer,
      // The names are different buffers, so a name can occur several times.
      headers: new Map(headers.map((one) => [Buffer.from(one.key), bytes(one.value) as Buffer])),
    };
  }

  /** Chooses the partition that Java's client would choose. The client takes the remainder by the number of partitions. */
  #partitionFor(key: Uint8Array | null): number {
    if (key === null) return (this.#keylessCount += 1);
    return this.#parts.library.compatibilityPartitioner({} as never, bufferOf(key));
  }
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
