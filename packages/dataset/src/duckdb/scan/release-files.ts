import path from "node:path";
import { localFiles } from "../../files/local-files.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import type { ScanFinder } from "./scan-finder.ts";
import type { ScanTools } from "./scan-format.ts";

interface ReleaseParts extends Pick<ScanTools, "copies" | "remoteCopies"> {
  readonly scans: ScanFinder;
  /** The open connections of the context. */
  readonly connections: ReadonlySet<EngineConnection>;
}

/** Removes what the engine keeps of files that will not be read again. */
export async function releaseFiles(
  list: readonly string[],
  { scans, copies, remoteCopies, connections }: ReleaseParts,
): Promise<void> {
  const names = new Set(list);
  const remote = await remoteCopies.detach(names);
  // A remote file can have a second copy, in UTF-8.
  const local = await copies.detach((name) => names.has(name) || remote.includes(path.dirname(name)));
  scans.forget(names);
  if (remote.length + local.length === 0) return;
  const remove = async (): Promise<void> => {
    for (const directory of [...remote, ...local]) await localFiles.remove(directory);
  };
  // Other queries may still read the copies. What cannot be removed later goes when the context closes.
  if (connections.size === 0) await remove();
  else
    void Promise.all(Array.from(connections, ({ closed }) => closed))
      .then(remove)
      .catch(() => undefined);
}
