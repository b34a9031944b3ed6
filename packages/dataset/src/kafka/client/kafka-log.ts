import type { BaseOptions } from "@platformatic/kafka";
import type { TopicLog } from "../topic-log.ts";
import { checkSignOn, serversIn, type KafkaAddress } from "./kafka-address.ts";
import { explainKafkaError, isAnswer } from "./kafka-error.ts";
import { KafkaReader } from "./kafka-reader.ts";
import { KafkaWriter } from "./kafka-writer.ts";
import { loadClient } from "./load-client.ts";

/** Topics of a cluster, by `@platformatic/kafka`. */
export function kafkaLog({ servers, sasl, tls }: KafkaAddress): TopicLog {
  const brokers = serversIn(servers);
  checkSignOn(sasl);
  const options: BaseOptions = {
    clientId: "tutti",
    bootstrapBrokers: [...brokers],
    retries: 3,
    retryDelay: 300,
    ...(sasl && { sasl }),
    ...(tls !== undefined && tls !== false && { tls: tls === true ? {} : tls }),
  };
  const parts = { options, servers: brokers.join(",") };
  return {
    name: `kafka:${[...brokers].sort().join(",")}`,
    async openReader(how = {}) {
      return await connected(new KafkaReader({ ...parts, ...how, library: await loadClient() }));
    },
    async openWriter(id, how = {}) {
      return await connected(new KafkaWriter({ ...parts, ...how, id, library: await loadClient() }));
    },
    async ensureCompacted(topic) {
      const { Admin } = await loadClient();
      const admin = new Admin({ ...options });
      try {
        if ((await admin.listTopics()).includes(topic)) return;
        const configs = Object.entries(compactedSettings).map(([name, value]) => ({ name, value }));
        await admin.createTopics({ topics: [topic], partitions: 1, replicas: -1, configs });
      } catch (thrown) {
        // Another query was faster.
        if (!isAnswer(thrown, "TOPIC_ALREADY_EXISTS"))
          throw explainKafkaError(thrown, `creating topic ${topic} at ${parts.servers}`);
      } finally {
        await admin.close();
      }
    },
  };
}

/** Only complete segments are compacted, so they are small. */
const compactedSettings = { "cleanup.policy": "compact", "segment.bytes": String(16 << 20) };

async function connected<T extends { connect(): Promise<void>; close(): Promise<void> }>(client: T): Promise<T> {
  try {
    await client.connect();
    return client;
  } catch (thrown) {
    await client.close();
    throw thrown;
  }
}
