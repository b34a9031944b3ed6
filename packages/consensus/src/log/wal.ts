import { assert } from "@tutti/stdx";
import type { Epochs, Write } from "../core/effects.ts";
import type { Snapshot } from "../core/entry.ts";
import type { RecoveredState } from "../core/replica-core.ts";
import { laterOf, type Zxid } from "../core/zxid.ts";
import type { Disk, DiskFile } from "../ports/disk.ts";
import { encodeRecords, type LogRecord } from "./record-codec.ts";
import { recover, type DurableEnd, type RecoverOptions, type Recovery, type RecoveryReport } from "./recover.ts";
import {
  alignedBytes,
  batchHeaderBytes,
  encodeBatch,
  encodeSegmentHeader,
  segmentHeaderBytes,
  segmentName,
  segmentSalt,
} from "./segment.ts";
import type { KnownSegment, LogTail, OpenEnd } from "./segment-runs.ts";
import { snapshotName, type SnapshotHead } from "./snapshot-file.ts";
import { openSnapshot, type SnapshotReader } from "./snapshot-reader.ts";
import { SnapshotWriter } from "./snapshot-writer.ts";
import { removeUnused, setAsideUnused, writeDamageNote } from "./unused-files.ts";
import { isShortage } from "./is-shortage.ts";

export interface WalOptions extends RecoverOptions {
  readonly disk: Disk;
  readonly node: number;
  /** Lets an empty disk vote at once. Default false: see `bootstrap` of the replica. */
  readonly bootstrap?: boolean;
  /** Size of a segment, filled with zeros in advance, because each sync of a growing file costs more. Default 4 MiB. */
  readonly segmentBytes?: number;
  /** Checks the recovered state before anything is written. Throws if nothing may be written. */
  readonly check?: (recovery: Recovery) => void;
}

/** The durable state of one replica. */
export interface Wal {
  readonly recovered: RecoveredState;
  readonly report: RecoveryReport;
  /** Returns the damage of the report until the vote is durable again; then undefined. */
  readonly damage: () => string | undefined;
  /** Returns the end of the bytes that are synced. */
  readonly durableEnd: () => DurableEnd;
  /**
   * Performs writes in order, and resolves once they are durable. Only one call at a time. After a rejection the state
   * of the disk is unknown.
   */
  persist(writes: readonly Write[]): Promise<void>;
  /**
   * Starts to write a snapshot while `persist` continues. A later write of the same snapshot then only renames the
   * file.
   */
  stageSnapshot(head: SnapshotHead): Promise<StagedSnapshot>;
  /** Starts to write a snapshot from another member. It is stored once a write names it by `receivedChunk`. */
  receiveSnapshot(head: SnapshotHead): Promise<SnapshotWriter>;
  /**
   * Returns a stand-in for the chunks of a received snapshot. A write of a snapshot with this chunk waits for
   * `finished`, and then only renames the file.
   */
  receivedChunk(finished: Promise<SnapshotWriter>): Uint8Array;
  /** Opens a stored snapshot; undefined if it does not exist. */
  openSnapshot(position: Zxid): Promise<SnapshotReader | undefined>;
  /**
   * Marks the end of the log as durable while no writes are waiting, so that recovery can distinguish later damage from
   * an incomplete write.
   */
  seal(): Promise<void>;
  close(): Promise<void>;
}

/** A snapshot that is written chunk by chunk. */
export type StagedSnapshot = Pick<SnapshotWriter, "append" | "finish" | "abandon">;

const segmentBytesDefault = 4 * 1024 * 1024;
/** Content of a new segment, written in pieces. */
const zeros = new Uint8Array(256 * 1024);
/** File for the next segment. Created again at every start. */
const spareName = "spare.tmp";

/** Opens the log on a disk: recovers its state, and prepares it for writes. */
export async function openWal(options: WalOptions): Promise<Wal> {
  const blank: Epochs = { accepted: 0, current: 0, voting: options.bootstrap ?? false };
  const recovery = await recover(options.disk, options.node, blank, options);
  options.check?.(recovery);
  const writer = new WalWriter(options, recovery);
  await writer.begin(recovery);
  return {
    recovered: recovery.state,
    report: recovery.report,
    damage: () => writer.damage,
    durableEnd: () => writer.durableEnd,
    persist: (writes) => writer.persist(writes),
    stageSnapshot: (position) => writer.stageSnapshot(position),
    receiveSnapshot: (head) => writer.openWriter(head),
    receivedChunk: (finished) => writer.receivedChunk(finished),
    openSnapshot: (position) => openSnapshot(options.disk, position),
    seal: () => writer.seal(),
    close: () => writer.close(),
  };
}

