import type { BaseOptions, ClusterMetadata, Consumer } from "@platformatic/kafka";
import { createBackoff } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import type { RecordPlace, RecordRange, RecordReader, RecordReaderOptions, StoredRecord } from "../topic-log.ts";
import { firstLeft } from "../deleted-records.ts";
import { explainKafkaError, isAnswer } from "./kafka-error.ts";
import type { KafkaPackage } from "./load-client.ts";
import { brokerRetries, isTransient, withBrokerRetries } from "./broker-retries.ts";

type FetchResponse = Awaited<ReturnType<Consumer["fetch"]>>;
type RecordBatch = NonNullable<FetchResponse["responses"][number]["partitions"][number]["records"]>[number];

/** Bits of a batch. `control`: it ends a transaction, and has no records. `appendTime`: its records have the time of the broker. */
const bits = { control: 1 << 5, appendTime: 1 << 3 } as const;
const isolation = { uncommitted: 0, committed: 1 } as const;
const partitionBytesMax = 4 << 20;
const fetchBytesMax = 32 << 20;

/** The times that stand for positions in requests for offsets. */
const latestTime = -1n;
const earliestTime = -2n;

export interface KafkaReaderParts extends RecordReaderOptions {
  readonly library: KafkaPackage;
  readonly options: BaseOptions;
  readonly servers: string;
}

/** Reads records by their offsets, without a group of consumers. */
export class KafkaReader implements RecordReader {
  readonly #consumer: Consumer;
  readonly #parts: KafkaReaderParts;

