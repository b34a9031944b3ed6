import { assert } from "@tutti/stdx";
import type { LoggedConfiguration, Members } from "../core/configuration.ts";
import type { Entry, NodeId } from "../core/entry.ts";
import type { Send } from "../core/effects.ts";
import type { ReplicaMessage } from "../core/messages.ts";
import type { CoreStatus } from "../core/replica-core.ts";
import { counterOf, epochOf, formatZxid, type Zxid } from "../core/zxid.ts";
import type { DiskImage } from "./record-disk.ts";
import { nameOf, submissionOf } from "./request-name.ts";

/** The checker's view of one node. */
interface Follower {
  /** Index in the chain of the next entry that the node must apply. */
  next: number;
}

/** The checks that run at every step of a simulated replica, for all protocols. */
export type ReplicaChecker = Pick<
  Checker,
  | "chain"
  | "committedEnd"
  | "configurations"
  | "started"
  | "restored"
  | "logged"
  | "sent"
  | "status"
  | "repeated"
  | "lost"
  | "readAsked"
  | "readAnswered"
> & {
  /** `isDuplicate`: the state machine already applied this request and does not see it again. */
  applied(node: NodeId, entry: Entry, isDuplicate: boolean): void;
};

/** State that a checker can look up itself. */
export interface CheckerSight {
  /** The members at the start. */
  readonly members: Members;
  /** Returns the content of a node's disk; undefined if it cannot be seen at this level. */
  readonly imageOf: (node: NodeId) => DiskImage | undefined;
  /** Returns the epoch of a node. */
  readonly epochOf: (node: NodeId) => number;
  /** True if some positions are not seen as applied: requests that the state machine refused, and no-ops. */
  readonly hasRefusals?: boolean;
}

/**
 * Checks the guarantees of the protocol after every event of a simulated ensemble. Keeps one chain: the entries in the
 * order in which they were first applied anywhere.
 */
export class Checker {
  readonly chain: Entry[] = [];
  /** Positions of entries that only the replicas see. */
  readonly unseen: Set<Zxid> = new Set<Zxid>();
  readonly #indexOf: Map<Zxid, number> = new Map<Zxid, number>();
  readonly #keys: Set<string> = new Set<string>();
  readonly #followers: Map<NodeId, Follower> = new Map<NodeId, Follower>();
  readonly #leaders: Map<number, NodeId> = new Map<number, NodeId>();
  readonly #requests: Map<Zxid, string> = new Map<Zxid, string>();
  readonly #lost: Set<string> = new Set<string>();
  readonly #committedIn: number[] = [];
  readonly #entered: Map<NodeId, number> = new Map<NodeId, number>();
  readonly #submitted: Map<string, number> = new Map<string, number>();
  readonly #repeated: Set<string> = new Set<string>();
  readonly #reads: Map<string, Zxid> = new Map<string, Zxid>();
  /** The configuration at the end of the chain, then all later ones that any node has logged. */
  #configurations: LoggedConfiguration[];
  readonly #sight: CheckerSight;

  constructor(sight: CheckerSight) {
    this.#sight = sight;
    this.#configurations = [{ ...sight.members, outgoing: undefined, position: 0n }];
  }

  /** The applied configuration, followed by those that may still be committed. */
  get configurations(): readonly LoggedConfiguration[] {
    return this.#configurations;
  }

  get committedEnd(): Zxid {
    return this.chain.at(-1)?.zxid ?? 0n;
  }

  /** Handles the start of a node from its own snapshot. */
  started(node: NodeId, snapshot: Zxid): void {
    this.#followers.set(node, { next: this.#positionAfter(node, snapshot) });
    this.#enteredEpoch(node);
  }

  restored(node: NodeId, snapshot: Zxid): void {
    this.started(node, snapshot);
  }

  /** Checks agreement and total order: all nodes apply the same entries in the same order, each once. */
  applied(node: NodeId, entry: Entry): void {
    const follower = this.#followers.get(node);
    assert(follower !== undefined, "only a started node applies");
    const known = this.chain[follower.next];
    const at = formatZxid(entry.zxid);
    if (known === undefined) {
      this.#extend(node, entry);
    } else {
      assert(known.zxid === entry.zxid, `node ${node} applies ${formatZxid(known.zxid)} next, not ${at}`);
      assert(nameOf(known) === nameOf(entry), `every node applies the same transaction at ${at}`);
    }
    follower.next += 1;
    const image = this.#sight.imageOf(node);
    const isHeld = image === undefined || holds(image, entry.zxid);
    assert(isHeld, `node ${node} applies ${at} only when its own disk holds it`);
  }

