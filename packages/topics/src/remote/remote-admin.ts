import { createBackoff } from "@tutti/stdx";
import { checkPartitionCount, checkTopicName } from "../broker/topic.ts";
import { type Backend, beginCall, type CallScope } from "../client/backend.ts";
import type { TopicDescription } from "../client/topics.ts";
import { effectiveRows } from "../core/setting-rows.ts";
import { type GivenSettings, textOf } from "../core/topic-settings.ts";
import { noUuid } from "../protocol/codec.ts";
import { errorCodeOf, errorNumberOf } from "../protocol/error-numbers.ts";
import type { Requests } from "../protocol/requests.ts";
import type { DeleteTopicsRequest } from "../protocol/topic-requests.ts";
import { hasCode, TopicsError, unknownTopic } from "../topics-error.ts";
import { checkResponse, type Cluster, type RetryLimits } from "./cluster.ts";
import type { ClientRequest, ConnectionSet } from "./connection-set.ts";

const topicKind = 2;
/** The source of a setting that is set for its topic. */
const topicSource = 1;
/** Time that a server may take for a change, and that others may take to learn of it. */
const timeoutMs = 10_000;
const settingsVisibleMsMax = 2000;
/** Time for which a server that is alive may work on the files of each partition. */
const partitionMsMax = 50;

type ControllerCall = <N extends ClientRequest>(
  name: N,
  request: Requests[N][0] | ((version: number) => Requests[N][0]),
) => Promise<Requests[N][1]>;

function listOf(settings: GivenSettings): { readonly name: string; readonly value: string | null }[] {
  return Object.entries(settings).map(([name, value]) => ({
    name,
    value: value === undefined || value === null ? null : textOf(value),
  }));
}

