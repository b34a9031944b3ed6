import type { AcceptedEntry } from "./accepted-entry.ts";
import type { Entry, NodeId, Snapshot } from "./entry.ts";
import type { Zxid } from "./zxid.ts";

/**
 * Identifies a write: 1, 2, 3 … in the order in which writes must reach the disk. 0 is durable from the start.
 *
 * Tokens belong to one run of the replica. After a restart they begin again, so a driver must not pass on completions
 * of the earlier run.
 * @internal
 */
export type Token = number;

/** One connection between two members. A new connection has a new number. */
export type LinkId = number;

/**
 * Durable state besides log and snapshots. The fields are written together, so that no crash can separate them.
 * @internal
 */
export interface Epochs {
  /** Highest epoch promised to a leader. Never decreases. */
  readonly accepted: number;
  /** Highest epoch whose NEWLEADER was acknowledged. Votes carry it. Never decreases, and never exceeds `accepted`. */
  readonly current: number;
  /**
   * False until the member may vote. A member with an empty disk gets its vote once it has caught up with the others.
   */
  readonly voting: boolean;
}

/**
 * A change of the disk. Each is atomic, but after a crash an append may have kept only its first entries.
 * @internal
 */
export type Write =
  | { readonly kind: "append"; readonly entries: readonly Entry[] }
  | { readonly kind: "truncate"; readonly last: Zxid }
  | { readonly kind: "epochs"; readonly epochs: Epochs }
  /** Replaces log and snapshot in one atomic step, so that a crash cannot leave a mixture of two histories. */
  | { readonly kind: "replace"; readonly snapshot: Snapshot; readonly entries: readonly Entry[] }
  /**
   * Per-slot Paxos: replaces the content of the slots of `accepted`. All slots up to `chosen` are known to be chosen,
   * this write included; the mark may lag. After a crash only the first of the entries may be there.
   */
  | { readonly kind: "accept"; readonly accepted: readonly AcceptedEntry[]; readonly chosen: Zxid }
  /** Per-slot Paxos: installs a snapshot from another member and the entries accepted after it, in one atomic step. */
  | {
      readonly kind: "install";
      readonly snapshot: Snapshot;
      readonly accepted: readonly AcceptedEntry[];
      readonly epochs: Epochs;
    }
  /** A snapshot of this replica's own state. Recovery needs no entries up to its position. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot };

/**
 * A write for the disk. Writes keep their order, and come before everything that waits for their token.
 * @internal
 */
export interface PendingWrite {
  readonly token: Token;
  readonly write: Write;
}

/**
 * An outgoing message.
 * @internal
 */
export interface Send<Message> {
  readonly to: NodeId;
  /** The link that must carry the message; undefined if any link will do and loss is harmless. */
  readonly link: LinkId | undefined;
  readonly message: Message;
  /** The message may leave only once this token is durable. */
  readonly after: Token;
}

/**
 * The next action of the state machine, in order.
 * @internal
 */
export type Apply =
  | { readonly kind: "commit"; readonly entry: Entry }
  | { readonly kind: "restore"; readonly snapshot: Snapshot };

/**
 * The outcome of a proposal of this replica.
 * @internal
 */
export type Outcome =
  | { readonly kind: "lost"; readonly proposal: number; readonly reason: LossReason }
  /** Applied at or before `position`. Once that is applied here, the answer is in the table of recent answers. */
  | { readonly kind: "answered"; readonly proposal: number; readonly position: Zxid }
  /** Committed as `zxid`. The entry is the next commit in the same batch of effects. */
  | { readonly kind: "committed"; readonly proposal: number; readonly zxid: Zxid };

/** Why a proposal will never be applied. */
export type LossReason = "superseded" | "overloaded";

/**
 * Events for logs and metrics. Logic must not depend on them.
 * @internal
 */
export type CoreEvent =
  | { readonly kind: "role"; readonly from: string; readonly to: string; readonly reason: string }
  | { readonly kind: "leader"; readonly leader: NodeId | undefined; readonly epoch: number };

/**
 * A reason to stop the replica, because it might break a promise if it went on.
 * @internal
 */
