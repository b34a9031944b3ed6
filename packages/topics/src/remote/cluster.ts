import { setMaxListeners } from "node:events";
import { createBackoff, formatAddress, linkSignals, withoutCode } from "@tutti/stdx";
import type { TopicPartition } from "../core/transaction.ts";
import { noUuid } from "../protocol/codec.ts";
import { errorCodeOf } from "../protocol/error-numbers.ts";
import type { Requests } from "../protocol/requests.ts";
import type { TopicMetadata } from "../protocol/topic-requests.ts";
import { closedError, TopicsError, type TopicsErrorCode, unknownTopic } from "../topics-error.ts";
import { type ClientRequest, ConnectionSet } from "./connection-set.ts";
import type { Dial, ServerNode } from "./wire.ts";

export interface ClusterOptions {
  readonly dial: Dial;
  /** Servers to ask for the others. */
  readonly seeds: readonly ServerNode[];
  /** Time for the retries of a call. */
  readonly timeoutMs?: number | undefined;
  readonly warn?: ((message: string) => void) | undefined;
}

/** Time for which each kind of error is retried, at most. Kafka's brokers learn of a new topic one after the other. */
const retryMsByCode: Partial<Record<TopicsErrorCode, number>> = {
  "connection-lost": Infinity,
  "not-leader": Infinity,
  "concurrent-transactions": Infinity,
  "unstable-offsets": Infinity,
  "too-few-replicas": Infinity,
  "too-few-copies": Infinity,
  "unknown-topic": 500,
  "storage-failed": 500,
};

export const coordinatorKinds = { group: 0, transaction: 1 } as const;

/** Throws the error of a response, if it has one. */
export function checkResponse(error: number, message?: string | null): void {
  if (error === 0) return;
  const code = errorCodeOf(error);
  throw new TopicsError(code, withoutCode(message ?? "") || `${code.replaceAll("-", " ")} (Kafka's error ${error})`);
}

/** The servers of a cluster as one client knows them: routes to leaders and coordinators, and retries if they change. */
export class Cluster {
  /** Connections for requests that do not wait. */
  readonly shared: ConnectionSet;
  readonly #options: ClusterOptions;
  readonly #closed = new AbortController();
  readonly #sets = new Set<ConnectionSet>();
  #nodes = new Map<number, ServerNode>();
  /** The server that has responded last. undefined: any one is asked next. */
  #preferred: ServerNode | undefined;
  #controllerId = -1;
  /** As last known. A topic stays if a server does not know it, because that server may lag. */
  readonly #topics = new Map<string, TopicMetadata>();
  /** Topics that their last lookup did not find. */
  readonly #missing = new Set<string>();
  /** Lookups of topics and coordinators since the last failure. */
  readonly #topicLookups = new Map<string, Promise<TopicMetadata>>();
  readonly #coordinatorLookups = new Map<string, Promise<ServerNode>>();

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.shared = this.openConnections();
    setMaxListeners(0, this.#closed.signal);
  }

  /** Aborted by `close`. */
  get signal(): AbortSignal {
    return this.#closed.signal;
  }

