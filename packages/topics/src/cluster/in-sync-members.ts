import type { Clock } from "@tutti/consensus";
import { TopicsError } from "../topics-error.ts";

/** Time between two reports of a follower that has no other reason for one. */
export const reportEveryMs = 1000;
/** A member that has not reported for so many intervals is out of sync. Kafka's `replica.lag.time.max.ms`. */
const silentIntervalsMax = 5;

interface Follower {
  /** The last change that it has reported, by its number in this term. */
  serial: number;
  silentIntervals: number;
}

interface Waiter extends Pick<PromiseWithResolvers<void>, "resolve" | "reject"> {
  readonly serial: number;
  readonly copyCount: number;
  intervals: number;
}

/** The leader's view of its followers' progress in one term, for topics whose `min.insync.replicas` is more than a quorum. */
export class InSyncMembers {
  #followers: ReadonlyMap<number, Follower> = new Map();
  readonly #waiters = new Set<Waiter>();
  readonly #stopTimer: () => void;

  /** All followers count as in sync at first, so that a change of leader rejects no records. */
  constructor(followerIds: readonly number[], clock: Pick<Clock, "every">) {
    this.setFollowers(followerIds);
    this.#stopTimer = clock.every(reportEveryMs, () => this.#tick());
  }

  get serverCount(): number {
    return 1 + this.#followers.size;
  }

  setFollowers(ids: readonly number[]): void {
    this.#followers = new Map(ids.map((id) => [id, this.#followers.get(id) ?? { serial: 0, silentIntervals: 0 }]));
  }

  /** Notes that a follower has all changes up to `serial`. */
  report(id: number, serial: number): void {
    const follower = this.#followers.get(id);
    if (follower === undefined) return;
    follower.serial = Math.max(follower.serial, serial);
    follower.silentIntervals = 0;
    for (const waiter of this.#waiters) {
      if (!this.#isCopied(waiter)) continue;
      this.#waiters.delete(waiter);
      waiter.resolve();
    }
  }

  /** Returns the error for a batch that cannot get its copies at present. undefined: enough members are in sync. */
  check(copyCount: number): TopicsError | undefined {
    const count = this.#count(({ silentIntervals }) => silentIntervals < silentIntervalsMax);
    if (count >= this.#capped(copyCount)) return undefined;
    return new TopicsError(
      "too-few-replicas",
      `min.insync.replicas=${copyCount} servers must be in sync, got ${count}`,
    );
  }

  /** Waits until enough members have a change. Rejects with `too-few-copies` if that takes too long. */
  untilCopied(serial: number, copyCount: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const waiter = { serial, copyCount, intervals: 0, resolve, reject };
      if (this.#isCopied(waiter)) resolve();
      else this.#waiters.add(waiter);
    });
  }

  /** Counts the leader and some followers. */
  #count(isCounted: (follower: Follower) => boolean): number {
    return 1 + [...this.#followers.values()].filter(isCounted).length;
  }

  #capped(copyCount: number): number {
    return Math.min(copyCount, this.serverCount);
  }

  #isCopied({ serial, copyCount }: Waiter): boolean {
    return this.#count((follower) => follower.serial >= serial) >= this.#capped(copyCount);
  }

  #tick(): void {
    for (const follower of this.#followers.values()) follower.silentIntervals += 1;
    for (const waiter of this.#waiters) {
      waiter.intervals += 1;
      if (waiter.intervals < silentIntervalsMax) continue;
      this.#waiters.delete(waiter);
      waiter.reject(
        new TopicsError(
          "too-few-copies",
          `the records are stored, but on fewer than min.insync.replicas=${waiter.copyCount} servers`,
        ),
      );
    }
  }

  /** Rejects all waiting calls. */
  end(reason: TopicsError): void {
    this.#stopTimer();
    for (const { reject } of this.#waiters) reject(reason);
    this.#waiters.clear();
  }
}

/** True if so many copies are more than the quorum that every change has. */
export function exceedsQuorum(copyCount: number, serverCount: number): boolean {
  return Math.min(copyCount, serverCount) > Math.floor(serverCount / 2) + 1;
}
