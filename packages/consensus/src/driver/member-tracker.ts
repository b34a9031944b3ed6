import { membersOf, type LoggedConfiguration } from "../core/configuration.ts";
import type { NodeId, Snapshot } from "../core/entry.ts";
import type { Zxid } from "../core/zxid.ts";

interface OpenChange {
  readonly position: Zxid;
  readonly resolve: () => void;
}

/** The members as the driver of one replica sees them, and the callers that wait for a change of members. */
export class MemberTracker {
  readonly #id: NodeId;
  readonly #initial: LoggedConfiguration;
  /** Configuration of the last applied entry. */
  #applied: LoggedConfiguration;
  /** Newest configuration in the log, as given to the transport. */
  #logged: LoggedConfiguration;
  /** Applied configurations whose event is not emitted yet. */
  #unreported: LoggedConfiguration[] = [];
  readonly #open: Set<OpenChange> = new Set<OpenChange>();

  constructor(id: NodeId, initial: LoggedConfiguration) {
    this.#id = id;
    this.#initial = initial;
    this.#applied = initial;
    this.#logged = initial;
  }

  /** The configuration for a snapshot. Empty if the members have never changed. */
  get ofSnapshot(): Pick<Snapshot, "configuration"> {
    return this.#applied.position === 0n ? {} : { configuration: this.#applied };
  }

  /**
   * Members to keep links to: those of the newest configuration in the log and of the last applied one, so that a
   * removed member learns about it. Empty if this member was removed itself.
   */
  get peers(): readonly NodeId[] {
    const all = new Set([...membersOf(this.#logged), ...membersOf(this.#applied)]);
    return all.delete(this.#id) ? [...all] : [];
  }

  /** True if neither the newest configuration in the log nor the last applied one has this member. */
  get isOutside(): boolean {
    return [this.#logged, this.#applied].every(({ voters, observers, outgoing }) => {
      return !voters.includes(this.#id) && !observers.includes(this.#id) && outgoing?.includes(this.#id) !== true;
    });
  }

  /** Sets the newest configuration in the log. Returns true if it differs from the previous one. */
  log(configuration: LoggedConfiguration): boolean {
    if (configuration === this.#logged) return false;
    this.#logged = configuration;
    return true;
  }

  load({ configuration }: Snapshot): void {
    this.#applied = configuration ?? this.#initial;
    this.#endChanges();
  }

  apply(configuration: LoggedConfiguration): void {
    this.#applied = configuration;
    this.#unreported.push(configuration);
    this.#endChanges();
  }

  takeUnreported(): readonly LoggedConfiguration[] {
    const unreported = this.#unreported;
    this.#unreported = [];
    return unreported;
  }

  /**
   * Calls `resolve` once the change of members at `position`, or a later one, is complete. Returns a function that
   * stops waiting.
   */
  whenComplete(position: Zxid, resolve: () => void): () => void {
    const open: OpenChange = { position, resolve };
    this.#open.add(open);
    this.#endChanges();
    return () => this.#open.delete(open);
  }

  #endChanges(): void {
    const { outgoing, position } = this.#applied;
    if (outgoing !== undefined) return;
    for (const open of this.#open) if (open.position <= position) open.resolve();
  }
}
