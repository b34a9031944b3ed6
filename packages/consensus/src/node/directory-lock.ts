import { pause } from "@tutti/stdx";
import { makePrivateDirectory } from "@tutti/stdx/files";
import { ConsensusError } from "../consensus-error.ts";
import type { DiskLock } from "../ports/disk.ts";
import { findRivals, type Rival } from "./find-rivals.ts";
import { makeClaim } from "./owner-claim.ts";

/** Maximum time to wait for other processes that start at the same time. */
const rivalsMsMax = 10_000;
const pollMs = 20;

/**
 * Makes this process the owner of a directory. Rejects with `storage-in-use` if another process owns it, on this host
 * or in another container.
 *
 * Node.js has no `flock`, so the lock works like this:
 * 1. Each process publishes a claim under a unique name, and then looks for other claims. So at least the later of two
 *    processes sees the other.
 * 2. A claim is valid while its process lives. Its `LifeSocket` proves that, or its heartbeat if the
 *    process runs under another kernel.
 * 3. If several processes start at the same time, the smallest id wins.
 */
export async function lockDirectory(directory: string): Promise<DiskLock> {
  await makePrivateDirectory(directory);
  const claim = await makeClaim(directory);
  try {
    for (let waitedMs = 0; ; waitedMs += pollMs) {
      const rivals = await findRivals(directory, claim.id);
      if (rivals.length === 0) break;
      const winner = rivals.find(({ isOwner }) => isOwner) ?? rivals.find(({ id }) => id < claim.id);
      if (winner !== undefined) throw refusalOf(directory, winner);
      // The others give way, except one that has not seen this claim and is about to become the owner.
      if (waitedMs >= rivalsMsMax) throw refusalOf(directory, rivals[0]);
      await pause(pollMs);
    }
    await claim.own();
  } catch (thrown) {
    await claim.withdraw();
    throw thrown;
  }
  return { release: () => claim.withdraw() };
}

function refusalOf(directory: string, owner: Rival | undefined): ConsensusError {
  const remedy = "stop that process, or use another directory";
  return new ConsensusError("storage-in-use", `${directory} is locked by ${owner?.name}: ${remedy}`);
}
