import { assert } from "@tutti/stdx";
import type { AcceptedEntry } from "./accepted-entry.ts";
import type { LoggedConfiguration, Members } from "./configuration.ts";
import { EntryList } from "./entry-list.ts";
import type { Entry, Snapshot } from "./entry.ts";
import type { EffectsBuffer, Token } from "./effects.ts";
import { earlierOf, formatZxid, isSuccessor, type Zxid } from "./zxid.ts";

/**
 * Log and snapshot found on the disk at start.
 * @internal
 */
export interface RecoveredLog {
  readonly snapshot: Snapshot;
  /** Position just before the first entry. At most the position of the snapshot. */
  readonly base: Zxid;
  readonly entries: readonly Entry[];
  /**
   * Set if per-slot Paxos wrote this disk: the accepted entries after the snapshot, and the slot up to which all are
   * chosen.
   */
  readonly slots?: { readonly accepted: readonly AcceptedEntry[]; readonly chosen: Zxid };
}

export interface MirrorOptions {
  /** Members that apply if neither the snapshot nor an entry names any. */
  readonly initial: Members;
  readonly out: Pick<EffectsBuffer<never>, "write">;
  /** Number of entries to keep that the snapshot covers. */
  readonly retainedEntriesMax: number;
  /** Bytes of those entries. Default: no limit. */
  readonly retainedBytesMax?: number;
}

interface InFlight {
  readonly token: Token;
  /** End of the log once this write is durable. Lowered if a later write cuts the log below it. */
  end: Zxid;
  readonly snapshot: Snapshot | undefined;
}

/**
 * The log as it will be on the disk once all requested writes are durable, and the position up to which it is durable.
 *
 * Every change updates memory and requests the write in the same call, so memory and disk cannot disagree about their
 * order. The entries after `base` are also the window from which a leader serves DIFF. A separate window could have
 * holes (ZOOKEEPER-4925).
 */
export class LogMirror {
  #snapshot: Snapshot;
  #base: Zxid;
  #entries: EntryList;
  #durableEnd: Zxid;
  /** The configuration at the base, then those of all later entries. Never empty. */
  #configurations: LoggedConfiguration[];
  readonly #initial: LoggedConfiguration;
  #inFlight: InFlight[] = [];
  readonly #out: Pick<EffectsBuffer<never>, "write">;
  readonly #retainedEntriesMax: number;
  readonly #retainedBytesMax: number;

