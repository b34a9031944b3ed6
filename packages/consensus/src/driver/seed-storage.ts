import { checkOptions, type OptionNames } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import type { NodeId } from "../core/entry.ts";
import { zxidOf } from "../core/zxid.ts";
import { openWal } from "../log/wal.ts";
import type { Disk } from "../ports/disk.ts";
import { AnswerTable } from "./answer-table.ts";
import { holdDisk } from "./hold-disk.ts";

const optionNames: OptionNames<SeedOptions> = { id: true, storage: true, chunks: true };

/** Options of {@link seedStorage}. */
export interface SeedOptions {
  /** Number of the member that will use the directory. */
  readonly id: NodeId;
  /** The data directory to fill. */
  readonly storage: Disk;
  /** Chunks for the machine's `restore`. */
  readonly chunks: Iterable<Uint8Array>;
}

const firstEpoch = 1;

/**
 * Writes an initial state to an empty disk, for example for an import. A replica then starts as if it had applied
 * everything up to that state.
 *
 * Seed all members of an ensemble with the same state. Rejects with `storage-foreign` if the disk is not empty, and
 * with `storage-in-use` if a replica uses it.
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
  checkOptions("seedStorage", options, optionNames);
  const { id, storage, chunks } = options;
  const { disk, release } = await holdDisk(storage);
  try {
    await seed(disk, id, chunks);
  } finally {
    await release();
  }
}

async function seed(disk: Disk, id: NodeId, chunks: Iterable<Uint8Array>): Promise<void> {
  if ((await disk.list()).length > 0) {
    throw new ConsensusError("storage-foreign", "cannot seed the storage: the directory is not empty");
  }
  const wal = await openWal({ disk, node: id });
  try {
    const snapshot = { position: zxidOf(firstEpoch, 1), chunks: [new AnswerTable().encode(), ...chunks] };
    const epochs = { accepted: firstEpoch, current: firstEpoch, voting: true };
    await wal.persist([
      { kind: "epochs", epochs },
      { kind: "replace", snapshot, entries: [] },
    ]);
    await wal.seal();
  } catch (thrown) {
    throw ConsensusError.from(thrown, "storage-failed");
  } finally {
    await wal.close();
  }
}
