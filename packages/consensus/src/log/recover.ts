import { copyBytes } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import type { AcceptedEntry } from "../core/accepted-entry.ts";
import type { Epochs } from "../core/effects.ts";
import { emptySnapshot, type Entry, type Snapshot } from "../core/entry.ts";
import type { RecoveredState } from "../core/replica-core.ts";
import { isSuccessor, type Zxid } from "../core/zxid.ts";
import type { Disk } from "../ports/disk.ts";
import type { LogRecord } from "./record-codec.ts";
import { type BatchLink, decodeSegmentHeader, readSegment, type SegmentHeader } from "./segment.ts";
import { decodeSnapshot, parseSnapshotName, snapshotName } from "./snapshot-file.ts";
import { verifySnapshot } from "./snapshot-reader.ts";

/** Findings of a recovery. */
export interface RecoveryReport {
  /** Bytes of an incomplete last write. They were never acknowledged and are removed. */
  readonly tornBytes: number;
  /**
   * Description of durable data that cannot be read; undefined if there is none. The replica then starts without a vote
   * from the readable part, and gets its vote back once it has repaired itself from its peers.
   */
  readonly damage: string | undefined;
}

/** A segment file of the current log: its start position in the log, and the number of valid bytes. */
export interface KnownSegment {
  readonly number: number;
  readonly base: Zxid;
  readonly endBytes: number;
}

/** The end of the durable bytes of a log. It only grows, because even a truncation is an appended record. */
export type DurableEnd = Pick<KnownSegment, "number" | "endBytes">;

export interface RecoverOptions {
  /** True if snapshots stay in their files. They are then verified, and recovered without chunks. Default false. */
  readonly isStreamed?: boolean;
  /** An end that this log has had. A log that ends before it is damaged. undefined: none is known. */
  readonly durableEnd?: DurableEnd | undefined;
}