  constructor(recovered: RecoveredLog, options: MirrorOptions) {
    const { initial, out, retainedEntriesMax, retainedBytesMax = Number.POSITIVE_INFINITY } = options;
    this.#snapshot = recovered.snapshot;
    this.#base = recovered.base;
    this.#entries = new EntryList(recovered.entries);
    this.#out = out;
    this.#retainedEntriesMax = retainedEntriesMax;
    this.#retainedBytesMax = retainedBytesMax;
    this.#durableEnd = this.end;
    this.#initial = { ...initial, outgoing: undefined, position: 0n };
    this.#configurations = this.#configurationsOf(recovered.snapshot, recovered.entries);
    let previous = this.#base;
    for (const entry of recovered.entries) {
      assertFollows(previous, entry.zxid);
      previous = entry.zxid;
    }
    assert(this.#base <= this.#snapshot.position, "a log reaches back to its snapshot");
    assert(this.#snapshot.position <= this.end, "a log reaches on to its snapshot");
    this.#dropCovered();
  }

  /** The newest snapshot that is durable, or that replaces the history. */
  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get base(): Zxid {
    return this.#base;
  }

  /** Position of the last entry, durable or not. */
  get end(): Zxid {
    return this.#entries.last ?? this.#base;
  }

  /** End of the durable part of the log. */
  get durableEnd(): Zxid {
    return this.#durableEnd;
  }

  /** The configuration that the ensemble started with. */
  get initialConfiguration(): LoggedConfiguration {
    return this.#initial;
  }

  /** The newest configuration in the log, committed or not. */
  get configuration(): LoggedConfiguration {
    return this.#configurations.at(-1) ?? this.#initial;
  }

  /** Returns the newest configuration up to `position`, which must not be below the snapshot. */
  configurationAt(position: Zxid): LoggedConfiguration {
    return this.#configurations.findLast((one) => one.position <= position) ?? this.#initial;
  }

  /** The configuration before the newest one; undefined if a snapshot covers the newest. */
  get previousConfiguration(): LoggedConfiguration | undefined {
    return this.#configurations.at(-2);
  }

  get entryCount(): number {
    return this.#entries.length;
  }

  /** Returns the bytes of the last `count` entries. */
  bytesOfLast(count: number): number {
    return this.#entries.bytesFrom(Math.max(0, this.#entries.length - count));
  }

  append(entry: Entry): Token {
    assertFollows(this.end, entry.zxid);
    this.#entries.push(entry);
    this.#noteConfiguration(entry);
    const token = this.#out.write({ kind: "append", entries: [entry] });
    const last = this.#inFlight.at(-1);
    if (last?.token === token) last.end = entry.zxid;
    else this.#inFlight.push({ token, end: entry.zxid, snapshot: undefined });
    return token;
  }

  /** Drops all entries after `last`, which must be the position of an entry held here or the base. */
  truncate(last: Zxid): Token {
    assert(this.holds(last), `a log is cut at a position that it holds, ${formatZxid(last)}`);
    assert(last >= this.#snapshot.position, "a log is never cut below its snapshot");
    this.#entries.truncate(this.#indexAfter(last));
    this.#durableEnd = earlierOf(last, this.#durableEnd);
    this.#configurations = this.#configurations.filter(({ position }) => position <= last);
    for (const write of this.#inFlight) write.end = earlierOf(last, write.end);
    const token = this.#out.write({ kind: "truncate", last });
    this.#inFlight.push({ token, end: last, snapshot: undefined });
    return token;
  }

  /** Replaces the whole history. `safe` is the end of the part that the old and the new history share. */
  replace(snapshot: Snapshot, entries: readonly Entry[], safe: Zxid): Token {
    this.#base = snapshot.position;
    this.#entries = new EntryList(entries);
    this.#durableEnd = safe;
    this.#configurations = this.#configurationsOf(snapshot, entries);
    for (const write of this.#inFlight) write.end = safe;
    const token = this.#out.write({ kind: "replace", snapshot, entries });
    this.#inFlight.push({ token, end: this.end, snapshot });
    this.#snapshot = snapshot;
    return token;
  }

  /** Writes a snapshot of this replica's own state. The covered entries are dropped only once it is durable. */
  saveSnapshot(snapshot: Snapshot): Token {
    assert(snapshot.position <= this.end, "a snapshot lies inside the log");
    const token = this.#out.write({ kind: "snapshot", snapshot });
    this.#inFlight.push({ token, end: this.#inFlight.at(-1)?.end ?? this.#durableEnd, snapshot });
    return token;
  }

  /** Handles the report that all writes up to `token` are durable. */
  persisted(token: Token): void {
    while (this.#inFlight[0] !== undefined && this.#inFlight[0].token <= token) {
      const done = this.#inFlight.shift();
      if (done === undefined) break;
      this.#durableEnd = done.end;
      if (done.snapshot !== undefined && done.snapshot.position > this.#snapshot.position) this.#adopt(done.snapshot);
    }
  }

  /** True if `zxid` is the base or the position of an entry held here. */
  holds(zxid: Zxid): boolean {
    if (zxid === this.#base) return true;
    const index = this.#indexAfter(zxid) - 1;
    return index >= 0 && this.#entries.zxidAt(index) === zxid;
  }

  /** Returns the entries after `zxid`, oldest first. */
  after(zxid: Zxid): readonly Entry[] {
    return this.#entries.slice(this.#indexAfter(zxid));
  }

  /** Returns the entries after `zxid` up to and including `last`, oldest first. */
  range(zxid: Zxid, last: Zxid): readonly Entry[] {
    return this.#entries.slice(this.#indexAfter(zxid), this.#indexAfter(last));
  }

  /** Returns the position of the last entry at or before `zxid`, or the base. */
  floorOf(zxid: Zxid): Zxid {
    const index = this.#indexAfter(zxid) - 1;
    return index < 0 ? this.#base : this.#entries.zxidAt(index);
  }

  #adopt(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    const present = this.#configurations.findLastIndex(({ position }) => position <= snapshot.position);
    this.#configurations.splice(0, Math.max(0, present));
    this.#dropCovered();
  }

  /** Drops covered entries beyond the limits. The rest stays, so that members that lag a little need no snapshot. */
  #dropCovered(): void {
    const covered = this.#indexAfter(this.#snapshot.position);
    const bytesMax = this.#entries.bytesFrom(covered) + this.#retainedBytesMax;
    const droppable = Math.max(
      covered - this.#retainedEntriesMax,
      bisect(covered, (index) => this.#entries.bytesFrom(index) > bytesMax),
    );
    if (droppable <= 0) return;
    this.#base = this.#entries.zxidAt(droppable - 1);
    this.#entries.dropFirst(droppable);
  }

  #noteConfiguration({ configuration, zxid }: Entry): void {
    if (configuration !== undefined) this.#configurations.push({ ...configuration, position: zxid });
  }

  /**
   * Returns the configuration of the snapshot and those of later entries. Covered entries are committed, so earlier
   * configurations are not needed.
   */
  #configurationsOf(snapshot: Snapshot, entries: readonly Entry[]): LoggedConfiguration[] {
    const found = [snapshot.configuration ?? this.#initial];
    for (const { configuration, zxid } of entries) {
      if (configuration !== undefined && zxid > snapshot.position) found.push({ ...configuration, position: zxid });
    }
    return found;
  }

  /** Returns the index of the first entry after `zxid`. */
  #indexAfter(zxid: Zxid): number {
    return bisect(this.#entries.length, (index) => this.#entries.zxidAt(index) <= zxid);
  }
}

/** Formats its message only for a failure, because it runs for each entry. */
function assertFollows(previous: Zxid, next: Zxid): void {
  if (!isSuccessor(previous, next)) assert(false, `${formatZxid(next)} follows ${formatZxid(previous)} in a log`);
}

/**
 * Returns the number of leading indices below `length` for which `isBefore` is true. It must be false for all later
 * ones.
 */
function bisect(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
