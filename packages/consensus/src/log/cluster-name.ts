import { ConsensusError } from "../consensus-error.ts";
import type { Disk } from "../ports/disk.ts";
import { replaceFile } from "./replace-file.ts";

/** File with the name of the ensemble that the directory belongs to. Missing if the ensemble has no name. */
const fileName = "cluster";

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
    if (known !== cluster) await replaceFile(disk, fileName, new TextEncoder().encode(cluster));
  };
}
