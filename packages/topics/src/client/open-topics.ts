import type { Clock } from "@tutti/consensus";
import { warnOnce } from "@tutti/stdx";
import type { Broker } from "../broker/broker.ts";
import { openBroker } from "../broker/open-broker.ts";
import { createMemoryStore } from "../log/memory-store.ts";
import { idleClock } from "../node/idle-clock.ts";
import type { LogStore } from "../ports/log-files.ts";
import { TopicsError } from "../topics-error.ts";
import { text } from "./record-codec.ts";
import { TopicHandle } from "./topic-handle.ts";
import type { Topics, TopicsOptions } from "./topics.ts";
import { openTransactionalProducer } from "./transactional-producer.ts";
import {
  checkProducerOptions,
  checkTopicChange,
  checkTopicOptions,
  checkTopicsOptions,
  orNone,
  warnOfOtherOptions,
} from "./option-checks.ts";

const transactionTimeoutMs = 60_000;
const cleanEveryMsDefault = 30_000;

/** Brokers by their handles, for servers in this process. */
const brokers = new WeakMap<Topics, Broker>();

/** Returns the broker behind topics that `openTopics` has opened. */
export function brokerOf(topics: Topics): Broker {
  const broker = brokers.get(topics);
  if (broker === undefined) throw new TopicsError("invalid-options", "topics must be an object returned by openTopics");
  return broker;
}

/** Loads the code for files only if it is needed, because topics in memory must start quickly. */
async function openDirectory(directory: string): Promise<LogStore> {
  const { openFileStore } = await import("../node/file-store.ts");
  return openFileStore(directory);
}

/**
 * Opens topics in this process: in memory, or in a directory.
 *
 * ```ts
 * import { json, openTopics } from "@tutti/topics";
 *
 * const topics = await openTopics(); // { directory: "data" } keeps them on disk
 * const orders = await topics.openTopic("orders", { value: json<{ readonly amount: number }>() });
 * await orders.send({ key: "c7", value: { amount: 12 } });
 * for await (const { key, value } of orders.consume({ group: "billing" })) {
 *   console.log(key, value?.amount); // => c7 12
 *   break;
 * }
 * await topics.close();
 * ```
 */
export async function openTopics(options: TopicsOptions = {}): Promise<Topics> {
  checkTopicsOptions(options);
  return openCheckedTopics(orNone(options));
}

/** Opens topics for a caller that has checked the names of the options. */
export async function openCheckedTopics(options: TopicsOptions): Promise<Topics> {
  const { directory, durability = "process", cleanEveryMs = cleanEveryMsDefault } = options;
  if (durability !== "process" && durability !== "disk") {
    throw new TopicsError(
      "invalid-options",
      `durability must be "process" or "disk", got ${JSON.stringify(durability)}`,
    );
  }
  if (!(cleanEveryMs >= 1))
    throw new TopicsError("invalid-options", `cleanEveryMs must be at least 1, got ${cleanEveryMs}`);
  if (directory === undefined && durability === "disk")
    warnOnce("durability has no effect without directory; the topics are kept in memory");
  const store = directory === undefined ? createMemoryStore() : await openDirectory(directory);
  return openTopicsIn(store, options);
}

/** Opens topics in any store. */
export async function openTopicsIn(store: LogStore, options: TopicsOptions, clock: Clock = idleClock): Promise<Topics> {
  const {
    durability,
    cleanEveryMs = cleanEveryMsDefault,
    onWarning = (message) => process.emitWarning(message),
  } = options;
  let broker: Broker;
  try {
    broker = await openBroker({ store, clock, isSynced: durability === "disk", warn: onWarning, cleanEveryMs });
  } catch (thrown) {
    await store.release();
    throw TopicsError.from(thrown, "storage-failed");
  }
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => (closing ??= broker.close().then(() => store.release()));
  const topics: Topics = {
    openTopic: async (name, given) => {
      const topicOptions = orNone(given);
      checkTopicOptions(topicOptions);
      const { partitions = 1, settings = {}, value, key } = topicOptions;
      const existing = broker.findTopic(name);
      if (existing !== undefined) warnOfOtherOptions(existing, topicOptions);
      else {
        await broker.createTopic(name, { partitions, settings }).catch((thrown: unknown) => {
          // Somebody else created it at the same time.
          if (!(thrown instanceof TopicsError) || thrown.code !== "topic-exists") throw thrown;
        });
      }
      // Without codecs both types are strings.
      return new TopicHandle(broker, name, {
        value: (value ?? text) as NonNullable<typeof value>,
        key: (key ?? text) as NonNullable<typeof key>,
      });
    },
    alterTopic: (name, change) => {
      checkTopicChange(change);
      return broker.alterTopic(name, { partitions: change.partitions, changes: change.settings });
    },
    deleteTopic: (name) => broker.deleteTopic(name),
    listTopics: () =>
      broker.topics().map((topic) => ({
        name: topic.name,
        id: topic.uuid,
        partitionCount: topic.partitions.length,
        settings: topic.settings,
      })),
    openProducer: (transactionalId, producerOptions = {}) => {
      checkProducerOptions(producerOptions);
      const { timeoutMs = transactionTimeoutMs } = orNone(producerOptions);
      return openTransactionalProducer(broker, transactionalId, timeoutMs);
    },
    close,
    [Symbol.asyncDispose]: close,
  };
  brokers.set(topics, broker);
  return topics;
}
