import type { Backend, GroupChannel, Positions } from "../client/backend.ts";
import { rejoinCodes } from "../client/group-membership.ts";
import { checkGroupName } from "../client/option-checks.ts";
import type { MemberRequest, SyncRequest } from "../core/group.ts";
import { errorCodeOf } from "../protocol/error-numbers.ts";
import type { Requests } from "../protocol/requests.ts";
import { TopicsError, type TopicsErrorCode } from "../topics-error.ts";
import { checkResponse, type Cluster, coordinatorKinds } from "./cluster.ts";
import { type ConnectionSet, responseMsMax } from "./connection-set.ts";

/** A member learns of a rebalance from a heartbeat, so they are more frequent than its session needs. */
const heartbeatMsMax = 500;
const leaveMsMax = 2000;

/** Returns the code of an error that the member has to handle. Throws the others, some of which are retried. */
function memberErrorOf(error: number): TopicsErrorCode | undefined {
  if (error === 0) return undefined;
  const code = errorCodeOf(error);
  if (!rejoinCodes.has(code) && code !== "invalid-session-timeout" && code !== "inconsistent-protocol")
    checkResponse(error);
  return code;
}

export function committedOffsets(
  cluster: Cluster,
  ...[group, { topic, partitions, isStable }]: Parameters<Backend["committedOffsets"]>
): Promise<Positions> {
  return cluster.retrying(`reading the offsets of consumer group ${group} from`, async () => {
    const node = await cluster.coordinatorOf(coordinatorKinds.group, group);
    const request = { groups: [{ group, topics: [{ topic, partitions }] }], isStable };
    const [found] = (await cluster.shared.call(node, "offsetFetch", request)).groups;
    const rows = found?.topics[0]?.partitions ?? [];
    for (const { error } of [found ?? { error: 0 }, ...rows]) checkResponse(error);
    return new Map(rows.filter(({ offset }) => offset >= 0).map(({ partition, offset }) => [partition, offset]));
  });
}

/** One member's connection to its coordinator. */
export class RemoteGroup implements GroupChannel {
  readonly #cluster: Cluster;
  readonly #group: string;
  /** The members that the topics remove from their groups when they close. */
  readonly #members: Set<RemoteGroup>;
  #connections: ConnectionSet | undefined;
  #member: (() => MemberRequest) | undefined;
  #timer: NodeJS.Timeout | undefined;
  #sessionTimeoutMs = 0;
  #rebalanceTimeoutMs = 0;
  /** Time at which the last confirmed sign of life was sent. -Infinity: the member must join. */
  #aliveAtMs = -Infinity;
  /** Counts joins, so that the response to an earlier heartbeat is ignored. */
  #joinCount = 0;
  #isBeating = false;
  readonly #listeners = new Set<() => void>();

  constructor(cluster: Cluster, group: string, members: Set<RemoteGroup>) {
    this.#cluster = cluster;
    this.#group = group;
    this.#members = members;
  }

