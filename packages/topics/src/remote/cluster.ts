import { createBackoff, detailsOf, formatAddress, offAbort, onAbort, withDetails, withoutCode } from "@tutti/stdx";
import { isRejection, withMaybeApplied } from "../client/maybe-applied.ts";
import type { CallScope } from "../client/backend.ts";
import type { TopicPartition } from "../core/transaction.ts";
import type { Logger } from "../ports/logger.ts";
import { noUuid } from "../protocol/codec.ts";
import { errorCodeOf } from "../protocol/error-numbers.ts";
import type { Requests } from "../protocol/requests.ts";
import type { TopicMetadata } from "../protocol/topic-requests.ts";
import {
  abortedError,
  closedError,
  hasCode,
  TopicsError,
  type TopicsErrorCode,
  unknownTopic,
} from "../topics-error.ts";
import { type ClientRequest, ConnectionSet } from "./connection-set.ts";
import { closingMs, Deadline } from "./deadline.ts";
import { SilentServers } from "./silent-servers.ts";
import type { Dial, ServerNode } from "./wire.ts";

export interface ClusterOptions {
  readonly dial: Dial;
  /** Servers to ask for the others. */
  readonly seeds: readonly ServerNode[];
  /** Time limit of a call. */
  readonly timeoutMs?: number | undefined;
  readonly logger?: Logger | undefined;
  /** The name for TLS, if the program has set one. */
  readonly serverName?: string | undefined;
}

export interface RetryLimits {
  readonly signal?: AbortSignal | undefined;
  /** The public call, if it has several requests. */
  readonly scope?: CallScope | undefined;
  /** Default: that of the cluster. */
  readonly timeoutMs?: number;
  /** Time for which a server that is alive may hold the request. Default 0. */
  readonly patienceMs?: number;
  /** True: a failed attempt is not repeated. */
  readonly isOnce?: boolean;
  /** The consumer of the call. Its end shortens the limit, as that of the cluster does. */
  readonly owner?: { readonly closesAtMs: number };
}

const timeoutMsDefault = 60_000;
/** Time after which a lookup also asks the next server. */
const hedgeMs = 250;

const deniedResources: Readonly<Record<number, string>> = {
  29: "topic",
  30: "group",
  31: "cluster",
  53: "transactional id",
};

/** Time for which each kind of error is retried, at most. Kafka's brokers learn of a new topic one after the other. */
const retryMsByCode: Partial<Record<TopicsErrorCode, number>> = {
  "connection-lost": Infinity,
  "not-leader": Infinity,
  "concurrent-transactions": Infinity,

  "too-few-replicas": Infinity,
  "too-few-copies": Infinity,
  "unknown-topic": 500,
  "storage-failed": 500,
};

export const coordinatorKinds = { group: 0, transaction: 1 } as const;

/** Throws the error of a response, if it has one. `maybeApplied`: other parts of the request have succeeded. */
export function checkResponse(error: number, message?: string | null, maybeApplied: boolean = false): void {
  if (error === 0) return;
  const code = errorCodeOf(error);
  const reason =
    error in deniedResources
      ? `no ACL allows this for the ${deniedResources[error]}`
      : code === "producer-fenced"
        ? "the producer is fenced, because its transaction timed out or a newer producer has its id"
        : code.replaceAll("-", " ");
  throw new TopicsError(code, withoutCode(message ?? "") || `${reason} (Kafka's error ${error})`, { maybeApplied });
}

/**
 * The servers of a cluster as one client knows them: routes to leaders and coordinators, and retries if they change.
 */
