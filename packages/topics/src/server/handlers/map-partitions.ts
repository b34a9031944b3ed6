import type { TopicPartition } from "../../core/transaction.ts";
import type { ByTopic } from "../../protocol/codec.ts";

/** Handles the partitions of a request at the same time, and keeps their order. */
export function mapPartitions<P, R>(
  topics: readonly ByTopic<P>[],
  run: (topic: string, partition: P) => Promise<R>,
): Promise<readonly ByTopic<R>[]> {
  const first = topics[0];
  // The most frequent request needs none of the promises below.
  if (topics.length === 1 && first?.partitions.length === 1) {
    return run(first.topic, first.partitions[0] as P).then((row) => [{ topic: first.topic, partitions: [row] }]);
  }
  return Promise.all(
    topics.map(async ({ topic, partitions }) => ({
      topic,
      partitions: await Promise.all(partitions.map((partition) => run(topic, partition))),
    })),
  );
}

/** Returns the numbers of partitions by their topic. */
export function groupByTopic(places: readonly TopicPartition[]): readonly ByTopic<number>[] {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of places) {
    const partitions = topics.get(topic) ?? [];
    partitions.push(partition);
    topics.set(topic, partitions);
  }
  return [...topics].map(([topic, partitions]) => ({ topic, partitions }));
}

/** Returns a row for each partition of a request. */
export function perPartition<P, R>(
  topics: readonly ByTopic<P>[],
  rowOf: (partition: P, topic: string) => R,
): readonly ByTopic<R>[] {
  return topics.map(({ topic, partitions }) => ({ topic, partitions: partitions.map((row) => rowOf(row, topic)) }));
}

/** Reverses `groupByTopic`. */
export function placesOf(topics: readonly ByTopic<number>[]): readonly TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