/** Describes and changes the topics of a cluster. A change resolves when it is visible. */
export class RemoteAdmin implements Pick<Backend, "describeTopics" | "ensureTopic" | "alterTopic" | "deleteTopic"> {
  readonly #cluster: Cluster;
  /** The connections of the last change. undefined: a change uses them. */
  #idle: ConnectionSet | undefined;
  /** `max.message.bytes` of the topics that were described. */
  readonly #batchBytes = new Map<string, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  batchBytesMaxOf(topic: string): number {
    return this.#batchBytes.get(topic) ?? Number(effectiveRows["max.message.bytes"].standard);
  }

  /** A change has its own connection, because it would hold back the requests for other topics. */
  async #change(what: string, limits: RetryLimits, attempt: (call: ControllerCall) => Promise<void>): Promise<void> {
    const cluster = this.#cluster;
    const connections = this.#idle ?? cluster.openConnections();
    this.#idle = undefined;
    try {
      await cluster.retrying(
        what,
        (deadline) =>
          attempt(async (name, request) => connections.call(await cluster.controller(), name, request, deadline)),
        limits,
      );
    } finally {
      if ((this.#idle ??= connections) !== connections) connections.close();
    }
  }

  describeTopics(names?: readonly string[], scope?: CallScope): Promise<readonly TopicDescription[]> {
    const cluster = this.#cluster;
    return cluster.retrying(
      `describing ${names?.join(", ") ?? "the topics"} at`,
      async (deadline) => {
        const topics = (await cluster.refresh(names)).filter(({ isInternal }) => names !== undefined || !isInternal);
        if (topics.length === 0) return [];
        const { resources } = await cluster.shared.call(
          await cluster.controller(),
          "describeConfigs",
          {
            resources: topics.map(({ name }) => ({ kind: topicKind, name: name ?? "", names: null })),
            includesSynonyms: false,
            includesDocumentation: false,
          },
          deadline,
        );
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
      },
      { scope },
    );
  }

  async #untilVisible(
    name: string,
    scope: CallScope,
    isVisible: (topic: TopicDescription | undefined) => boolean,
    waitMsMax: number = timeoutMs,
  ): Promise<void> {
    const backoff = createBackoff({ timeoutMs: waitMsMax, firstDelayMs: 4, delayMsMax: 200 });
    while (!isVisible((await this.describeTopics([name], scope))[0]) && (await backoff.wait()));
  }

  async ensureTopic(
    ...[name, { partitions, settings, replicaCount = -1 }, scope = beginCall()]: Parameters<Backend["ensureTopic"]>
  ): Promise<void> {
    checkTopicName(name);
    checkPartitionCount(partitions);
    const given = listOf(settings).filter(({ value }) => value !== null);
    const topic = { name, partitionCount: partitions, replicaCount, assignments: [], settings: given };
    await this.#change(
      `creating topic ${name} at`,
      { scope, patienceMs: partitions * partitionMsMax },
      async (call) => {
        for (const { error, message } of (await call("createTopics", { topics: [topic], timeoutMs, isDryRun: false }))
          .topics) {
          if (error !== errorNumberOf("topic-exists")) checkResponse(error, message);
          if (error === 0) this.#cluster.logger?.info(`created topic ${name} (partitions: ${partitions})`);
        }
      },
    ).catch((thrown: unknown) => {
      // The same program must run on a single server. `openTopic` warns.
      if (replicaCount < 0 || !hasCode(thrown, "invalid-replicas")) throw thrown;
      return this.ensureTopic(name, { partitions, settings }, scope);
    });
    await this.#untilVisible(name, scope, (found) => found !== undefined);
  }

  async alterTopic(...[name, change]: Parameters<Backend["alterTopic"]>): Promise<void> {
    const scope = beginCall();
    const [topic] = await this.describeTopics([name], scope);
    if (topic === undefined) throw unknownTopic(name);
    const { partitions: count = topic.partitionCount, changes = {} } = change;
    if (count !== topic.partitionCount) checkPartitionCount(count);
    if (count < topic.partitionCount) {
      const message = `cannot reduce the number of partitions of topic ${name}, which has ${topic.partitionCount}`;
      throw new TopicsError("invalid-partitions", message);
    }
    if (Object.keys(changes).length > 0) await this.#alterSettings(name, changes, scope);
    if (count === topic.partitionCount) return;
    await this.#change(
      `adding partitions to topic ${name} at`,
      { scope, patienceMs: count * partitionMsMax },
      async (call) => {
        // An earlier attempt may have added them.
        if ((await this.#cluster.refresh([name]))[0]?.partitions.length === count) return;
        const request = { topics: [{ name, count, assignments: null }], timeoutMs, isDryRun: false };
        const { topics } = await call("createPartitions", request);
        for (const { error, message } of topics) checkResponse(error, message);
      },
    );
    await this.#untilVisible(name, scope, (found) => (found?.partitionCount ?? count) >= count);
  }

  async #alterSettings(name: string, changes: GivenSettings, scope: CallScope): Promise<void> {
    const settings = listOf(changes).map((one) => ({ ...one, operation: one.value === null ? 1 : 0 }));
    await this.#change(`changing topic ${name} at`, { scope }, async (call) => {
      const request = { resources: [{ kind: topicKind, name, settings }], isDryRun: false };
      const { resources } = await call("alterConfigs", request);
      for (const { error, message } of resources) checkResponse(error, message);
    });
    // The wait is short, because a server may return a value in another spelling.
    const isVisible = (found: TopicDescription | undefined): boolean =>
      settings.every((one) => (found?.settings[one.name] ?? null) === one.value);
    await this.#untilVisible(name, scope, isVisible, settingsVisibleMsMax);
  }

  async deleteTopic(name: string): Promise<void> {
    const scope = beginCall();
    const cluster = this.#cluster;
    const [topic] = await this.describeTopics([name], scope);
    if (topic === undefined) throw unknownTopic(name);
    let isSent = false;
    const requestOf = (version: number): DeleteTopicsRequest => {
      if (version >= 6 && topic.id !== noUuid) return { topics: [{ name: null, id: topic.id }], timeoutMs };
      // Without an id, a retry could delete a later topic with this name.
      if (isSent) throw new TopicsError("request-failed", "the response was lost; check if the topic still exists");
      isSent = true;
      return { topics: [{ name, id: noUuid }], timeoutMs };
    };
    await this.#change(
      `deleting topic ${name} at`,
      { scope, patienceMs: topic.partitionCount * partitionMsMax },
      async (call) => {
        if (isSent && (await cluster.refresh([name])).length === 0) return;
        const { topics } = await call("deleteTopics", requestOf);
        isSent = false;
        // An earlier attempt may have deleted it.
        for (const { error, message } of topics)
          if (errorCodeOf(error) !== "unknown-topic") checkResponse(error, message);
      },
    );
    cluster.logger?.info(`deleted topic ${name}`);
    await this.#untilVisible(name, scope, (found) => found?.id !== topic.id);
    if (cluster.knownTopic(name)?.id !== topic.id) return;
    cluster.forgetTopic(name);
    this.#batchBytes.delete(name);
  }
}
