import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { ConsensusError, createFileDisk } from "@tutti/consensus";
import {
  entryModesIn,
  makeDirectoryDurably,
  makePrivateDirectory,
  removeWithRetry,
  renameWithRetry,
  syncDirectory,
} from "@tutti/stdx/files";
import { isError } from "@tutti/stdx";
import type { LogDirectory, LogStore } from "../ports/log-files.ts";
import { TopicsError } from "../topics-error.ts";
import { DiskFile } from "./disk-file.ts";
import { DiskSpace, type SpaceOptions } from "./disk-space.ts";
import { OpenFiles } from "./open-files.ts";

function isMissing(thrown: unknown): boolean {
  return isError(thrown) && "code" in thrown && thrown.code === "ENOENT";
}

/** The limit of open files is one for the whole process. */
let filesOfProcess: OpenFiles | undefined;

function logDirectoryOf(directory: string, files: OpenFiles, space: DiskSpace): LogDirectory {
  const { shortage } = space;
  return {
    list: () => shortage.run(() => readdir(directory)),
    open: (name) => space.guard(() => DiskFile.open(files, join(directory, name), space)),
    read: (name) =>
      shortage
        .run(() => readFile(join(directory, name)))
        .catch((thrown: unknown) => {
          if (isMissing(thrown)) return undefined;
          throw thrown;
        }),
    rename(source, target) {
      const from = join(directory, source);
      const to = join(directory, target);
      return files.rename(from, to, () => space.guard(() => renameWithRetry(from, to)));
    },
    async remove(name) {
      await files.keepOpen(join(directory, name));
      await removeWithRetry(join(directory, name));
    },
    sync: () => space.watchSync(shortage.run(() => syncDirectory(directory))),
  };
}

/** Keeps topics in a directory. Rejects with `storage-in-use` if another process uses it. */
export async function openFileStore(
  directory: string,
  { files = (filesOfProcess ??= new OpenFiles()), ...options }: SpaceOptions & { readonly files?: OpenFiles } = {},
): Promise<LogStore & { readonly space: DiskSpace }> {
  let lock;
  let space: DiskSpace;
  try {
    await makePrivateDirectory(directory);
    space = new DiskSpace(directory, options);
    lock = await space.guard(async () => createFileDisk(directory).lock?.());
  } catch (thrown) {
    if (thrown instanceof ConsensusError && thrown.code === "storage-in-use") {
      throw new TopicsError("storage-in-use", thrown.plainMessage, { cause: thrown });
    }
    throw TopicsError.from(thrown, "storage-failed");
  }
  space.freeBytes();
  await space.recover();
  return {
    space,
    listDirectories: async () => {
      const entries = await space.shortage.run(() => readdir(directory, { withFileTypes: true }));
      return entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
    },
    openDirectory: async (path) => {
      const opened = join(directory, path);
      await space.guard(() => space.shortage.run(() => makeDirectoryDurably(opened, entryModesIn(directory).folder)));
      return logDirectoryOf(opened, files, space);
    },
    removeDirectory: (path) => space.shortage.run(() => removeWithRetry(join(directory, path), { recursive: true })),
    release: async () => {
      await space.close();
      await lock?.release();
    },
  };
}