class WalWriter {
  durableEnd: DurableEnd = { number: 0, endBytes: 0 };
  damage: string | undefined;
  readonly #disk: Disk;
  readonly #node: number;
  readonly #segmentBytes: number;
  readonly #isStreamed: boolean;
  #segments: KnownSegment[];
  #snapshots: Zxid[];
  #nextNumber: number;
  #epochs: Epochs;
  #end: Zxid;
  /** End of the durable log. Lags behind `#end` while a batch is prepared. */
  #flushedEnd: Zxid;
  #file: DiskFile | undefined;
  /** Snapshots that are complete but not yet published by a write in the log's order. */
  readonly #staged = new Map<Zxid, SnapshotWriter>();
  readonly #received = new WeakMap<Uint8Array, Promise<SnapshotWriter>>();
  #writerCount = 0;
  /** A zero-filled file for the next segment, ready or in progress. */
  #spare: Promise<DiskFile> | undefined;
  #capacity = 0;
  #offset = 0;
  #salt = 0;
  #sequence = 0;
  #previousCrc = 0;
  readonly #restartAt: Zxid | undefined;
  /** End of the chosen slots, as last written to the log. */
  #chosen: Zxid;

  constructor(
    { disk, node, segmentBytes, isStreamed = false }: WalOptions,
    { state: { log, epochs }, report, segments, nextNumber, snapshots }: Recovery,
  ) {
    this.damage = report.damage;
    this.#disk = disk;
    this.#node = node;
    this.#isStreamed = isStreamed;
    this.#segmentBytes = segmentBytes ?? segmentBytesDefault;
    this.#segments = [...segments];
    this.#snapshots = [...snapshots];
    this.#nextNumber = nextNumber;
    this.#epochs = epochs;
    this.#end = log.entries.at(-1)?.zxid ?? log.base;
    for (const { entry } of log.slots?.accepted ?? []) if (entry.zxid > this.#end) this.#end = entry.zxid;
    if (log.slots !== undefined && log.snapshot.position > this.#end) this.#end = log.snapshot.position;
    this.#flushedEnd = this.#end;
    this.#chosen = log.slots?.chosen ?? 0n;
    // If the log does not match its snapshot, a new history starts at the snapshot.
    const hasRecords = log.entries.length > 0 || log.slots !== undefined;
    this.#restartAt = !hasRecords && log.base === log.snapshot.position ? log.base : undefined;
  }

  /**
   * Continues the last segment if it ends cleanly. Otherwise starts a new one, so that this run does not mistake bytes
   * of the last run for its own.
   */
  async begin({ state, tail, openEnd, isDamageNew }: Recovery): Promise<void> {
    // Incomplete files of the last run may have filled the disk.
    for (const name of await this.#disk.list()) if (name.endsWith(".tmp")) await this.#disk.remove(name);
    // Sync the directory first. The name of the last segment may not be durable if its process was killed, and the next
    // segment refers to it. After a power failure the new segment could exist without the old one.
    await this.#disk.syncDirectory();
    if (tail !== undefined) await this.#rewriteTail(tail);
    if (isDamageNew && this.damage !== undefined) await writeDamageNote(this.#disk, this.damage);
    const { snapshot, slots } = state.log;
    if (slots !== undefined && slots.chosen < snapshot.position) {
      // A crash may have interrupted an install. The slots before its snapshot would then have gaps or stale values, so
      // the log must never connect to an older snapshot.
      const records = this.#recordsOf({ kind: "install", snapshot, accepted: slots.accepted, epochs: this.#epochs });
      await this.#roll(records, true, snapshot.position);
      await this.seal();
    } else if (openEnd !== undefined && this.#restartAt === undefined && this.#segments.length > 1) {
      // An only segment gets a successor instead, because without the identity its loss would look like an emptied
      // directory.
      await this.#resume(openEnd);
    } else await this.#roll([], this.#restartAt !== undefined);
    await this.#clean();
  }

  async #resume({ number, endBytes, next, capacity }: OpenEnd): Promise<void> {
    this.#file = await this.#disk.open(segmentName(number));
    this.durableEnd = { number, endBytes };
    this.#capacity = capacity;
    this.#offset = endBytes;
    this.#salt = next.salt;
    this.#sequence = next.sequence - 1;
    this.#previousCrc = next.previousCrc;
    await this.seal();
    await this.#file.sync();
    this.#prepareSpare();
  }

  /**
   * Writes and syncs the last batch again. It may not be durable, because its process was killed before the sync or the
   * sync failed. Nothing of it may be reported before that.
   */
  async #rewriteTail({ segment, offset, bytes }: LogTail): Promise<void> {
    const file = await this.#disk.open(segmentName(segment));
    await file.write(bytes, offset);
    await file.sync();
    await file.close();
  }

  /** Removes the files that the log does not use, or sets them aside while it is damaged. */
  async #clean(): Promise<void> {
    const used = new Set(this.#segments.map((segment) => segmentName(segment.number)));
    for (const position of this.#snapshots) used.add(snapshotName(position));
    if (this.damage === undefined) await removeUnused(this.#disk, used, this.#epochs.voting);
    else await setAsideUnused(this.#disk, used);
  }

  async persist(writes: readonly Write[]): Promise<void> {
    let records: LogRecord[] = [];
    for (const write of writes) {
      switch (write.kind) {
        case "append":
          for (const entry of write.entries) records.push({ kind: "entry", entry });
          this.#end = write.entries.at(-1)?.zxid ?? this.#end;
          break;
        case "truncate":
          records.push({ kind: "truncate", last: write.last });
          this.#end = write.last;
          break;
        case "epochs":
          records.push({ kind: "epochs", epochs: write.epochs });
          this.#epochs = write.epochs;
          break;
        case "accept":
          for (const accepted of write.accepted) {
            records.push({ kind: "accepted", ...accepted });
            // The end of a log of slots is the highest slot ever written.
            if (accepted.entry.zxid > this.#end) this.#end = accepted.entry.zxid;
          }
          if (write.chosen > this.#chosen) records.push({ kind: "chosen", last: write.chosen });
          this.#chosen = laterOf(this.#chosen, write.chosen);
          break;
        case "snapshot":
        case "replace":
        case "install":
          await this.#append(records);
          records = [];
          if (write.kind === "snapshot") await this.#keepSnapshot(write.snapshot);
          else await this.#replace(write);
      }
    }
    await this.#append(records);
    if (this.damage === undefined || !this.#epochs.voting) return;
    this.damage = undefined;
    await this.#clean();
  }

  async #append(records: readonly LogRecord[]): Promise<void> {
    if (records.length === 0) return;
    const payload = encodeRecords(records);
    if (this.#offset + alignedBytes(batchHeaderBytes + payload.length) > this.#capacity) {
      // Write the records into the new segment before it gets its name, so that one sync is enough for both.
      return this.#roll(records, false);
    }
    assert(this.#file !== undefined, "an open log has a segment");
    const link = { salt: this.#salt, sequence: this.#sequence + 1, previousCrc: this.#previousCrc };
    const { bytes, crc } = encodeBatch(payload, link);
    await writeDurably(this.#file, bytes, this.#offset);
    this.#sequence += 1;
    this.#previousCrc = crc;
    this.#flushedEnd = this.#end;
    this.#advance(this.#offset + bytes.length);
  }

  #advance(offset: number): void {
    this.#offset = offset;
    this.durableEnd = { number: this.durableEnd.number, endBytes: offset };
    const last = this.#segments.at(-1);
    if (last !== undefined) this.#segments[this.#segments.length - 1] = { ...last, endBytes: offset };
  }

  /** Writes an empty batch after the last one, without a sync. The next batch overwrites it. */
  async seal(): Promise<void> {
    if (this.#file === undefined || this.#sequence === 0) return;
    if (this.#offset + batchHeaderBytes > this.#capacity) return;
    const link = { salt: this.#salt, sequence: this.#sequence + 1, previousCrc: this.#previousCrc };
    await this.#file.write(encodeBatch(new Uint8Array(0), link).bytes, this.#offset);
  }

  /**
   * Starts a new segment. It is complete and durable before it gets its name, so a crash leaves either all of it or
   * only the earlier segments.
   */
  async #roll(records: readonly LogRecord[], fresh: boolean, base: Zxid = this.#flushedEnd): Promise<void> {
    const number = this.#nextNumber;
    this.#nextNumber += 1;
    if (fresh) this.#segments = [];
    const previous = this.#segments.at(-1);
    const header = encodeSegmentHeader({
      node: this.#node,
      number,
      previous: previous?.number ?? 0,
      previousBytes: previous?.endBytes ?? 0,
      base,
      epochs: this.#epochs,
    });
    const salt = segmentSalt(header);
    const batch =
      records.length === 0 ? undefined : encodeBatch(encodeRecords(records), { salt, sequence: 1, previousCrc: salt });
    const used = segmentHeaderBytes + (batch?.bytes.length ?? 0);
    const content = new Uint8Array(used);
    content.set(header, 0);
    if (batch !== undefined) content.set(batch.bytes, segmentHeaderBytes);
    await this.#file?.close();
    const { file, capacity } = await this.#beginSegment(segmentName(number), content);
    this.#file = file;
    this.#segments.push({ number, base, endBytes: used });
    this.durableEnd = { number, endBytes: used };
    this.#capacity = capacity;
    this.#offset = used;
    this.#salt = salt;
    this.#sequence = batch === undefined ? 0 : 1;
    this.#previousCrc = batch?.crc ?? salt;
    this.#flushedEnd = this.#end;
  }

  /**
   * Writes the content into the spare file, which already has its full size, and then renames it. Prepares the next
   * spare file in the background, because commits would otherwise wait while a whole segment is filled with zeros.
   */
  async #beginSegment(name: string, content: Uint8Array): Promise<{ file: DiskFile; capacity: number }> {
    const spare = await this.#spare?.catch(async (thrown: unknown) => {
      // The shortage may have ended long ago. A new file takes the place of that one.
      if (!isShortage(thrown)) throw thrown;
      await this.#disk.remove(spareName);
      return undefined;
    });
    this.#spare = undefined;
    let file = spare;
    let capacity = this.#segmentBytes;
    if (file === undefined || content.length > capacity) {
      await file?.close();
      capacity = Math.max(capacity, alignedBytes(content.length));
      file = await this.#fillSpare(capacity);
    }
    await file.write(content, 0);
    await file.sync();
    await file.close();
    await this.#disk.rename(spareName, name);
    await this.#disk.syncDirectory();
    file = await this.#disk.open(name);
    this.#prepareSpare();
    return { file, capacity };
  }

  #prepareSpare(): void {
    this.#spare = this.#fillSpare(this.#segmentBytes);
    // The next caller that awaits the spare file gets the error. This handler only prevents an unhandled rejection.
    this.#spare.catch(() => undefined);
  }

  async #fillSpare(capacity: number): Promise<DiskFile> {
    const file = await this.#disk.open(spareName);
    try {
      for (let at = 0; at < capacity; at += zeros.length) {
        await file.write(zeros.subarray(0, Math.min(zeros.length, capacity - at)), at);
      }
      await file.sync();
      return file;
    } catch (thrown) {
      await file.close();
      throw thrown;
    }
  }

  openWriter(head: SnapshotHead): Promise<SnapshotWriter> {
    this.#writerCount += 1;
    return SnapshotWriter.open(this.#disk, head, { node: this.#node, serial: this.#writerCount });
  }

  receivedChunk(finished: Promise<SnapshotWriter>): Uint8Array {
    const chunk = new Uint8Array(0);
    this.#received.set(chunk, finished);
    return chunk;
  }

  async stageSnapshot(head: SnapshotHead): Promise<StagedSnapshot> {
    const writer = await this.openWriter(head);
    return {
      append: (chunk) => writer.append(chunk),
      finish: async () => {
        await writer.finish();
        this.#staged.set(head.position, writer);
      },
      abandon: () => writer.abandon(),
    };
  }

  /**
   * Writes a snapshot to a temporary file, syncs it, renames it and syncs the directory. So the final name never refers
   * to an incomplete file.
   */
  async #writeSnapshot(snapshot: Snapshot): Promise<void> {
    const [first] = snapshot.chunks;
    const received = first === undefined ? undefined : this.#received.get(first);
    if (received !== undefined) return (await received).publish();
    const writer = await this.openWriter(snapshot);
    for (const chunk of snapshot.chunks) await writer.append(chunk);
    await writer.finish();
    await writer.publish();
  }

  async #keepSnapshot(snapshot: Snapshot): Promise<void> {
    const staged = this.#staged.get(snapshot.position);
    assert(staged !== undefined || !this.#isStreamed, "a streamed snapshot is staged before its write");
    if (staged === undefined) await this.#writeSnapshot(snapshot);
    else await staged.publish();
    this.#staged.delete(snapshot.position);
    this.#snapshots.push(snapshot.position);
    // In a log of slots, this record distinguishes an own snapshot from one of an interrupted install.
    if (this.#chosen > 0n && this.#chosen < snapshot.position) this.#chosen = snapshot.position;
    await this.#roll(this.#chosen > 0n ? [{ kind: "chosen", last: this.#chosen }] : [], false);
    await this.#prune();
  }

  /**
   * Replaces log and snapshots. The new segment has no predecessor, so the old history ends at the moment when that
   * segment gets its name.
   */
  async #replace(write: Extract<Write, { readonly kind: "replace" | "install" }>): Promise<void> {
    const { snapshot } = write;
    // Own snapshots up to this one are superseded.
    for (const [position, staged] of this.#staged) {
      // A later one is still valid, and its write may follow this one.
      if (position > snapshot.position) continue;
      this.#staged.delete(position);
      await staged.abandon();
    }
    const stale = this.#segments;
    const staleSnapshots = this.#snapshots.filter((position) => position !== snapshot.position);
    await this.#writeSnapshot(snapshot);
    const records = this.#recordsOf(write);
    await this.#roll(records, true, snapshot.position);
    this.#snapshots = [snapshot.position];
    for (const position of staleSnapshots) await this.#disk.remove(snapshotName(position));
    for (const { number } of stale) await this.#disk.remove(segmentName(number));
    await this.#disk.syncDirectory();
  }

  #recordsOf(write: Extract<Write, { readonly kind: "replace" | "install" }>): LogRecord[] {
    const { position } = write.snapshot;
    this.#end = position;
    if (write.kind === "replace") {
      this.#end = write.entries.at(-1)?.zxid ?? position;
      return write.entries.map((entry) => ({ kind: "entry", entry }));
    }
    // The epochs are in the header of the new segment, so they are written together with the rest.
    this.#epochs = write.epochs;
    this.#chosen = position;
    for (const { entry } of write.accepted) if (entry.zxid > this.#end) this.#end = entry.zxid;
    const records = write.accepted.map((accepted): LogRecord => ({ kind: "accepted", ...accepted }));
    return [...records, { kind: "chosen", last: position }];
  }

  /** Keeps two snapshots and the segments since the older one. If the newer snapshot is damaged, nothing is lost. */
  async #prune(): Promise<void> {
    while (this.#snapshots.length > 2) {
      const oldest = this.#snapshots.shift();
      if (oldest !== undefined) await this.#disk.remove(snapshotName(oldest));
    }
    const keepFrom = this.#snapshots[0] ?? 0n;
    if (this.#snapshots.length < 2) return;
    for (;;) {
      const [first, second] = this.#segments;
      if (first === undefined || second === undefined || second.base > keepFrom) break;
      await this.#disk.remove(segmentName(first.number));
      this.#segments.shift();
    }
    await this.#disk.syncDirectory();
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    try {
      await file?.close();
    } finally {
      // The spare file may still be in progress. Close it only after that.
      const spare = await this.#spare?.catch(() => undefined);
      this.#spare = undefined;
      await spare?.close();
    }
  }
}

async function writeDurably(file: DiskFile, bytes: Uint8Array, offset: number): Promise<void> {
  if (file.writeDurably !== undefined) return file.writeDurably(bytes, offset);
  await file.write(bytes, offset);
  await file.sync();
}