export class Cluster {
  /** Connections for requests that do not wait. */
  readonly shared: ConnectionSet;
  readonly #options: ClusterOptions;
  #isClosed = false;
  #closesAtMs = Infinity;
  readonly #calls = new Set<Deadline>();
  readonly #sets = new Set<ConnectionSet>();
  #nodes = new Map<number, ServerNode>();
  /** The server that has responded last. undefined: any one is asked next. */
  #preferred: ServerNode | undefined;
  #controllerId = -1;
  /** True if the last lookup of topics has found no leader for any partition. */
  #isLeaderless = false;
  readonly #silent: SilentServers = new SilentServers(this);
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
  }

  get logger(): Logger | undefined {
    return this.#options.logger;
  }

  openConnections(): ConnectionSet {
    const set: ConnectionSet = new ConnectionSet(this.#options.dial, {
      onClose: () => this.#sets.delete(set),
      suspect: (node) => void this.#silent.suspect(node),
    });
    this.#sets.add(set);
    if (this.#isClosed) set.close();
    return set;
  }

  /** Repeats an attempt while its errors may pass. `what` begins the message of an error, and the servers follow it. */
  async retrying<T>(what: string, attempt: (deadline: Deadline) => Promise<T>, limits: RetryLimits = {}): Promise<T> {
    const {
      scope,
      signal = scope?.signal,
      timeoutMs = this.#options.timeoutMs ?? timeoutMsDefault,
      patienceMs = 0,
      owner,
    } = limits;
    const closesAtMs = (): number => Math.min(this.#closesAtMs, owner?.closesAtMs ?? Infinity);
    const deadline = new Deadline({ timeoutMs, patienceMs, closesAtMs, spentMs: scope?.spentMs ?? 0 });
    const abort = (): void => deadline.end(abortedError(signal as AbortSignal));
    if (this.#isClosed) deadline.end(closedError());
    if (signal?.aborted === true) abort();
    onAbort(signal, abort);
    this.#calls.add(deadline);
    try {
      return await this.#repeat(what, attempt, deadline, limits);
    } catch (thrown) {
      throw withMaybeApplied(thrown, deadline.changeCount > 0 || scope?.maybeApplied === true);
    } finally {
      if (scope !== undefined) scope.maybeApplied ||= deadline.changeCount > 0;
      if (scope !== undefined) scope.spentMs = deadline.spentMs;
      offAbort(signal, abort);
      this.#calls.delete(deadline);
      deadline.dispose();
    }
  }

  async #repeat<T>(
    what: string,
    attempt: (deadline: Deadline) => Promise<T>,
    deadline: Deadline,
    { isOnce = false }: RetryLimits,
  ): Promise<T> {
    const startedAtMs = performance.now();
    let backoff: ReturnType<typeof createBackoff> | undefined;
    let failure: TopicsError | undefined;
    let firstAtMs: Partial<Record<TopicsErrorCode, number>> | undefined;
    for (;;) {
      let isInFlight = false;
      const { changeCount } = deadline;
      try {
        if (backoff !== undefined) await deadline.race(backoff.wait);
        isInFlight = true;
        return await deadline.race(() => attempt(deadline));
      } catch (thrown) {
        if (!(thrown instanceof TopicsError)) throw thrown;
        // A rejection says nothing about earlier attempts, whose responses were lost.
        if (isRejection(thrown)) deadline.changeCount = changeCount;
        if (deadline.reason !== undefined && deadline.reason.code !== "connection-lost") throw deadline.reason;
        // The last error says more than the end of the time, unless an attempt in flight may have had an effect.
        const keepsLast = thrown === deadline.reason && (!isInFlight || hasCode(failure, "connection-lost"));
        failure = keepsLast ? (failure ?? thrown) : thrown;
      }
      const { code, plainMessage } = failure;
      if (code !== "concurrent-transactions" && code in retryMsByCode) this.#forgetRoutes();
      const start = `${what} ${this.#options.seeds.map(formatAddress).join(",")} failed`;
      const sinceMs = ((firstAtMs ??= {})[code] ??= performance.now());
      if (isOnce || !deadline.allowsRetry() || performance.now() - sinceMs >= (retryMsByCode[code] ?? 0)) {
        if (code !== "connection-lost" && code !== "not-leader")
          throw withDetails(new TopicsError(code, `${start}: ${plainMessage}`), ...detailsOf(failure));
        const cause = this.#isLeaderless
          ? "; the servers last reported no leader, so check that a majority of them runs and is connected"
          : "";
        throw new TopicsError(
          "connection-lost",
          `${start}: ${plainMessage}${cause} (tried for ${Math.round(performance.now() - startedAtMs)} ms)`,
        );
      }
      if (backoff === undefined && code === "connection-lost")
        this.logger?.warn(`${start} and is retried: ${plainMessage}`);
      backoff ??= createBackoff({ firstDelayMs: 4, delayMsMax: 500 });
    }
  }

  /** The servers that the last lookup has named. */
  get nodes(): readonly ServerNode[] {
    return [...this.#nodes.values()];
  }

  /** Ends all requests to a server, so that their calls look for its successor. */
  leave(node: ServerNode): void {
    for (const set of this.#sets) set.disconnect(node);
  }

  #forgetRoutes(): void {
    this.#topicLookups.clear();
    this.#coordinatorLookups.clear();
    this.#controllerId = -1;
    // It may be cut off from the others.
    this.#preferred = undefined;
  }

  /** Asks servers until one responds. A silent one delays the next only for a moment. */
  callAny<N extends ClientRequest>(name: N, request: Requests[N][0]): Promise<Requests[N][1]> {
    const known = [...this.#nodes.values(), ...this.#options.seeds];
    const unique = [...new Map(known.map((node) => [formatAddress(node), node])).values()];
    const first = Math.floor(Math.random() * unique.length);
    const candidates = [...unique.slice(first), ...unique.slice(0, first)];
    const preferred = this.#preferred && formatAddress(this.#preferred);
    candidates.sort(
      (left, right) => Number(formatAddress(right) === preferred) - Number(formatAddress(left) === preferred),
    );
    return new Promise((resolve, reject) => {
      let timer = undefined as NodeJS.Timeout | undefined;
      let pendingCount = 0;
      let isDone = false;
      /** An error that the other servers would repeat, such as a wrong password. */
      let rejection: unknown;
      const askNext = (): void => {
        clearTimeout(timer);
        const node = isDone ? undefined : candidates.shift();
        if (node === undefined) return;
        if (candidates.length > 0) timer = setTimeout(askNext, hedgeMs);
        pendingCount += 1;
        const succeed = (answer: Requests[N][1]): void => {
          if (!isDone) this.#preferred = node;
          isDone = true;
          resolve(answer);
        };
        const fail = (thrown: unknown): void => {
          pendingCount -= 1;
          if (!hasCode(thrown, "connection-lost")) [rejection, candidates.length] = [thrown, 0];
          if (pendingCount === 0 && candidates.length === 0) reject(rejection ?? thrown);
        };
        void this.shared.call(node, name, request, undefined).then(succeed, fail).then(askNext);
      };

      askNext();
    });
  }

  /** Looks topics up, and returns those that exist. undefined: all of them. */
  async refresh(names: readonly string[] | undefined): Promise<readonly TopicMetadata[]> {
    const { nodes, controllerId, topics } = await this.callAny("metadata", {
      topics: names?.map((name) => ({ id: noUuid, name })) ?? null,
      createsTopics: false,
      includesClusterOperations: false,
      includesTopicOperations: false,
    });
    if (nodes.length > 0) this.#nodes = new Map(nodes.map((node) => [node.nodeId, node]));
    const only = nodes.length === 1 ? nodes[0] : undefined;
    const used = this.#preferred;
    // A single server advertises the name of the handshake, which need not resolve if the program has set it.
    if (only !== undefined && only.host === this.#options.serverName && only.port === used?.port)
      this.#nodes.set(only.nodeId, { ...only, host: used.host });
    this.#controllerId = controllerId;
    const found = topics.filter(({ error }) => !["unknown-topic", "invalid-topic"].includes(errorCodeOf(error)));
    for (const name of names ?? []) if (!found.some((topic) => topic.name === name)) this.#missing.add(name);
    if (found.length > 0) this.#isLeaderless = nodes.length > 1 && found.every(isLeaderless);
    for (const topic of found) {
      if (topic.error !== 0) continue;
      this.#missing.delete(topic.name ?? "");
      const partitions = topic.partitions.toSorted((left, right) => left.partition - right.partition);
      this.#topics.set(topic.name ?? "", { ...topic, partitions });
    }
    for (const { error } of found) checkResponse(error);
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
    if (leaderId !== undefined) {
      this.#silent.noteLeader(leaderId, { topic, partition });
      return this.#nodeOf(leaderId, `leader of ${topic}-${partition}`);
    }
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
      return (host === this.#options.serverName ? this.#nodes.get(nodeId) : undefined) ?? { nodeId, host, port };
    });
  }

  /** True if a call that has taken this long may start another attempt. */
  hasTimeAfter(spentMs: number): boolean {
    return performance.now() < this.#closesAtMs && spentMs + hedgeMs < (this.#options.timeoutMs ?? timeoutMsDefault);
  }

  /** Shortens the limits of pending and later calls. */
  beginClose(): void {
    this.#closesAtMs = Math.min(this.#closesAtMs, performance.now() + closingMs);
  }

  close(): void {
    this.#isClosed = true;
    for (const deadline of this.#calls) deadline.end(closedError());
    for (const set of this.#sets) set.close();
  }
}

function isLeaderless({ error, partitions }: TopicMetadata): boolean {
  return error === 0 ? partitions.every(({ leaderId }) => leaderId < 0) : errorCodeOf(error) === "not-leader";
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
