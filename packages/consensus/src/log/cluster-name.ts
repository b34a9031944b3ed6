import { ConsensusError } from "../consensus-error.ts";
import type { Disk } from "../ports/disk.ts";

/** File with the name of the ensemble that the directory belongs to. Missing if the ensemble has no name. */
const fileName = "cluster";
const temporaryName = "cluster.tmp";

/**
 * Refuses a directory of another ensemble before anything in it changes. Otherwise a disk mounted in the wrong place
 * could vote for a member that it does not belong to.
 *
 * Returns a function that marks an unmarked directory; call it once the log is open. Does nothing if the transport has
 * no ensemble names.
 */
export async function checkCluster(disk: Disk, cluster: string | undefined): Promise<() => Promise<void>> {
  if (cluster === undefined) return async () => undefined;
  const bytes = await disk.read(fileName);
  const known = bytes === undefined ? "" : new TextDecoder().decode(bytes);
  if (bytes !== undefined && known !== cluster) {
    const wanted = cluster === "" ? "an unnamed ensemble" : JSON.stringify(cluster);
    throw new ConsensusError(
      "storage-foreign",
      `the directory belongs to the ensemble ${JSON.stringify(known)}, not to ${wanted}: use the right directory, or give the right name`,
    );
  }
  return async () => {
    if (known === cluster) return;
    const file = await disk.open(temporaryName);
    await file.write(new TextEncoder().encode(cluster), 0);
    await file.sync();
    await file.close();
    await disk.rename(temporaryName, fileName);
    await disk.syncDirectory();
  };
}