  constructor(parts: KafkaReaderParts) {
    this.#parts = parts;
    this.#consumer = new parts.library.Consumer({
      ...parts.options,
      groupId: "tutti",
      isolationLevel: isolation.committed,
      maxWaitTime: 500,
    });
  }

  /** Fails soon if no server can be reached, or if the sign-on is refused. */
  async connect(): Promise<void> {
    try {
      await this.#consumer.metadata({ topics: [] });
    } catch (thrown) {
      throw explainKafkaError(thrown, `connecting to ${this.#parts.servers}`);
    }
  }

  async offsets(topic: string, place: RecordPlace): Promise<readonly number[]> {
    return await withBrokerRetries(async () => {
      try {
        // The client remembers partitions for some seconds. Looking again also finds new ones.
        await this.#metadata([topic], { forceUpdate: true });
        return await this.#offsets(topic, place);
      } catch (thrown) {
        throw this.#explain(thrown, [topic]);
      }
    });
  }

  async topicId(topic: string): Promise<string | undefined> {
    return await withBrokerRetries(async () => {
      try {
        const id = (await this.#metadata([topic])).topics.get(topic)?.id;
        // Old brokers have no ids. The client then reports the name, or zeros.
        return id === topic || /^[0-]*$/.test(id ?? "") ? undefined : id;
      } catch (thrown) {
        throw this.#explain(thrown, [topic]);
      }
    });
  }

  async #offsets(topic: string, place: RecordPlace): Promise<readonly number[]> {
    const ask = async (timestamp: bigint, isolationLevel: number = isolation.committed): Promise<readonly number[]> => {
      const found = await this.#consumer.listOffsets({ topics: [topic], timestamp, isolationLevel });
      return (found.get(topic) ?? []).map(Number);
    };
    if (place === "earliest") return await ask(earliestTime);
    if (place === "latest") return await ask(latestTime);
    if (place === "written") return await ask(latestTime, isolation.uncommitted);
    const found = await ask(BigInt(place.sinceMs));
    if (!found.includes(-1)) return found;
    // These partitions have no record since then.
    const ends = await ask(latestTime);
    return found.map((offset, partition) => (offset === -1 ? (ends[partition] ?? 0) : offset));
  }

  async *read(ranges: readonly RecordRange[]): AsyncGenerator<readonly StoredRecord[], void, void> {
    const open = new Map(ranges.filter(({ from, to }) => from < to).map((one) => [placeOf(one), one]));
    const backoff = createBackoff(brokerRetries);
    while (open.size > 0) {
      let hasMoved = false;
      let failure: unknown;
      try {
        for (const [place, batches] of await this.#fetch([...open.values()])) {
          const range = open.get(place);
          const last = batches.at(-1);
          if (range === undefined || last === undefined) continue;
          const next = Number(last.firstOffset) + last.lastOffsetDelta + 1;
          if (next < range.to) open.set(place, { ...range, from: Math.max(next, range.from) });
          else open.delete(place);
          hasMoved = true;
          const records = recordsIn(range, batches);
          if (records.length > 0) yield records;
        }
      } catch (thrown) {
        const topics = [...new Set(Array.from(open.values(), ({ topic }) => topic))];
        if (isAnswer(thrown, "OFFSET_OUT_OF_RANGE")) hasMoved = await this.#skipDeleted(open);
        else {
          failure = this.#explain(thrown, topics);
          if (!isTransient(failure)) throw failure;
          this.#consumer.clearMetadata();
        }
      }
      if (hasMoved) backoff.reset();
      else if (!(await backoff.wait())) throw failure ?? this.#stalled([...open.values()]);
    }
  }

  async close(): Promise<void> {
    await this.#consumer.close(true);
  }

  /** Asks the leader of the first range, also for the other ranges that it leads. */
  async #fetch(ranges: readonly RecordRange[]): Promise<ReadonlyMap<string, readonly RecordBatch[]>> {
    const names = [...new Set(ranges.map(({ topic }) => topic))];
    const { topics } = await this.#metadata(names);
    const leaderOf = ({ topic, partition }: RecordRange): number | undefined =>
      topics.get(topic)?.partitions[partition]?.leader;
    const node = leaderOf(ranges[0] as RecordRange) ?? -1;
    const led = ranges.filter((one) => leaderOf(one) === node);
    const ids = new Map(names.map((name) => [topics.get(name)?.id ?? "", name]));
    const { responses } = await this.#consumer.fetch({
      node,
      maxBytes: fetchBytesMax,
      topics: Array.from(ids, ([topicId, name]) => ({
        topicId,
        partitions: led
          .filter(({ topic }) => topic === name)
          .map(({ partition, from }) => ({
            partition,
            fetchOffset: BigInt(from),
            currentLeaderEpoch: -1,
            lastFetchedEpoch: -1,
            partitionMaxBytes: partitionBytesMax,
          })),
      })).filter(({ partitions }) => partitions.length > 0),
    });
    return new Map(
      responses.flatMap(({ topicId, partitions }) =>
        partitions.map(({ partitionIndex, records }) => [
          placeOf({ topic: ids.get(topicId) ?? "", partition: partitionIndex }),
          records ?? [],
        ]),
      ),
    );
  }

  /** Moves ranges to the first record that exists, or throws. Returns false if no range was moved. */
  async #skipDeleted(open: Map<string, RecordRange>): Promise<boolean> {
    let hasMoved = false;
    for (const [place, range] of open) {
      const { topic, partition, from, to } = range;
      const first = (await this.offsets(topic, "earliest"))[partition] ?? 0;
      const end = (await this.offsets(topic, "written"))[partition] ?? 0;
      const next = firstLeft(range, { first, end }, this.#parts);
      if (next === from) continue;
      if (next < to) open.set(place, { ...range, from: next });
      else open.delete(place);
      hasMoved = true;
    }
    return hasMoved;
  }

  async #metadata(
    topics: readonly string[],
    options: { readonly forceUpdate?: boolean } = {},
  ): Promise<ClusterMetadata> {
    // The client looks up only the topics of this list when it fetches.
    for (const topic of topics) if (!this.#consumer.topics.has(topic)) this.#consumer.topics.track(topic);
    return await this.#consumer.metadata({ topics: [...topics], ...options });
  }

  #explain(thrown: unknown, topics: readonly string[]): DatasetError {
    return explainKafkaError(thrown, `reading ${topics.join(", ")} from ${this.#parts.servers}`);
  }

  #stalled(open: readonly RecordRange[]): DatasetError {
    const places = open.map(({ topic, partition, from }) => `${topic}, partition ${partition}, offset ${from}`);
    return new DatasetError(
      "timeout",
      `no records have arrived for ${brokerRetries.timeoutMs / 1000} seconds from ${places.slice(0, 3).join("; ")}; ` +
        "a transaction may be open there",
    );
  }
}

function placeOf({ topic, partition }: Pick<RecordRange, "topic" | "partition">): string {
  return `${topic}:${partition}`;
}

function recordsIn({ topic, partition, from, to }: RecordRange, batches: readonly RecordBatch[]): StoredRecord[] {
  const found: StoredRecord[] = [];
  for (const { attributes, firstOffset, firstTimestamp, maxTimestamp, records } of batches) {
    if ((attributes & bits.control) !== 0) continue;
    const hasAppendTime = (attributes & bits.appendTime) !== 0;
    for (const { offsetDelta, timestampDelta, key, value, headers } of records) {
      const offset = Number(firstOffset) + offsetDelta;
      if (offset < from || offset >= to) continue;
      found.push({
        topic,
        partition,
        offset,
        timestampMs: Number(hasAppendTime ? maxTimestamp : firstTimestamp + timestampDelta),
        key: key ?? null,
        value: value ?? null,
        headers: headers.map(([name, one]) => ({ key: String(name), value: one ?? null })),
      });
    }
  }
  return found;
}