/** The last batch of a log. Its bytes may not be durable yet. */
export interface LogTail {
  readonly segment: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** The end of the last segment, if only zeros follow it. */
export interface OpenEnd extends DurableEnd {
  readonly next: BatchLink;
  readonly capacity: number;
}

export interface Recovery {
  readonly state: RecoveredState;
  readonly report: RecoveryReport;
  /** Oldest first; empty for an empty disk. */
  readonly segments: readonly KnownSegment[];
  readonly tail: LogTail | undefined;
  /** undefined: the log must continue in a new segment. */
  readonly openEnd: OpenEnd | undefined;
  /** Snapshots up to the one that recovery used, oldest first. */
  readonly snapshots: readonly Zxid[];
  /** Higher than the number of every segment file that exists, or is known to be lost. */
  readonly nextNumber: number;
}

export function segmentName(number: number): string {
  return `log-${number.toString().padStart(10, "0")}`;
}

export function parseSegmentName(name: string): number | undefined {
  const match = /^log-(\d{10})$/.exec(name);
  return match?.[1] === undefined ? undefined : Number(match[1]);
}

interface Loaded {
  readonly header: SegmentHeader;
  readonly bytes: Uint8Array;
}

/** Reads the state on a disk. Changes nothing. */
export async function recover(
  disk: Disk,
  node: number,
  blank: Epochs,
  { isStreamed = false, durableEnd }: RecoverOptions = {},
): Promise<Recovery> {
  const names = await disk.list();
  const numbers = names.map((name) => parseSegmentName(name)).filter((one) => one !== undefined);
  const newestFirst = numbers.toSorted((left, right) => right - left);
  const damage: string[] = [];
  const chain = await loadChain(disk, node, newestFirst, damage);
  const snapshots = await loadSnapshots(names, (position) => loadSnapshot(disk, position, isStreamed), damage);
  const replay = replayChain(chain, blank, damage);
  const loss = findLoss(replay.segments.at(-1), durableEnd);
  if (loss !== undefined && damage.length === 0) damage.push(loss);
  const state = assemble(replay, snapshots, damage);
  return {
    state,
    report: { tornBytes: replay.tornBytes, damage: damage.length === 0 ? undefined : damage.join("; ") },
    segments: replay.segments,
    tail: replay.tail,
    openEnd: damage.length === 0 ? replay.openEnd : undefined,
    snapshots: snapshots.map(({ position }) => position).filter((position) => position <= state.log.snapshot.position),
    nextNumber: Math.max(newestFirst[0] ?? 0, durableEnd?.number ?? 0) + 1,
  };
}

/** Describes the lost end of a log; undefined if nothing is lost. A directory without segments counts as emptied. */
function findLoss(found: DurableEnd | undefined, known: DurableEnd | undefined): string | undefined {
  if (found === undefined || known === undefined || found.number > known.number) return undefined;
  const name = segmentName(known.number);
  if (found.number < known.number) return `${name} is missing`;
  if (found.endBytes >= known.endBytes) return undefined;
  return `${name} ends at byte ${found.endBytes}, but ${known.endBytes} bytes were durable`;
}

/** Loads the segments from the newest one back to the first. A segment gets its name only once it is durable. */
async function loadChain(
  disk: Disk,
  node: number,
  newestFirst: readonly number[],
  damage: string[],
): Promise<Loaded[]> {
  const chain: Loaded[] = [];
  let wanted: number | undefined;
  for (const number of newestFirst) {
    if (wanted !== undefined && number !== wanted) continue;
    const bytes = await disk.read(segmentName(number));
    const header = bytes === undefined ? undefined : decodeSegmentHeader(bytes);
    if (bytes === undefined || header === undefined || header.number !== number) {
      damage.push(`the header of ${segmentName(number)} is corrupt`);
      if (wanted !== undefined) break;
      continue;
    }
    if (header.node !== node) {
      throw new ConsensusError("storage-foreign", `the directory belongs to node ${header.node}, not to node ${node}`);
    }
    chain.unshift({ header, bytes });
    if (header.previous === 0) break;
    wanted = header.previous;
  }
  return chain;
}

async function loadSnapshot(disk: Disk, position: Zxid, isStreamed: boolean): Promise<Snapshot | undefined> {
  if (isStreamed) {
    const head = await verifySnapshot(disk, position);
    return head === undefined ? undefined : { ...head, chunks: [] };
  }
  const bytes = await disk.read(snapshotName(position));
  return bytes === undefined ? undefined : decodeSnapshot(bytes);
}

async function loadSnapshots(
  names: readonly string[],
  load: (position: Zxid) => Promise<Snapshot | undefined>,
  damage: string[],
): Promise<Snapshot[]> {
  const found: Snapshot[] = [];
  for (const name of names.toSorted()) {
    const position = parseSnapshotName(name);
    if (position === undefined) continue;
    const snapshot = await load(position);
    if (snapshot?.position === position) found.push(snapshot);
    else damage.push(`${name} is corrupt`);
  }
  return found;
}

interface Replay {
  readonly base: Zxid;
  readonly entries: Entry[];
  readonly epochs: Epochs;
  readonly slots: Slots;
  readonly tornBytes: number;
  readonly segments: readonly KnownSegment[];
  readonly tail: LogTail | undefined;
  readonly openEnd: OpenEnd | undefined;
}

/** Records of per-slot Paxos, in any order of slots. */
interface Slots {
  /** True if the log contains any of them. */
  isUsed: boolean;
  readonly accepted: Map<Zxid, AcceptedEntry>;
  chosen: Zxid;
}

function replayChain(chain: readonly Loaded[], blank: Epochs, damage: string[]): Replay {
  const segments: KnownSegment[] = [];
  const base = chain[0]?.header.base ?? 0n;
  let tail: LogTail | undefined;
  let openEnd: OpenEnd | undefined;
  const replay = { base, entries: [], epochs: blank, slots: newSlots(), tornBytes: 0, segments };
  for (const [index, { header, bytes }] of chain.entries()) {
    replay.epochs = header.epochs;
    const content = readSegment(bytes, chain[index + 1]?.header.previousBytes);
    const follows = replayRecords(replay, content.records);
    segments.push({ number: header.number, base: header.base, endBytes: content.endBytes });
    const { lastBytes: offset, endBytes, next } = content;
    openEnd = next && { number: header.number, endBytes, next, capacity: bytes.length };
    tail =
      offset === endBytes ? undefined : { segment: header.number, offset, bytes: copyBytes(bytes, offset, endBytes) };
    replay.tornBytes += content.tornBytes;
    if (follows && !content.damaged) continue;
    damage.push(`${segmentName(header.number)} is corrupt at byte ${content.endBytes}`);
    break;
  }
  return { ...replay, tail, openEnd };
}

function newSlots(): Slots {
  return { isUsed: false, accepted: new Map(), chosen: 0n };
}

/** Applies records to the replayed state. Returns false if an entry does not follow the previous one. */
function replayRecords(
  replay: { base: Zxid; readonly entries: Entry[]; epochs: Epochs; readonly slots: Slots },
  records: readonly LogRecord[],
): boolean {
  const { entries, slots } = replay;
  for (const record of records) {
    switch (record.kind) {
      case "epochs":
        replay.epochs = record.epochs;
        break;
      case "truncate":
        while ((entries.at(-1)?.zxid ?? 0n) > record.last) entries.pop();
        // The cut may be before the oldest remaining segment, if older ones were deleted.
        if (entries.length === 0 && record.last < replay.base) replay.base = record.last;
        break;
      case "entry":
        if (!isSuccessor(entries.at(-1)?.zxid ?? replay.base, record.entry.zxid)) return false;
        entries.push(record.entry);
        break;
      case "accepted":
        slots.isUsed = true;
        slots.accepted.set(record.entry.zxid, { ballot: record.ballot, entry: record.entry });
        break;
      case "chosen":
        slots.isUsed = true;
        slots.chosen = record.last;
    }
  }
  return true;
}

/**
 * Combines log and snapshots.
 *
 * A snapshot after the end of an undamaged log belongs to a replacement that a crash interrupted, so the old history
 * stays valid. If anything is damaged, the replica loses its vote and starts from the newest snapshot that it can read.
 */
function assemble(replay: Replay, snapshots: readonly Snapshot[], damage: string[]): RecoveredState {
  const { base, entries } = replay;
  if (replay.slots.isUsed) return assembleSlots(replay, snapshots, damage);
  const end = entries.at(-1)?.zxid ?? base;
  const newest = snapshots.at(-1) ?? emptySnapshot;
  const fitting = [emptySnapshot, ...snapshots].findLast(({ position }) => position >= base && position <= end);
  if (fitting === undefined) damage.push("no valid snapshot connects to the log");
  const epochs = damage.length === 0 ? replay.epochs : withoutVote(replay.epochs);
  if (fitting === undefined || (damage.length > 0 && newest.position > end)) {
    return { log: { snapshot: newest, base: newest.position, entries: [] }, epochs };
  }
  return { log: { snapshot: fitting, base, entries }, epochs };
}

/**
 * Takes away the vote of a damaged replica. Its accepted epoch is at least 1, so that it does not count as new. Voters
 * that are all new start a new ensemble, and would lose everything that the others had acknowledged.
 */
function withoutVote({ accepted, current }: Epochs): Epochs {
  return { accepted: Math.max(accepted, 1), current, voting: false };
}

/**
 * Combines slots and snapshots.
 *
 * Slots are written in any order and may have gaps, so only the base of the log says which snapshots match. A snapshot
 * after the last slot is valid, too, because it covers slots that are chosen for good.
 *
 * If anything is damaged, a newer value may be missing in any slot. The replica then discards all slots, learns them
 * again, and has no vote until then.
 */
function assembleSlots(
  { base, epochs, slots }: Replay,
  snapshots: readonly Snapshot[],
  damage: string[],
): RecoveredState {
  const newest = snapshots.at(-1) ?? emptySnapshot;
  if (newest.position < base) damage.push("no valid snapshot connects to the log");
  const snapshot = newest;
  const { position } = snapshot;
  if (damage.length > 0) {
    return { log: { snapshot, base: position, entries: [] }, epochs: withoutVote(epochs) };
  }
  const accepted = [...slots.accepted.values()].filter(({ entry }) => entry.zxid > position);
  return { log: { snapshot, base, entries: [], slots: { accepted, chosen: slots.chosen } }, epochs };
}