export interface Fatal {
  readonly reason: "history-mismatch";
  readonly detail: string;
}

/**
 * Actions after a step. The driver must perform them in this order: persist, send, apply, answer, report.
 * @internal
 */
export interface Effects<Message> {
  /** 1. Persist, in this order. */
  readonly writes: readonly PendingWrite[];
  /** 2. Send. Messages on one link keep their order among those that are ready. */
  readonly sends: readonly Send<Message>[];
  /** 3. Apply to the state machine, in this order. */
  readonly applies: readonly Apply[];
  /** 4. Answer reads. Serve `read` once `position` is applied. */
  readonly reads: readonly { readonly read: number; readonly position: Zxid }[];
  /** 5. Answer proposals. */
  readonly outcomes: readonly Outcome[];
  /** 6. Report events. */
  readonly events: readonly CoreEvent[];
  /** If set: stop the replica, and ignore the other effects. */
  readonly fatal: Fatal | undefined;
}

/** Collects the effects of steps until the driver drains them. */
export class EffectsBuffer<Message> {
  #writes: PendingWrite[] = [];
  #sends: Send<Message>[] = [];
  #applies: Apply[] = [];
  #reads: { read: number; position: Zxid }[] = [];
  #outcomes: Outcome[] = [];
  #events: CoreEvent[] = [];
  #fatal: Fatal | undefined;
  /** Entries of the last write, if it is an append that is not drained yet. */
  #tail: Entry[] | undefined;
  /** The last write, if it accepts slots and is not drained yet. */
  #accepts: { kind: "accept"; accepted: AcceptedEntry[]; chosen: Zxid } | undefined;
  /** Token of the latest write. */
  lastToken: Token = 0;

  /**
   * Adds a write and returns its token. Consecutive appends are merged, so that they share one token and one
   * acknowledgement.
   */
  write(write: Write): Token {
    if (write.kind === "accept") return this.#accept(write);
    this.#accepts = undefined;
    if (write.kind !== "append") {
      this.#tail = undefined;
      this.lastToken += 1;
      this.#writes.push({ token: this.lastToken, write });
    } else if (this.#tail === undefined) {
      this.#tail = [...write.entries];
      this.lastToken += 1;
      this.#writes.push({ token: this.lastToken, write: { kind: "append", entries: this.#tail } });
    } else {
      for (const entry of write.entries) this.#tail.push(entry);
    }
    return this.lastToken;
  }

  /** Merges consecutive acceptances, as `write` does for appends. */
  #accept({ accepted, chosen }: Extract<Write, { readonly kind: "accept" }>): Token {
    this.#tail = undefined;
    if (this.#accepts === undefined) {
      this.#accepts = { kind: "accept", accepted: [...accepted], chosen };
      this.lastToken += 1;
      this.#writes.push({ token: this.lastToken, write: this.#accepts });
    } else {
      for (const one of accepted) this.#accepts.accepted.push(one);
      this.#accepts.chosen = chosen;
    }
    return this.lastToken;
  }

  send(send: Send<Message>): void {
    this.#sends.push(send);
  }

  apply(apply: Apply): void {
    this.#applies.push(apply);
  }

  read(read: number, position: Zxid): void {
    this.#reads.push({ read, position });
  }

  outcome(outcome: Outcome): void {
    this.#outcomes.push(outcome);
  }

  event(event: CoreEvent): void {
    this.#events.push(event);
  }

  fatal(fatal: Fatal): void {
    this.#fatal ??= fatal;
  }

  get isFatal(): boolean {
    return this.#fatal !== undefined;
  }

  drain(): Effects<Message> {
    const drained: Effects<Message> = {
      writes: this.#writes,
      sends: this.#sends,
      applies: this.#applies,
      reads: this.#reads,
      outcomes: this.#outcomes,
      events: this.#events,
      fatal: this.#fatal,
    };
    this.#writes = [];
    this.#tail = undefined;
    this.#accepts = undefined;
    this.#sends = [];
    this.#applies = [];
    this.#reads = [];
    this.#outcomes = [];
    this.#events = [];
    return drained;
  }
}
