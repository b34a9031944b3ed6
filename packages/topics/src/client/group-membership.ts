import type { Broker } from "../broker/broker.ts";
import { assignPartitions, strategyNames } from "../core/assign-partitions.ts";
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from "../protocol/consumer-protocol.ts";
import { TopicsError, type TopicsErrorCode } from "../topics-error.ts";

export interface MembershipOptions {
  readonly group: string;
  readonly topic: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
}

/** Answers after which a member joins again. */
const rejoinCodes: ReadonlySet<TopicsErrorCode> = new Set([
  "rebalance-in-progress",
  "illegal-generation",
  "unknown-member",
  "member-id-required",
]);

/**
 * A member of a group in this process. It speaks the same protocol as Kafka's clients, without a socket, so both can be in
 * one group.
 */
export class GroupMembership {
  readonly #broker: Broker;
  readonly #options: MembershipOptions;
  #memberId = "";
  #generation = -1;
  /** Partitions of the topic when they were assigned. The leader joins again if there are more. */
  #assignedCount = 0;
  #isLeader = false;
  #stopHeartbeats: (() => void) | undefined;

  constructor(broker: Broker, options: MembershipOptions) {
    this.#broker = broker;
    this.#options = options;
  }

  get #identity(): { readonly memberId: string; readonly instanceId: null; readonly generation: number } {
    return { memberId: this.#memberId, instanceId: null, generation: this.#generation };
  }

  #partitionCount(topic: string): number {
    return this.#broker.findTopic(topic)?.partitions.length ?? 0;
  }

  /** True if the member must commit its offsets and join again. Counts as a sign of life. */
  mustJoin(): boolean {
    if (this.#generation < 0 || this.#broker.groups.heartbeat(this.#options.group, this.#identity) !== undefined)
      return true;
    return this.#isLeader && this.#partitionCount(this.#options.topic) !== this.#assignedCount;
  }

  /** Joins the group, or joins it again. Resolves with the partitions of this member. */
  async join(signal: AbortSignal): Promise<readonly number[]> {
    const { group, topic, sessionTimeoutMs, rebalanceTimeoutMs } = this.#options;
    const { groups } = this.#broker;
    this.#stopHeartbeats ??= this.#broker.every(sessionTimeoutMs / 3, () => void this.mustJoin());
    const metadata = encodeSubscription([topic]);
    while (!signal.aborted) {
      const joined = await groups.join(group, {
        memberId: this.#memberId,
        needsKnownId: false,
        instanceId: null,
        clientId: "tutti",
        clientHost: "in-process",
        sessionTimeoutMs,
        rebalanceTimeoutMs,
        protocolType: "consumer",
        protocols: strategyNames.map((name) => ({ name, metadata })),
      });
      if (joined.error !== undefined) {
        this.#reactTo(joined.error);
        continue;
      }
      const { memberId, generation, leaderId, members, protocol } = joined;
      this.#memberId = memberId;
      this.#generation = generation;
      this.#isLeader = leaderId === memberId;
      this.#assignedCount = this.#partitionCount(topic);
      const assignments = this.#isLeader ? this.#assign(protocol, members) : [];
      const synced = await groups.sync(group, { ...this.#identity, assignments });
      if (synced.error === undefined) {
        return decodeAssignment(synced.assignment).find((one) => one.topic === topic)?.partitions ?? [];
      }
      this.#reactTo(synced.error);
    }
    return [];
  }

  #assign(
    strategy: string,
    members: readonly { readonly memberId: string; readonly metadata: Uint8Array }[],
  ): readonly { readonly memberId: string; readonly assignment: Uint8Array }[] {
    const subscribed = members.map(({ memberId, metadata }) => ({ memberId, topics: decodeSubscription(metadata) }));
    const assigned = assignPartitions(strategy, subscribed, (topic) => this.#partitionCount(topic));
    return [...assigned].map(([memberId, topics]) => ({
      memberId,
      assignment: encodeAssignment([...topics].map(([topic, partitions]) => ({ topic, partitions }))),
    }));
  }

  /** Prepares for joining again, or throws an error that will not pass. */
  #reactTo(code: TopicsErrorCode): void {
    if (code === "unknown-member") this.#memberId = "";
    this.#generation = -1;
    if (!rejoinCodes.has(code)) {
      throw new TopicsError(
        code,
        `a consumer of ${this.#options.topic} cannot join consumer group ${this.#options.group}`,
      );
    }
  }

  /** Commits offsets. Returns the reason if the member may not; undefined: they are stored. */
  async commit(offsets: ReadonlyMap<number, number>): Promise<TopicsErrorCode | undefined> {
    const { group, topic } = this.#options;
    const refused = this.#broker.groups.checkCommit(group, this.#identity);
    if (refused !== undefined) return refused;
    const commits = [...offsets].map(([partition, offset]) => ({ topic, partition, offset, metadata: "" }));
    await this.#broker.groups.commit(group, commits);
    return undefined;
  }

  /** Calls `wake` once when the group rebalances. Returns a function that cancels it. */
  onceRebalancing(wake: () => void): () => void {
    return this.#broker.groups.onceRebalancing(this.#options.group, wake);
  }

  leave(): void {
    this.#stopHeartbeats?.();
    this.#stopHeartbeats = undefined;
    if (this.#memberId !== "") this.#broker.groups.leave(this.#options.group, this.#memberId, null);
    this.#memberId = "";
    this.#generation = -1;
  }
}