  async #call<N extends "joinGroup" | "syncGroup" | "heartbeat" | "leaveGroup" | "offsetCommit">(
    name: N,
    request: Omit<Requests[N][0], "group">,
    timeoutMs?: number,
  ): Promise<Requests[N][1]> {
    const connections = (this.#connections ??= this.#cluster.openConnections());
    const node = await this.#cluster.coordinatorOf(coordinatorKinds.group, this.#group);
    return connections.call(node, name, { ...request, group: this.#group } as Requests[N][0], timeoutMs);
  }

  /** Runs a request that waits for the other members. Only the end of its connection interrupts it. */
  async #untilAborted<T>(attempt: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const aborted = Promise.withResolvers<never>();
    const interrupt = (): void => {
      this.#connections?.close();
      this.#connections = undefined;
      aborted.reject(new TopicsError("aborted", "the consumer is closed"));
    };
    signal.throwIfAborted();
    signal.addEventListener("abort", interrupt);
    const what = `joining consumer group ${this.#group} at`;
    try {
      return await Promise.race([this.#cluster.retrying(what, attempt, { signal }), aborted.promise]);
    } finally {
      signal.removeEventListener("abort", interrupt);
    }
  }

  join(...[request, signal]: Parameters<GroupChannel["join"]>): ReturnType<GroupChannel["join"]> {
    checkGroupName("topic.consume", this.#group);
    this.#joinCount += 1;
    this.#aliveAtMs = -Infinity;
    this.#rebalanceTimeoutMs = request.rebalanceTimeoutMs;
    return this.#untilAborted(async () => {
      const full = { ...request, instanceId: null, reason: null };
      const answer = await this.#call("joinGroup", full, this.#rebalanceTimeoutMs + responseMsMax);
      return { ...answer, error: memberErrorOf(answer.error), protocol: answer.protocol ?? "" };
    }, signal);
  }

  sync(request: SyncRequest, signal: AbortSignal): ReturnType<GroupChannel["sync"]> {
    return this.#untilAborted(async () => {
      const full = { ...request, protocolType: null, protocol: null };
      const { error, assignment } = await this.#call("syncGroup", full, this.#rebalanceTimeoutMs + responseMsMax);
      if (error === 0) this.#aliveAtMs = performance.now();
      return { error: memberErrorOf(error), assignment };
    }, signal);
  }

  /** A member without a confirmed heartbeat for a whole session may have lost its partitions. */
  mustJoin(): boolean {
    return performance.now() - this.#aliveAtMs >= this.#sessionTimeoutMs;
  }

  keepAlive(member: () => MemberRequest, sessionTimeoutMs: number): void {
    this.#member = member;
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#members.add(this);
    this.#timer ??= setInterval(() => void this.#beat(member()), Math.min(heartbeatMsMax, sessionTimeoutMs / 3));
  }

  async #beat(member: MemberRequest): Promise<void> {
    // The number of partitions may have changed, too.
    for (const wake of this.#listeners) wake();
    if (this.#isBeating || member.generation < 0) return;
    this.#isBeating = true;
    const [joinCount, sentAtMs] = [this.#joinCount, performance.now()];
    // During a rebalance, a heartbeat may wait behind the join, whose connection it must not close.
    const timeoutMs = this.mustJoin() ? this.#rebalanceTimeoutMs + responseMsMax : this.#sessionTimeoutMs;
    const beat = async (): Promise<TopicsErrorCode | undefined> =>
      memberErrorOf((await this.#call("heartbeat", member, timeoutMs)).error);
    // The next heartbeat is the retry. If they keep failing, the member joins again, and that reports the error.
    const code = await this.#cluster.retrying("a heartbeat to", beat, { timeoutMs: 0 }).catch(() => "lost" as const);
    this.#isBeating = false;
    if (joinCount !== this.#joinCount || code === "lost") return;
    if (code !== undefined) this.#requireJoin();
    else if (this.#aliveAtMs !== -Infinity) this.#aliveAtMs = Math.max(this.#aliveAtMs, sentAtMs);
  }

  #requireJoin(): void {
    this.#aliveAtMs = -Infinity;
    for (const wake of this.#listeners) wake();
  }

  onceRebalancing(wake: () => void): () => void {
    this.#listeners.add(wake);
    return () => this.#listeners.delete(wake);
  }

  async commit(member: MemberRequest, topic: string, offsets: Positions): Promise<TopicsErrorCode | undefined> {
    const partitions = [...offsets].map(([partition, offset]) => ({
      partition,
      offset,
      leaderEpoch: -1,
      metadata: "",
    }));
    const request = { ...member, retentionMs: -1, topics: [{ topic, partitions }] };
    const refused = await this.#cluster.retrying(`committing for consumer group ${this.#group} at`, async () => {
      const { topics } = await this.#call("offsetCommit", request);
      return memberErrorOf(topics[0]?.partitions.find(({ error }) => error !== 0)?.error ?? 0);
    });
    if (refused !== undefined) this.#requireJoin();
    return refused;
  }

  /** If the coordinator is lost, the session ends by its timeout. */
  async leave(memberId: string = this.#member?.().memberId ?? ""): Promise<void> {
    clearInterval(this.#timer);
    this.#timer = undefined;
    if (this.#members.delete(this) && memberId !== "") {
      // A join in flight would hold this request back.
      if (this.#aliveAtMs === -Infinity) this.#connections?.disconnect();
      const request = { memberId, members: [{ memberId, instanceId: null, reason: null }] };
      await this.#call("leaveGroup", request, leaveMsMax).catch(() => undefined);
    }
    this.#connections?.close();
    this.#connections = undefined;
    this.#requireJoin();
  }
}
