import { kinds, type OptionNames, showValue } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import { ConsensusError } from "../consensus-error.ts";
import type { NodeId } from "../core/entry.ts";
import { zxidOf } from "../core/zxid.ts";
import { openWal } from "../log/wal.ts";
import type { Disk } from "../ports/disk.ts";
import { AnswerTable } from "./calls/answer-table.ts";
import { holdDisk } from "./hold-disk.ts";
import type { Members } from "../core/configuration.ts";
import { beginHistory, formatToken } from "../history/history.ts";
import { writeIdentity } from "../history/identity-file.ts";
import { crc32 } from "../log/crc32.ts";
import { encodeJson } from "../wire/json-bytes.ts";
import { type MemberList, parseMembers, problemsOfMembers } from "./change-members.ts";

const optionNames: OptionNames<SeedOptions> = {
  id: kinds.number(),
  storage: kinds.object,
  chunks: true,
  members: true,
  stateDigest: true,
  epoch: true,
};

/** Options of {@link seedStorage}. */
export interface SeedOptions {
  /** Number of the member that will use the directory. */
  readonly id: NodeId;
  /** The data directory to fill. */
  readonly storage: Disk;
  /** Chunks for the machine's `restore`. */
  readonly chunks: Iterable<Uint8Array>;
  /**
   * The members to store. Default: those of the first start. With only this member, others can join with empty disks.
   */
  readonly members?: MemberList;
  /**
   * A string that is equal only for equal states, if their chunks may differ. Default: the bytes identify the state.
   */
  readonly stateDigest?: string;
  /**
   * The epoch in which the log starts. It must be equal for equal states. Default 1.
   * @internal
   */
  readonly epoch?: number;
}

/**
 * Writes an initial state to an empty disk, for example for an import. A replica then starts as if it had applied
 * everything up to that state.
 *
 * Seed all members of an ensemble with the same bytes, or the same `stateDigest`. The history id is derived from that,
 * so other members are rejected. Rejects with `storage-foreign` if the disk is not empty, and with `storage-in-use` if
 * a replica uses it.
 *
 * ```ts
 * import { createMemoryDisk, createMemoryNetwork, openReplica, seedStorage, zab } from "@tutti/consensus";
 *
 * const { transport } = createMemoryNetwork();
 * let sum = 0;
 * const machine = {
 *   apply: (_position: bigint, txn: Uint8Array) => Uint8Array.of((sum += txn[0] ?? 0)),
 *   *snapshot() {
 *     yield Uint8Array.of(sum);
 *   },
 *   restore: ([chunk]: readonly Uint8Array[]) => {
 *     sum = chunk?.[0] ?? 0;
 *   },
 * };
 * const storage = createMemoryDisk();
 * await seedStorage({ id: 1, storage, chunks: [Uint8Array.of(40)] });
 * const replica = await openReplica({ id: 1, members: [1], protocol: zab(), machine, storage, transport });
 * console.log((await replica.propose(Uint8Array.of(2))).answer); // => Uint8Array(1) [ 42 ]
 * await replica.close();
 * ```
 */
export async function seedStorage({ id, storage, chunks }: SeedOptions): Promise<void>;
export async function seedStorage(options: SeedOptions): Promise<void> {
  checkArguments("seedStorage", arguments, 1);
  checkOptions("seedStorage", options, optionNames);
  const { storage, stateDigest = "" } = options;
  const members = options.members === undefined ? undefined : parseMembers(options.members);
  const problems = members === undefined ? [] : problemsOfMembers(members, Number.MAX_SAFE_INTEGER);
  if (problems.length > 0) throw new ConsensusError("invalid-options", problems.join("; "));
  if (typeof stateDigest !== "string")
    throw new ConsensusError("invalid-options", `stateDigest must be a string, got ${showValue(stateDigest)}`);
  const { disk, release } = await holdDisk(storage);
  try {
    await seed(disk, options, members);
  } finally {
    await release();
  }
}

/** Returns CRC-32 and FNV-1a of the bytes. */
function fingerprintOf(chunks: readonly Uint8Array[]): string {
  let crc = 0;
  let fnv = 0x811c_9dc5;
  for (const chunk of chunks) {
    if (chunk.length > 0) crc = crc32(chunk, crc);
    for (const byte of chunk) fnv = Math.imul(fnv ^ byte, 0x0100_0193);
  }
  return formatToken((BigInt(crc) << 32n) | BigInt(fnv >>> 0));
}

async function seed(
  disk: Disk,
  { id, chunks, stateDigest, epoch = 1 }: SeedOptions,
  members: Members | undefined,
): Promise<void> {
  if ((await disk.list()).length > 0) {
    throw new ConsensusError("storage-foreign", "cannot seed the storage: the directory is not empty");
  }
  const wal = await openWal({ disk, node: id });
  try {
    const position = zxidOf(epoch, 1);
    const state = [...chunks];
    // Two members that are each the only voter start two histories, even from one state.
    const onlyVoter = members?.voters.length === 1 ? [encodeJson(members.voters)] : [];
    const content = stateDigest === undefined ? state : [encodeJson(stateDigest)];
    const history = beginHistory(fingerprintOf([...content, ...onlyVoter]), position);
    await writeIdentity(disk, { history, members, tokens: [], isUpgrade: false, wasStandalone: members === undefined });
    const snapshot = { position, chunks: [new AnswerTable().encode(history), ...state] };
    const epochs = { accepted: epoch, current: epoch, voting: true };
    await wal.persist([
      // The vote comes last, so that an interrupted import leaves no voter without the state.
      { kind: "epochs", epochs: { ...epochs, voting: false } },
      { kind: "replace", snapshot, entries: [] },
      { kind: "epochs", epochs },
    ]);
    await wal.seal();
  } catch (thrown) {
    throw ConsensusError.from(thrown, "storage-failed");
  } finally {
    await wal.close();
  }
}
