import { createMutex, showValue } from "@tutti/stdx";
import type { ProducerChannel } from "../client/backend.ts";
import type { PendingBatch } from "../client/build-batches.ts";
import { checkGroupName } from "../client/option-checks.ts";
import type { MemberRequest } from "../core/group.ts";
import type { PendingOffset, ProducerIdentity, TopicPartition } from "../core/transaction.ts";
import { errorNumbers } from "../protocol/error-numbers.ts";
import type { PartitionErrors } from "../protocol/group-requests.ts";
import type { Requests } from "../protocol/requests.ts";
import { invalidOptions, TopicsError } from "../topics-error.ts";
import { checkResponse, coordinatorKinds } from "./cluster.ts";
import type { Deadline } from "./deadline.ts";
import { RecordSender, type SenderParts } from "./record-sender.ts";
import type { ServerNode } from "./wire.ts";

export interface ProducerParts extends Omit<SenderParts, "transaction"> {
  readonly transactionalId: string;
  readonly timeoutMs: number;
}

const newProducer: ProducerIdentity = { producerId: -1, producerEpoch: -1 };

/**
 * Starts an epoch of a transactional producer. With `known`, the server rejects it if another producer has taken the
 * id.
 */
export async function openRemoteProducer(
  parts: ProducerParts,
  known: ProducerIdentity = newProducer,
): Promise<ProducerChannel> {
  const { cluster, transactionalId, timeoutMs } = parts;
  if (typeof transactionalId !== "string" || transactionalId === "")
    throw invalidOptions(`transactional id must be a non-empty string, got ${showValue(transactionalId)}`);
  return cluster.retrying(`initializing transactions for ${transactionalId} at`, async (deadline) => {
    const node = await cluster.coordinatorOf(coordinatorKinds.transaction, transactionalId);
    const { error, ...answer } = await cluster.shared.call(
      node,
      "initProducer",
      {
        transactionalId,
        timeoutMs,
        ...known,
      },
      deadline,
    );
    checkResponse(error);
    return new RemoteProducer(parts, { producerId: answer.producerId, producerEpoch: answer.producerEpoch });
  });
}

function checkPartitions(topics: PartitionErrors["topics"]): void {
  const errors = topics.flatMap(({ partitions }) => partitions.map(({ error }) => error));
  checkResponse(errors.find((error) => error !== 0 && error !== errorNumbers.operationNotAttempted) ?? 0);
}

class RemoteProducer implements ProducerChannel {
  readonly #parts: ProducerParts;
  readonly #identity: ProducerIdentity;
  readonly #transaction: NonNullable<SenderParts["transaction"]>;
  readonly #sender: RecordSender;
  /** Partitions and groups of the open transaction. Empty: the coordinator has none. */
  readonly #added = new Set<string>();
  /** Topics whose id the open transaction has fetched. */
  readonly #refreshed = new Set<string>();
  /** Partitions that calls wait for. One request adds them all. */
  readonly #wanted: TopicPartition[] = [];
  /** Calls run one after the other, so that records keep their order. */
  readonly #mutex = createMutex();
  hasLostRequest = false;
  /** True from a commit until the next request that may open a transaction. */
  #isCommitted = false;

  constructor(parts: ProducerParts, identity: ProducerIdentity) {
    this.#parts = parts;
    this.#identity = identity;
    this.#transaction = { ...identity, transactionalId: parts.transactionalId };
    this.#sender = new RecordSender({ ...parts, transaction: this.#transaction });
  }

