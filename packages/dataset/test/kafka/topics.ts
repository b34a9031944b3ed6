import assert from "node:assert/strict";
import { Admin, Producer } from "@platformatic/kafka";
import { eventually } from "@tutti/testkit";
import type { KafkaCluster } from "@tutti/testkit/kafka";

/** Everything that a check needs. */
export interface KafkaPlace {
  readonly kafka: KafkaCluster;
  readonly topics: Topics;
}

/** Creates and fills topics without the code under test. */
export interface Topics {
  readonly create: (topic: string, partitions: number, configs?: Readonly<Record<string, string>>) => Promise<void>;
  readonly remove: (topic: string) => Promise<void>;
  readonly send: (topic: string, values: readonly string[]) => Promise<void>;
  readonly addPartitions: (topic: string, count: number) => Promise<void>;
  /** Deletes the first records of partition 0, as retention does. */
  readonly deleteBefore: (topic: string, offset: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

export function openTopics(servers: string): Topics {
  const options = { clientId: "test", bootstrapBrokers: servers.split(","), retries: 20, retryDelay: 250 };
  const admin = new Admin({ ...options });
  // Without `idempotent`, the client writes records twice if one of the partitions has no leader yet.
  const producer = new Producer({ ...options, idempotent: true });
  return {
    async create(topic, partitions, configs = {}) {
      const [created] = await admin.createTopics({
        topics: [topic],
        partitions,
        replicas: -1,
        configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
      });
      // Each broker learns of the topic some time after the controller has answered.
      for (const broker of options.bootstrapBrokers) {
        const one = new Admin({ ...options, bootstrapBrokers: [broker], retries: 0 });
        try {
          await eventually(async () => {
            const { topics } = await one.metadata({ topics: [topic], forceUpdate: true, autocreateTopics: false });
            assert.equal(topics.get(topic)?.id, created?.id);
          });
        } finally {
          await one.close();
        }
      }
    },
    async remove(topic) {
      await admin.deleteTopics({ topics: [topic] });
    },
    async send(topic, values) {
      await producer.send({ messages: values.map((value) => ({ topic, value: Buffer.from(value) })) });
    },
    async addPartitions(topic, partitions) {
      await admin.createPartitions({ topics: [{ name: topic, count: partitions, assignments: null }] });
    },
    async deleteBefore(topic, offset) {
      await admin.deleteRecords({
        topics: [{ name: topic, partitions: [{ partition: 0, offset: BigInt(offset) }] }],
      });
    },
    async close() {
      await producer.close();
      await admin.close();
    },
  };
}
