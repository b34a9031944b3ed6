import type { Clock, Members } from "@tutti/consensus";
import type { Changes } from "../broker/changes.ts";
import type { Appended, Partition } from "../broker/partition.ts";
import { type Change, type ChangedPartition, encodeChange, type SentChange } from "../core/change.ts";
import type { JournalEntry } from "../core/journal-entry.ts";
import type { Marker } from "../core/record-batch.ts";
import { TopicsError } from "../topics-error.ts";
import { exceedsQuorum, InSyncMembers } from "./in-sync-members.ts";
import { describeFullMembers } from "./member-view.ts";

const nothing = new Uint8Array(0);

function placeOf({ topic, topicId, index }: Partition): ChangedPartition {
  return { topic, topicId, partition: index };
}

interface LeaderChangesOptions {
  /** Sends bytes through the log of the ensemble. Returns false if there is no leader. */
  readonly submit: (bytes: Uint8Array) => boolean;
  readonly notLeader: () => TopicsError;
  readonly followers: Members;
  readonly outOfSync: readonly number[];
  readonly clock: Clock;
}

/** Changes of a leader in one term. Each resolves when a quorum has it and this member has carried it out. */
export class LeaderChanges implements Changes {
  readonly term: number;
  readonly inSync: InSyncMembers;
  readonly #submit: (bytes: Uint8Array) => boolean;
  readonly #notLeader: () => TopicsError;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #serial = 0;
  #hasEnded = false;

  constructor(term: number, given: LeaderChangesOptions) {
    this.term = term;
    this.#submit = given.submit;
    this.#notLeader = given.notLeader;
    this.inSync = new InSyncMembers(given.followers, given.outOfSync, given.clock);
  }

  #send(change: Change, batch: Uint8Array = nothing): Promise<unknown> {
    this.#serial += 1;
    const serial = this.#serial;
    this.inSync.noteSent(serial, batch.length);
    if (this.#hasEnded || !this.#submit(encodeChange({ term: this.term, serial, change, batch }))) {
      return Promise.reject(this.#notLeader());
    }
    const waiting = Promise.withResolvers<unknown>();
    this.#waiting.set(serial, waiting);
    return waiting.promise;
  }

  /** Handles the outcome of a change that was applied. It may belong to another leader. */
  settle({ term, serial }: SentChange, outcome: Promise<unknown>): void {
    if (term !== this.term) return;
    this.#waiting.get(serial)?.resolve(outcome);
    this.#waiting.delete(serial);
  }

  /** Ends the term. Changes in progress may still be applied, so their callers must try again. */
  end(): void {
    this.#hasEnded = true;
    this.inSync.end(this.#notLeader());
    for (const { reject } of this.#waiting.values()) reject(this.#notLeader());
    this.#waiting.clear();
  }

  async put(entries: readonly JournalEntry[]): Promise<void> {
    if (entries.length > 0) await this.#send({ kind: "put", entries });
  }

  append(partition: Partition, batch: Uint8Array, nowMs: number, copyCount: number): Promise<Appended> {
    const full = this.#hasEnded ? [] : this.inSync.findFull(batch.length);
    if (full.length > 0 && !partition.has(batch)) {
      partition.traffic.failedWrites += 1;
      return Promise.reject(new TopicsError("storage-failed", describeFullMembers(full)));
    }
    const waitsForReports = exceedsQuorum(copyCount, this.inSync.serverCount) && !this.#hasEnded;
    const refusal = waitsForReports ? this.inSync.check(copyCount) : undefined;
    if (refusal !== undefined) return Promise.reject(refusal);
    const stored = this.#send({ kind: "append", place: placeOf(partition), nowMs }, batch) as Promise<Appended>;
    if (!waitsForReports) return stored;
    return Promise.all([stored, this.inSync.untilCopied(this.#serial, copyCount)]).then(([appended]) => appended);
  }

  async endTransaction(partition: Partition, marker: Marker, nowMs: number): Promise<void> {
    await this.#send({ kind: "end-transaction", place: placeOf(partition), marker, nowMs });
  }

  async deleteBefore(partition: Partition, offset: number): Promise<void> {
    await this.#send({ kind: "delete-before", place: placeOf(partition), offset });
  }

  /** Makes all members continue a partition after the records in this member's files. */
  async adopt(partition: Partition, nowMs: number): Promise<void> {
    const state = (await partition.log.stateOfDisk()).store();
    await this.#send({ kind: "adopt", target: placeOf(partition), state, nowMs });
  }

  async clean(nowMs: number): Promise<void> {
    await this.#send({ kind: "clean", nowMs });
  }

  /** The topics stay open, because this member follows the next leader. */
  async close(): Promise<void> {
    this.end();
  }
}
