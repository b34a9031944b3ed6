import { createBackoff } from "@tutti/stdx";
import { checkPartitionCount, checkTopicName } from "../broker/topic.ts";
import type { Backend } from "../client/backend.ts";
import type { TopicDescription } from "../client/topics.ts";
import { effectiveRows } from "../core/setting-rows.ts";
import { type GivenSettings, textOf } from "../core/topic-settings.ts";
import { errorCodeOf, errorNumberOf } from "../protocol/error-numbers.ts";
import { TopicsError, unknownTopic } from "../topics-error.ts";
import { checkResponse, type Cluster } from "./cluster.ts";

const topicKind = 2;
/** The source of a setting that is set for its topic. */
const topicSource = 1;
/** Time that a server may take for a change, and that others may take to learn of it. */
const timeoutMs = 10_000;
const settingsVisibleMsMax = 2000;

function listOf(settings: GivenSettings): { readonly name: string; readonly value: string | null }[] {
  return Object.entries(settings).map(([name, value]) => ({
    name,
    value: value === undefined || value === null ? null : textOf(value),
  }));
}

/** Describes and changes the topics of a cluster. A change resolves when it is visible. */
export class RemoteAdmin implements Pick<Backend, "describeTopics" | "ensureTopic" | "alterTopic" | "deleteTopic"> {
  readonly #cluster: Cluster;
  /** `max.message.bytes` of the topics that were described. */
  readonly #batchBytes = new Map<string, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  batchBytesMaxOf(topic: string): number {
    return this.#batchBytes.get(topic) ?? Number(effectiveRows["max.message.bytes"].standard);
  }

  describeTopics(names?: readonly string[]): Promise<readonly TopicDescription[]> {
    const cluster = this.#cluster;
    return cluster.retrying(`describing ${names?.join(", ") ?? "the topics"} at`, async () => {
      const topics = (await cluster.refresh(names)).filter(({ isInternal }) => names !== undefined || !isInternal);
      if (topics.length === 0) return [];
      const { resources } = await cluster.shared.call(await cluster.controller(), "describeConfigs", {
        resources: topics.map(({ name }) => ({ kind: topicKind, name: name ?? "", names: null })),
        includesSynonyms: false,
        includesDocumentation: false,
      });
      const byName = new Map(resources.map((one) => [one.name, one]));
      return topics.map(({ name: given, id, partitions }) => {
        const name = given ?? "";
        const { error = 0, message, settings = [] } = byName.get(name) ?? {};
        // An ACL may allow a topic, but not its settings.
        if (errorCodeOf(error) !== "not-authorized") checkResponse(error, message);
        const batchBytes = settings.find((one) => one.name === "max.message.bytes")?.value;
        if (batchBytes) this.#batchBytes.set(name, Number(batchBytes));
        const own = settings
          .filter(({ source }) => source === topicSource)
          .map((one) => [one.name, one.value ?? ""] as const);
        return { name, id, partitionCount: partitions.length, settings: Object.fromEntries(own) };
      });
    });
  }

  async #untilVisible(
    name: string,
    isVisible: (topic: TopicDescription | undefined) => boolean,
    waitMsMax: number = timeoutMs,
  ): Promise<void> {
    const backoff = createBackoff({ timeoutMs: waitMsMax, firstDelayMs: 4, delayMsMax: 200 });
    while (!isVisible((await this.describeTopics([name]))[0]) && (await backoff.wait()));
  }

  async ensureTopic(...[name, { partitions, settings }]: Parameters<Backend["ensureTopic"]>): Promise<void> {
    checkTopicName(name);
    checkPartitionCount(partitions);
    const cluster = this.#cluster;
    const given = listOf(settings).filter(({ value }) => value !== null);
    const topic = { name, partitionCount: partitions, replicaCount: -1, assignments: [], settings: given };
    await cluster.retrying(`creating topic ${name} at`, async () => {
      const request = { topics: [topic], timeoutMs, isDryRun: false };
      const { topics } = await cluster.shared.call(await cluster.controller(), "createTopics", request);
      for (const { error, message } of topics)
        if (error !== errorNumberOf("topic-exists")) checkResponse(error, message);
    });
    await this.#untilVisible(name, (found) => found !== undefined);
  }

  async alterTopic(...[name, change]: Parameters<Backend["alterTopic"]>): Promise<void> {
    const [topic] = await this.describeTopics([name]);
    if (topic === undefined) throw unknownTopic(name);
    const { partitions: count = topic.partitionCount, changes = {} } = change;
    if (count !== topic.partitionCount) checkPartitionCount(count);
    if (count < topic.partitionCount) {
      const message = `cannot reduce the number of partitions of topic ${name}, which has ${topic.partitionCount}`;
      throw new TopicsError("invalid-partitions", message);
    }
    if (Object.keys(changes).length > 0) await this.#alterSettings(name, changes);
    if (count === topic.partitionCount) return;
    const cluster = this.#cluster;
    await cluster.retrying(`adding partitions to topic ${name} at`, async () => {
      // An earlier attempt may have added them.
      if ((await cluster.refresh([name]))[0]?.partitions.length === count) return;
      const request = { topics: [{ name, count, assignments: null }], timeoutMs, isDryRun: false };
      const { topics } = await cluster.shared.call(await cluster.controller(), "createPartitions", request);
      for (const { error, message } of topics) checkResponse(error, message);
    });
    await this.#untilVisible(name, (found) => (found?.partitionCount ?? count) >= count);
  }

  async #alterSettings(name: string, changes: GivenSettings): Promise<void> {
    const cluster = this.#cluster;
    const settings = listOf(changes).map((one) => ({ ...one, operation: one.value === null ? 1 : 0 }));
    await cluster.retrying(`changing topic ${name} at`, async () => {
      const request = { resources: [{ kind: topicKind, name, settings }], isDryRun: false };
      const { resources } = await cluster.shared.call(await cluster.controller(), "alterConfigs", request);
      for (const { error, message } of resources) checkResponse(error, message);
    });
    // The wait is short, because a server may return a value in another spelling.
    const isVisible = (found: TopicDescription | undefined): boolean =>
      settings.every((one) => (found?.settings[one.name] ?? null) === one.value);
    await this.#untilVisible(name, isVisible, settingsVisibleMsMax);
  }

  async deleteTopic(name: string): Promise<void> {
    const cluster = this.#cluster;
    const [topic] = await this.describeTopics([name]);
    if (topic === undefined) throw unknownTopic(name);
    await cluster.retrying(`deleting topic ${name} at`, async () => {
      const request = { topics: [{ name, id: topic.id }], timeoutMs };
      const { topics } = await cluster.shared.call(await cluster.controller(), "deleteTopics", request);
      // An earlier attempt may have deleted it.
      for (const { error, message } of topics)
        if (error !== errorNumberOf("unknown-topic")) checkResponse(error, message);
    });
    await this.#untilVisible(name, (found) => found?.id !== topic.id);
    cluster.forgetTopic(name);
    this.#batchBytes.delete(name);
  }
}