  async #call<N extends "addPartitions" | "addOffsets" | "commitInTransaction" | "endTransaction">(
    node: ServerNode,
    name: N,
    request: Requests[N][0],
    deadline: Deadline,
  ): Promise<Requests[N][1]> {
    this.#isCommitted &&= name === "endTransaction";
    try {
      return await this.#parts.cluster.shared.call(node, name, request, deadline);
    } catch (thrown) {
      this.hasLostRequest = true;
      throw thrown;
    }
  }

  #atCoordinator(what: string, call: (node: ServerNode, deadline: Deadline) => Promise<void>): Promise<void> {
    const { cluster, transactionalId } = this.#parts;
    return cluster.retrying(`${what} a transaction of ${transactionalId} at`, async (deadline) =>
      call(await cluster.coordinatorOf(coordinatorKinds.transaction, transactionalId), deadline),
    );
  }

  addPartitions(places: readonly TopicPartition[]): Promise<void> {
    this.#wanted.push(...places);
    return this.#mutex.run(async () => {
      const keyOf = ({ topic, partition }: TopicPartition): string => `partition ${topic}:${partition}`;
      const all = new Map([...this.#wanted.splice(0), ...places].map((place) => [keyOf(place), place]));
      const fresh = [...all.values()].filter((place) => !this.#added.has(keyOf(place)));
      if (fresh.length === 0) return;
      const topics = [...Map.groupBy(fresh, ({ topic }) => topic)].map(([topic, rows]) => ({
        topic,
        partitions: rows.map(({ partition }) => partition),
      }));
      await this.#atCoordinator("extending", async (node, deadline) => {
        const request = { transactions: [{ ...this.#transaction, isCheck: false, topics }] };
        const { transactions } = await this.#call(node, "addPartitions", request, deadline);
        checkPartitions(transactions[0]?.topics ?? []);
      });
      for (const place of fresh) this.#added.add(keyOf(place));
    });
  }

  append(batch: PendingBatch): Promise<number> {
    return this.#sender.append(batch);
  }

  addOffset(
    { group, topic, partition, offset, metadata }: PendingOffset,
    member: MemberRequest,
    topicId?: string,
  ): Promise<void> {
    const { cluster } = this.#parts;
    return this.#mutex.run(async () => {
      checkGroupName("transaction.commitRecord", group);
      if (!this.#added.has(`group ${group}`)) {
        await this.#atCoordinator("extending", async (node, deadline) =>
          checkResponse((await this.#call(node, "addOffsets", { ...this.#transaction, group }, deadline)).error),
        );
        this.#added.add(`group ${group}`);
      }
      await cluster.retrying(`committing for consumer group ${group} at`, async (deadline) => {
        if (topicId !== undefined && !(this.#refreshed.has(topic) && cluster.knownTopic(topic)?.id === topicId)) {
          await cluster.refresh([topic]);
          this.#refreshed.add(topic);
        }
        if (topicId !== undefined && cluster.knownTopic(topic)?.id !== topicId) return;
        const node = await cluster.coordinatorOf(coordinatorKinds.group, group);
        const { topics } = await this.#call(
          node,
          "commitInTransaction",
          {
            ...this.#transaction,
            group,
            ...member,
            topics: [{ topic, partitions: [{ partition, offset, leaderEpoch: -1, metadata }] }],
          },
          deadline,
        );
        checkPartitions(topics);
      });
    });
  }

  #end(isCommit: boolean): Promise<void> {
    return this.#atCoordinator(isCommit ? "committing" : "aborting", async (node, deadline) => {
      const request = { ...this.#transaction, isCommit };
      checkResponse((await this.#call(node, "endTransaction", request, deadline)).error);
    });
  }

  async commit(): Promise<void> {
    if (this.#added.size === 0) return;
    await this.#end(true);
    this.#added.clear();
    this.#refreshed.clear();
    this.#isCommitted = true;
    // Kafka responds before it writes the markers, and accepts the same request again only after them. The commit
    // stands in any case.
    await this.#end(true).catch(() => undefined);
  }

  async abort(): Promise<ProducerChannel> {
    // Some versions of Kafka fence a producer that asks for a new epoch while its transaction is open.
    await this.#mutex
      .run(async () => (this.#isCommitted ? undefined : this.#end(false)))
      .catch((thrown: unknown) => {
        if (thrown instanceof TopicsError && thrown.code === "connection-lost") throw thrown;
      });
    return openRemoteProducer(this.#parts, this.#identity);
  }
}