  #extend(node: NodeId, entry: Entry): void {
    const at = formatZxid(entry.zxid);
    const end = this.chain.at(-1);
    // Local and global primary order: the positions of one leader have no gaps, and no later epoch was applied before.
    assert(end === undefined || entry.zxid > end.zxid, `${at} is applied after everything smaller`);
    const mayMiss = this.#sight.hasRefusals === true;
    let previous = entry.zxid - 1n;
    while (this.unseen.has(previous)) previous -= 1n;
    const gapless = mayMiss || counterOf(previous) === 0 || previous === end?.zxid;
    assert(gapless, `${at} is applied only behind what its leader proposed before`);
    this.#enterConfiguration(entry);
    this.#checkMajority(node, entry.zxid);
    const key = nameOf(entry);
    assert(!this.#lost.has(key) || this.#repeated.has(key), `request ${key}, reported lost, is never applied`);
    assert(!this.#keys.has(key), `request ${key} is applied once`);
    this.#keys.add(key);
    this.#checkSubmission(entry);
    this.#indexOf.set(entry.zxid, this.chain.length);
    this.chain.push(entry);
    this.#committedIn.push(this.#sight.epochOf(node));
  }

  /**
   * Checks that a majority of disks holds the position. A leader may already use a later configuration that it has
   * logged.
   */
  #checkMajority(node: NodeId, zxid: Zxid): void {
    const isHeld = this.#configurations.some(
      ({ voters, outgoing }) =>
        this.#isOnMajority(voters, zxid) && (outgoing === undefined || this.#isOnMajority(outgoing, zxid)),
    );
    assert(isHeld, `${formatZxid(zxid)}, applied by ${node}, is on a majority of disks`);
  }

  #enterConfiguration({ configuration, zxid }: Entry): void {
    if (configuration !== undefined) this.configurationApplied({ ...configuration, position: zxid });
  }

  /**
   * Handles an applied configuration. Also called directly at levels where entries without a transaction are not
   * visible.
   */
  configurationApplied(configuration: LoggedConfiguration): void {
    const present = this.#configurations[0];
    if (present !== undefined && present.position >= configuration.position) return;
    const later = this.#configurations.filter(({ position }) => position > configuration.position);
    this.#configurations = [configuration, ...later];
  }

  configurationLogged(configuration: LoggedConfiguration): void {
    const present = this.#configurations[0];
    if (present !== undefined && present.position >= configuration.position) return;
    if (this.#configurations.some(({ position }) => position === configuration.position)) return;
    this.#configurations.push(configuration);
  }

  /**
   * Counts a voter whose disk was wiped as a holder, because it may have had the entry. Until it is in step again, it
   * has no vote to misuse.
   */
  #isOnMajority(voters: readonly NodeId[], zxid: Zxid): boolean {
    const holders = voters.filter((voter) => {
      const image = this.#sight.imageOf(voter);
      return image === undefined || holds(image, zxid) || !image.epochs.voting;
    });
    return holders.length * 2 > voters.length;
  }

  /**
   * Checks that the requests submitted by one run of a replica are applied in order. Some may be lost, but none may be
   * late.
   */
  #checkSubmission(entry: Entry): void {
    const submission = submissionOf(entry);
    if (submission === undefined) return;
    const source = `${submission.node}.${submission.life}`;
    const last = this.#submitted.get(source) ?? 0;
    assert(submission.sequence > last, `request ${nameOf(entry)} is applied before its later ones, up to ${last}`);
    this.#submitted.set(source, submission.sequence);
  }

  /**
   * Checks the order of log and epoch: a disk that has entered an epoch holds everything committed before it
   * (ZOOKEEPER-4643).
   */
  #enteredEpoch(node: NodeId): void {
    const image = this.#sight.imageOf(node);
    if (image === undefined) return;
    const { current } = image.epochs;
    if (this.#entered.get(node) === current) return;
    this.#entered.set(node, current);
    const last = this.#lastBefore(current);
    const at = formatZxid(last);
    assert(
      last === 0n || holds(image, last),
      `node ${node} enters epoch ${current} with ${at}, committed before, on its disk`,
    );
  }

  /**
   * Returns the last position that was first applied under an earlier epoch. The epoch of the entry itself is not
   * enough, because a new leader may commit entries of an old epoch.
   */
  #lastBefore(epoch: number): Zxid {
    const index = this.#committedIn.findLastIndex((committedIn) => committedIn < epoch);
    return this.chain[index]?.zxid ?? 0n;
  }

  #positionAfter(node: NodeId, snapshot: Zxid): number {
    if (snapshot === 0n) return 0;
    const index = this.#indexOf.get(snapshot);
    assert(index !== undefined, `the snapshot of node ${node} at ${formatZxid(snapshot)} holds committed entries only`);
    return index + 1;
  }

  /** Checks log matching: a position contains the same request in every log. */
  logged(node: NodeId, entry: Entry): void {
    const key = nameOf(entry);
    const known = this.#requests.get(entry.zxid);
    if (known === undefined) {
      this.#requests.set(entry.zxid, key);
      if (entry.configuration !== undefined) {
        this.#configurations.push({ ...entry.configuration, position: entry.zxid });
      }
    } else assert(known === key, `${formatZxid(entry.zxid)} in the log of ${node} is the request it is everywhere`);
  }

  /** Checks that acknowledged data is durable. Uses the content of the disk, not what the driver reports. */
  sent(
    node: NodeId,
    { message }: Pick<Send<ReplicaMessage>, "message">,
    image: DiskImage | undefined = this.#sight.imageOf(node),
  ): void {
    if (image === undefined) return;
    switch (message.kind) {
      case "ack":
        if (counterOf(message.zxid) === 0) {
          assert(image.epochs.current >= epochOf(message.zxid), `node ${node} acks an epoch that its disk holds`);
        } else {
          assert(holds(image, message.zxid), `node ${node} acks ${formatZxid(message.zxid)} when its disk holds it`);
        }
        return;
      case "leaderInfo":
        assert(image.epochs.accepted >= message.epoch, `leader ${node} announces an epoch that its disk holds`);
        return;
      case "ackEpoch":
        assert(endOf(image) >= message.lastZxid, `node ${node} reports a log end that its disk holds`);
        // The promised epoch is later than the current one, so the disk must contain it.
        assert(image.epochs.accepted > message.currentEpoch, `node ${node} promises an epoch that its disk holds`);
        return;
      case "notification":
        if (message.state === "looking" && message.leader === node) {
          assert(endOf(image) === message.zxid, `node ${node} votes with the log end of its disk`);
        }
        return;
      default:
        return;
    }
  }

  /** Checks that an epoch has one leader with a complete log, and that applied <= committed <= logged. */
  status(status: CoreStatus): void {
    const { id, delivered, durable, logged, committed } = status;
    this.#enteredEpoch(id);
    assert(durable <= logged, `node ${id} has nothing durable that it did not log`);
    assert(delivered <= committed, `node ${id} applies nothing that is not committed`);
    if (status.role !== "leading" || status.phase !== "broadcast") return;
    const known = this.#leaders.get(status.epoch);
    if (known === id) return;
    assert(known === undefined, `epoch ${status.epoch} has one leader, ${known}, not also ${id}`);
    this.#leaders.set(status.epoch, id);
    // A leader may learn late that it is established. It need not know what a later epoch has committed meanwhile.
    const end = this.#lastBefore(status.epoch);
    assert(logged >= end, `the leader of epoch ${status.epoch}, ${id}, holds ${formatZxid(end)}, which was applied`);
  }

  /** Checks that an acknowledged request is applied at the reported position. */
  acknowledged(key: string, position: Zxid): void {
    const index = this.#indexOf.get(position);
    const entry = index === undefined ? undefined : this.chain[index];
    assert(
      entry !== undefined && nameOf(entry) === key,
      `request ${key}, acknowledged, is what was applied at ${formatZxid(position)}`,
    );
  }

  /** Marks a request that is made at several nodes. One of its proposals may then be lost and another applied. */
  repeated(key: string): void {
    this.#repeated.add(key);
  }

  isRepeated(key: string): boolean {
    return this.#repeated.has(key);
  }

  lost(key: string): void {
    if (this.#repeated.has(key)) return;
    assert(!this.#keys.has(key), `request ${key}, which was applied, is not reported lost`);
    this.#lost.add(key);
  }

  readAsked(read: string): void {
    this.#reads.set(read, this.committedEnd);
  }

  /** Checks that reads are linearizable: they include everything that was applied anywhere before the request. */
  readAnswered(read: string, position: Zxid): void {
    const asked = this.#reads.get(read);
    this.#reads.delete(read);
    const seen = formatZxid(position);
    assert(
      asked === undefined || position >= asked,
      `read ${read} at ${seen} sees what was applied before it was asked`,
    );
  }
}

function endOf(image: DiskImage): Zxid {
  return image.entries.at(-1)?.zxid ?? image.base;
}

function holds(image: DiskImage, zxid: Zxid): boolean {
  if (zxid <= image.snapshot.position) return true;
  let low = 0;
  let high = image.entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const at = image.entries[middle]?.zxid ?? 0n;
    if (at === zxid) return true;
    if (at < zxid) low = middle + 1;
    else high = middle;
  }
  return false;
}