  openConnections(): ConnectionSet {
    const set: ConnectionSet = new ConnectionSet(this.#options.dial, () => this.#sets.delete(set));
    this.#sets.add(set);
    if (this.signal.aborted) set.close();
    return set;
  }

  /** Repeats an attempt while its errors may pass. `what` begins the message of an error, and the servers follow it. */
  async retrying<T>(
    what: string,
    attempt: () => Promise<T>,
    { signal, timeoutMs = this.#options.timeoutMs ?? 60_000 }: { signal?: AbortSignal; timeoutMs?: number } = {},
  ): Promise<T> {
    let retries: ReturnType<typeof createRetries> | undefined;
    const startedAtMs = performance.now();
    try {
      for (;;) {
        if (this.signal.aborted) throw closedError();
        try {
          return await attempt();
        } catch (thrown) {
          if (!(thrown instanceof TopicsError)) throw thrown;
          if (this.signal.aborted) throw closedError();
          if (thrown.code !== "concurrent-transactions" && thrown.code in retryMsByCode) this.#forgetRoutes();
          const servers = this.#options.seeds.map(formatAddress).join(",");
          if (retries === undefined && timeoutMs > 0 && thrown.code === "connection-lost" && signal?.aborted !== true)
            this.#options.warn?.(`${what} ${servers} failed and is retried: ${thrown.plainMessage}`);
          retries ??= createRetries([this.signal, signal], timeoutMs);
          if (await retries.wait(thrown.code)) continue;
          if (this.signal.aborted) throw closedError();
          const isLost = thrown.code === "connection-lost" || thrown.code === "not-leader";
          const tried = isLost ? ` (tried for ${Math.round(performance.now() - startedAtMs)} ms)` : "";
          const message = `${what} ${servers} failed: ${thrown.plainMessage}${tried}`;
          throw new TopicsError(isLost ? "connection-lost" : thrown.code, message);
        }
      }
    } finally {
      retries?.end();
    }
  }

  #forgetRoutes(): void {
    this.#topicLookups.clear();
    this.#coordinatorLookups.clear();
    this.#controllerId = -1;
    // It may be cut off from the others.
    this.#preferred = undefined;
  }

  /** Asks servers until one responds. */
  async callAny<N extends ClientRequest>(name: N, request: Requests[N][0]): Promise<Requests[N][1]> {
    const known = [...this.#nodes.values(), ...this.#options.seeds];
    const unique = [...new Map(known.map((node) => [formatAddress(node), node])).values()];
    const first = Math.floor(Math.random() * unique.length);
    const candidates = [...unique.slice(first), ...unique.slice(0, first)];
    let failure: unknown;
    for (const node of this.#preferred === undefined ? candidates : [this.#preferred, ...candidates]) {
      try {
        const answer = await this.shared.call(node, name, request, 5000);
        this.#preferred = node;
        return answer;
      } catch (thrown) {
        if (!(thrown instanceof TopicsError) || thrown.code !== "connection-lost") throw thrown;
        failure = thrown;
      }
    }
    throw failure;
  }

  /** Looks topics up, and returns those that exist. undefined: all of them. */
  async refresh(names: readonly string[] | undefined): Promise<readonly TopicMetadata[]> {
    const { nodes, controllerId, topics } = await this.callAny("metadata", {
      topics: names?.map((name) => ({ id: noUuid, name })) ?? null,
      ...{ createsTopics: false, includesClusterOperations: false, includesTopicOperations: false },
    });
    if (nodes.length > 0) this.#nodes = new Map(nodes.map((node) => [node.nodeId, node]));
    this.#controllerId = controllerId;
    const found = topics.filter(({ error }) => !["unknown-topic", "invalid-topic"].includes(errorCodeOf(error)));
    for (const name of names ?? []) if (!found.some((topic) => topic.name === name)) this.#missing.add(name);
    for (const topic of found) {
      checkResponse(topic.error);
      this.#missing.delete(topic.name ?? "");
      const partitions = topic.partitions.toSorted((left, right) => left.partition - right.partition);
      this.#topics.set(topic.name ?? "", { ...topic, partitions });
    }
    return found;
  }

  /** Returns a topic as last known. */
  knownTopic(name: string): TopicMetadata | undefined {
    return this.#topics.get(name);
  }

  isMissing(name: string): boolean {
    return this.#missing.has(name);
  }

  forgetTopic(name: string): void {
    this.#topics.delete(name);
    this.#topicLookups.delete(name);
  }

  #nodeOf(nodeId: number, role: string): ServerNode {
    const node = this.#nodes.get(nodeId);
    if (node === undefined) throw new TopicsError("not-leader", `there is no ${role}`);
    return node;
  }

  async leaderOf({ topic, partition }: TopicPartition): Promise<ServerNode> {
    const looked = await lookUp(this.#topicLookups, topic, async () => {
      const [found] = await this.refresh([topic]);
      if (found === undefined) throw unknownTopic(topic);
      return found;
    });
    const { partitions } = this.#topics.get(topic) ?? looked;
    const leaderId = partitions[partition]?.leaderId;
    if (leaderId !== undefined) return this.#nodeOf(leaderId, `leader of ${topic}-${partition}`);
    const reason = `topic ${topic} has no partition ${partition} (it has ${partitions.length} partitions)`;
    throw new TopicsError("unknown-topic", reason);
  }

  /** Groups partitions by their leaders. */
  async byLeader(topic: string, partitions: Iterable<number>): Promise<ReadonlyMap<ServerNode, readonly number[]>> {
    const groups = new Map<number, [ServerNode, number[]]>();
    for (const partition of partitions) {
      const node = await this.leaderOf({ topic, partition });
      const group = groups.get(node.nodeId) ?? [node, []];
      group[1].push(partition);
      groups.set(node.nodeId, group);
    }
    return new Map(groups.values());
  }

  async controller(): Promise<ServerNode> {
    if (this.#controllerId < 0) await this.refresh([]);
    return this.#nodeOf(this.#controllerId, "controller");
  }

  coordinatorOf(kind: number, key: string): Promise<ServerNode> {
    return lookUp(this.#coordinatorLookups, `${kind} ${key}`, async () => {
      const { error, message, nodeId, host, port } = await this.callAny("findCoordinator", { key, kind, keys: [] });
      checkResponse(error, message);
      return { nodeId, host, port };
    });
  }

  close(): void {
    this.#closed.abort();
    for (const set of this.#sets) set.close();
  }
}

/** Shares a lookup among its callers, and keeps it unless it fails. */
function lookUp<T>(lookups: Map<string, Promise<T>>, key: string, find: () => Promise<T>): Promise<T> {
  const known = lookups.get(key);
  if (known !== undefined) return known;
  const lookup = find();
  lookups.set(key, lookup);
  lookup.catch(() => lookups.get(key) === lookup && lookups.delete(key));
  return lookup;
}

/** The pauses between the attempts of one call. `wait` returns false if there is no further attempt. */
function createRetries(
  signals: readonly (AbortSignal | undefined)[],
  timeoutMs: number,
): { wait(code: TopicsErrorCode): Promise<boolean>; end(): void } {
  const linked = linkSignals(signals);
  const backoff = createBackoff({ timeoutMs, firstDelayMs: 4, delayMsMax: 500 }, { signal: linked.signal });
  const firstAtMs = new Map<TopicsErrorCode, number>();
  return {
    async wait(code) {
      const sinceMs = firstAtMs.get(code) ?? performance.now();
      firstAtMs.set(code, sinceMs);
      return performance.now() - sinceMs < (retryMsByCode[code] ?? 0) && backoff.wait();
    },
    end: () => linked[Symbol.dispose](),
  };
}
