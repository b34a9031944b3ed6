import type { ConsensusError } from "../../consensus-error.ts";
import type { NodeId, Snapshot } from "../../core/entry.ts";
import type { Clock } from "../../ports/clock.ts";
import type { Disk } from "../../ports/disk.ts";
import type { CallOptions, Replica } from "../replica.ts";

/**
 * The services of a replica for its companion.
 * @internal
 */
export interface CompanionHost extends Pick<Replica, "status" | "config" | "submit"> {
  readonly clock: Clock;
  /** Returns the reason why the replica has stopped; undefined while it runs. */
  stoppedBy(): ConsensusError | undefined;
  /** Starts work, and waits for it as for a call: until a limit of the caller, or the replica's stop. */
  wait<Value>(start: () => Promise<Value>, limits: CallOptions, maybeApplied?: boolean): Promise<Value>;
  /** Returns the `greeting` of each connected member's companion; undefined for a member without one. */
  greetings(): ReadonlyMap<NodeId, unknown>;
  /** Sends the companion's greeting again, because it has changed. */
  announce(): void;
  /** Sends bytes to a member's companion, or loses them with the link. Resolves when the link can take more. */
  send(to: NodeId, note: Uint8Array): Promise<void> | undefined;
  /** Passes the leadership to a member. Call it from `tick`. undefined: there is no successor. */
  handOver(to: NodeId | undefined): void;
  warn(message: string): void;
  /** Runs a function when the replica emits its events. */
  report(emit: () => void): void;
  /**
   * Resolves when a snapshot of all applied entries is durable, with the chunks of the machine. Rejects if the replica
   * stops, or abandons the snapshot.
   */
  snapshot(): Promise<Snapshot>;
  /** Makes a snapshot due as soon as an entry is applied that the last one lacks. */
  requestSnapshot(): void;
}

/**
 * The part of a typed machine that works with time, the disk and other members. An error of `tick` or `receive` stops
 * the replica.
 * @internal
 */
export interface Companion {
  /** A JSON value that each member gets before any other message of its link. */
  readonly greeting: unknown;
  /** Time for a snapshot when the replica closes. 0: none is taken. */
  readonly lastSnapshotMs: number;
  /** Runs after the machine has its snapshot, and before any entry is applied. */
  open(disk: Disk): Promise<void>;
  attach(host: CompanionHost): void;
  tick(): void;
  /** Handles a new greeting, or the loss of a link. */
  greetingsChanged(): void;
  receive(from: NodeId, note: Uint8Array): void;
  /** Returns the bytes of an entry that count toward the next snapshot. */
  countedBytesOf(payload: Uint8Array): number;
  /** Runs when the view of a snapshot begins. The snapshot is stored only if this resolves to true. */
  approveSnapshot(options: { readonly isRequested: boolean }): Promise<boolean>;
  /** Ends all waits at once. Resolves when the companion has finished its work on the disk. */
  stop(): Promise<void>;
}
