import { TopicsError } from "../topics-error.ts";
import { describeProblems, logSettingsOf, type LogSettings } from "../core/topic-settings.ts";
import type { TopicPartition } from "../core/transaction.ts";
import { PartitionLog } from "../log/partition-log.ts";
import type { LogStore, StoreSpace } from "../ports/log-files.ts";
import { AclTable } from "./acl-table.ts";
import { futureMsMaxDefault } from "./accept-batch.ts";
import { cleanPartition } from "./clean-partition.ts";
import { Partition } from "./partition.ts";
import type { StoredTopic, Topic } from "./topic.ts";
import { deriveUuid } from "./topic-uuid.ts";

export interface TopicTableOptions {
  readonly store: LogStore;
  /** True: batches are acknowledged after a sync. */
  readonly isSynced: boolean;
  /** True: an ensemble orders all changes. */
  readonly isReplica?: boolean;
  /** Servers that have a copy of each topic. Default 1. */
  readonly serverCount?: () => number;
  /** Returns the time for which compaction must keep tombstones and markers for other members. Default 0. */
  readonly deleteRetentionMsMin?: () => number;
  readonly warn: (message: string) => void;
}

/** An empty file in the directory of a topic that the journal has lost. */
const orphanMark = "orphan";

/** The state that every server has, also if it does not lead: topics, the logs of their partitions, and ACLs. */
export class TopicTable {
  readonly acls: AclTable = new AclTable();
  readonly space: StoreSpace | undefined;
  /** The running backups. Compaction waits for them, and so does retention unless the disk is full. */
  readonly backups: Set<object> = new Set();
  /** Number of partitions that were opened or deleted, as a sign of progress. */
  stepCount = 0;
  readonly #options: TopicTableOptions;
  readonly #topics = new Map<string, Topic>();
  readonly #byUuid = new Map<string, Topic>();
  readonly #clusterId: () => string;
  #cleaning: Promise<void> | undefined;
  /** Partitions whose last cleaning failed, so that a lasting failure is reported once. */
  readonly #uncleaned = new WeakSet<Partition>();
  /** Partitions for which a record from the future was reported. */
  readonly #blocked = new WeakSet<Partition>();
  readonly #listeners = new Set<() => void>();
  readonly #closing = new AbortController();

  /** `clusterId` is a function, because an ensemble decides on its id after the table exists. */
  constructor(options: TopicTableOptions, clusterId: () => string) {
    this.#clusterId = clusterId;
    this.#options = options;
    this.space = options.store.space;
  }

