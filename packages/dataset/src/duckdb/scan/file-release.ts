import path from "node:path";
import { localFiles } from "../../files/local-files.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import type { ScanFinder } from "./scan-finder.ts";
import type { ScanTools } from "./scan-format.ts";

/** Removes what the engine keeps of files that will not be read again. */
export interface FileRelease {
  /** Returns the connection, and keeps the copies that exist now until it is closed. */
  readonly track: (connection: EngineConnection) => EngineConnection;
  readonly releaseFiles: (names: readonly string[]) => Promise<void>;
}

export function createFileRelease(
  scans: ScanFinder,
  { copies, remoteCopies }: Pick<ScanTools, "copies" | "remoteCopies">,
): FileRelease {
  const open = new Set<Promise<void>>();
  return {
    track(connection) {
      const { promise, resolve } = Promise.withResolvers<void>();
      open.add(promise);
      const close = (): void => {
        open.delete(promise);
        resolve();
        connection.close();
      };
      return { ...connection, close };
    },
    async releaseFiles(list) {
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
      if (open.size === 0) await remove();
      else
        void Promise.all(open)
          .then(remove)
          .catch(() => undefined);
    },
  };
}