  /** In the order of their creation, which is the same on all members, although their files take different times. */
  topics(): readonly Topic[] {
    return [...this.#topics.values()].sort((left, right) => left.id - right.id);
  }

  find(name: string): Topic | undefined {
    return this.#topics.get(name);
  }

  findByUuid(uuid: string): Topic | undefined {
    return this.#byUuid.get(uuid);
  }

  findPartition({ topic, partition }: TopicPartition): Partition | undefined {
    return this.#topics.get(topic)?.partitions[partition];
  }

  partitions(): readonly Partition[] {
    return this.topics().flatMap((topic) => topic.partitions);
  }

  /** Creates, changes or deletes a topic, so that it is as the journal says. null: there is no such topic. */
  async set(name: string, stored: StoredTopic | null): Promise<void> {
    let topic = this.#topics.get(name);
    if (topic !== undefined && topic.id !== stored?.id) {
      await this.#delete(topic);
      topic = undefined;
    }
    if (stored === null) return;
    const { id, uuid = deriveUuid(this.#clusterId(), id), partitionCount, settings } = stored;
    const changed: Topic = topic ?? { name, id, uuid, settings, partitions: [] };
    const reported = describeProblems(topic?.settings ?? {}, this.#options.serverCount?.());
    for (const line of describeProblems(settings, this.#options.serverCount?.()))
      if (!reported.includes(line)) this.#options.warn(`topic ${name}: ${line}`);
    changed.settings = settings;
    for (const partition of changed.partitions) partition.settings = logSettingsOf(settings);
    await this.#openPartitions(changed, partitionCount);
    this.#topics.set(name, changed);
    this.#byUuid.delete(changed.uuid);
    changed.uuid = uuid;
    this.#byUuid.set(uuid, changed);
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` after a topic is created, changed or deleted. Returns a function that cancels it. */
  onChanged(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #openPartitions(topic: Topic, partitionCount: number): Promise<void> {
    const { store, isSynced, isReplica = false, warn } = this.#options;
    const opened: Partition[] = [];
    try {
      for (let index = topic.partitions.length; index < partitionCount; index += 1) {
        const limits = (): LogSettings => partition.settings;
        const name = `${topic.name}-${index}`;
        const directory = await store.openDirectory(`${directoryOf(topic)}/${index}`);
        const { isCompacted } = logSettingsOf(topic.settings);
        const log = await PartitionLog.open(directory, { isSynced, isReplica, isCompacted, limits, warn, name });
        const partition = new Partition(topic, index, log);
        opened.push(partition);
        this.stepCount += 1;
      }
    } catch (thrown) {
      await Promise.all(opened.map((partition) => partition.log.close()));
      throw thrown;
    }
    topic.partitions.push(...opened);
  }

  async #delete(topic: Topic): Promise<void> {
    this.#topics.delete(topic.name);
    this.#byUuid.delete(topic.uuid);
    for (const listener of this.#listeners) listener();
    for (const partition of topic.partitions) {
      partition.isDeleted = true;
      partition.wake();
      await partition.log.close({ isDeleted: true }).catch(() => undefined);
      this.stepCount += 1;
    }
    await this.#options.store.removeDirectory(directoryOf(topic));
  }

  /** Removes directories of topics whose deletion was interrupted. `nextId`: no topic had this id yet. */
  async removeDeleted(nextId: number): Promise<void> {
    const { store } = this.#options;
    for (const { name, id } of await this.#unusedDirectories()) {
      if (id < nextId && !(await (await store.openDirectory(name)).list()).includes(orphanMark))
        await store.removeDirectory(name);
    }
  }

  /**
   * Marks the directories of topics that the journal has lost. They would count as deleted once new topics have taken
   * their ids. Returns the first id that is free.
   */
  async keepOrphans(nextId: number): Promise<number> {
    const { store, warn } = this.#options;
    const orphans = (await this.#unusedDirectories()).filter(({ id }) => id >= nextId);
    for (const { name } of orphans) {
      warn(
        `the folder ${name} belongs to a topic whose entry is lost; it is not served, and stays until you delete it`,
      );
      const directory = await store.openDirectory(name);
      await (await directory.open(orphanMark)).close();
      await directory.sync();
    }
    return Math.max(nextId, ...orphans.map(({ id }) => id + 1));
  }

  async #unusedDirectories(): Promise<readonly { readonly name: string; readonly id: number }[]> {
    const used = new Set(this.topics().map(directoryOf));
    return (await this.#options.store.listDirectories()).flatMap((name) => {
      const id = /~(\d+)$/.exec(name)?.[1];
      return id === undefined || used.has(name) ? [] : [{ name, id: Number(id) }];
    });
  }

  /** Deletes what retention no longer keeps, and compacts. One run at a time. */
  clean(nowMs: number): Promise<void> {
    this.#cleaning ??= this.#cleanAll(nowMs).finally(() => (this.#cleaning = undefined));
    return this.#cleaning;
  }

  /** Warns once for each partition if it has a record whose time is so far ahead that it blocks retention. */
  checkTimestamp(partition: Partition, timestampMs: number, nowMs: number): void {
    const { isDeleted, retentionMs } = partition.settings;
    if (timestampMs <= nowMs + futureMsMaxDefault || !isDeleted || retentionMs < 0 || this.#blocked.has(partition))
      return;
    this.#blocked.add(partition);
    this.#options.warn(
      `${partition.name} has a record with the timestamp ${new Date(timestampMs).toJSON() ?? timestampMs}, so retention.ms deletes neither it nor later records before that time; only retention.bytes still limits the partition. To reject such records, set message.timestamp.after.max.ms`,
    );
  }

  async #cleanAll(nowMs: number): Promise<void> {
    const { signal } = this.#closing;
    for (const partition of this.partitions()) {
      if (partition.isDeleted || signal.aborted) continue;
      try {
        await cleanPartition(partition, nowMs, {
          space: this.space,
          isHeld: () => this.backups.size > 0,
          deleteRetentionMsMin: this.#options.deleteRetentionMsMin?.() ?? 0,
          signal,
        });
        this.#uncleaned.delete(partition);
        this.checkTimestamp(partition, partition.log.timestampMsMax, nowMs);
      } catch (thrown) {
        // The other partitions must still be cleaned. The next run tries this one again.
        if (this.#uncleaned.has(partition) || partition.isDeleted || thrown === signal.reason) continue;
        this.#uncleaned.add(partition);
        this.#options.warn(`cannot clean ${partition.name}: ${TopicsError.from(thrown, "storage-failed").message}`);
      }
    }
  }

  /** Wakes all readers that wait for records. */
  wake(): void {
    for (const partition of this.partitions()) partition.wake();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.space?.stopWaiting();
    await this.#cleaning?.catch(() => undefined);
    this.wake();
    await Promise.all(this.partitions().map((partition) => partition.log.close()));
  }
}

/** Names cannot have a "~", so the id never mixes with them. */
export function directoryOf({ name, id }: Pick<Topic, "name" | "id">): string {
  return `${name}~${id}`;
}
