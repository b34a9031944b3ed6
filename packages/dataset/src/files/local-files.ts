import {
  glob,
  link,
  mkdir,
  open,
  readdir,
  realpath,
  stat,
  type FileHandle,
  rmdir,
  access,
  constants,
} from "node:fs/promises";
import type { Dirent, Stats } from "node:fs";
import { dirname, join } from "node:path";
import { inParallel, withDetails } from "@tutti/stdx";
import {
  makeDirectoryDurably,
  randomUuid,
  removeWithRetry,
  renameWithRetry,
  syncDirectory,
  syncFile,
} from "@tutti/stdx/files";
import { DatasetError } from "../base/dataset-error.ts";
import { cleanUp } from "./publish/clean-up.ts";
import { creationFailure } from "./creation-errors.ts";
import { isTemporary } from "./fragment-directory.ts";
import { statAtOnce } from "./read-at-once.ts";
import type { FileAccess, FileKind, FileReader, FileWriter } from "./file-access.ts";

/** The files of this machine, including mounted ones. */
export const localFiles: FileAccess = {
  async look(name) {
    try {
      const stats = statAtOnce(name) ?? (await stat(name));
      return { kind: kindOf(stats), bytes: stats.size, modifiedMs: stats.mtimeMs };
    } catch (thrown) {
      if (isMissing(thrown)) return undefined;
      throw unreadable(name, thrown);
    }
  },
  async list(directory) {
    const entries = await reading(directory, readdir(directory, { withFileTypes: true }));
    return entries.map((entry) => ({ name: entry.name, kind: kindOf(entry) }));
  },
  realName: (name) => reading(name, realpath(name)),
  async *match(directory, pattern) {
    // The `glob` of Node.js loads a library. On other systems, it ignores the case.
    const [, start, end] = (process.platform === "linux" && /^(\w[\w.=-]*|)\*([\w.-]*)$/.exec(pattern)) || [];
    if (start !== undefined && end !== undefined) {
      const fits = (name: string): boolean =>
        !name.startsWith(".") && name.startsWith(start) && name.slice(start.length).endsWith(end);
      return yield* (await readdir(directory).catch(() => [])).filter(fits);
    }
    yield* glob(pattern, { cwd: directory });
    await checkDenied(directory, pattern);
  },
  async openRead(name) {
    return reader(name, await reading(name, open(name, "r")));
  },
  async openWrite(name) {
    return writer(name, await writing(name, open(name, "w")));
  },
  async create(name, content) {
    const pending = `${name}.${randomUuid()}`;
    try {
      const file = await open(pending, "wx");
      try {
        await file.writeFile(content);
        await syncFile(file);
      } finally {
        await file.close();
      }
      await link(pending, name);
      return true;
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code === "EEXIST") return false;
      throw creationFailure(name, thrown);
    } finally {
      await cleanUp(removeWithRetry(pending));
    }
  },
  async makeDirectory(name, { isSynced } = { isSynced: !isTemporary(name) }) {
    await writing<unknown>(name, isSynced ? makeDirectoryDurably(name) : mkdir(name, { recursive: true }));
  },
  async sync(names) {
    await inParallel(
      names.filter((name) => !isTemporary(name)),
      syncEntry,
    );
  },
  checkAccess: (name) => checkWritable(dirname(name)),
  async rename(from, to) {
    await writing(to, renameWithRetry(from, to));
  },
  // A directory that stays does no harm.
  prune: (directory) => rmdir(directory).catch(() => undefined),
  async remove(name) {
    await writing(name, removeWithRetry(name, { recursive: true }));
  },
};

async function syncEntry(name: string): Promise<void> {
  try {
    // Windows syncs only files that are open for writing. Other systems sync a file like a directory.
    if (process.platform !== "win32" || (await stat(name)).isDirectory()) return await syncDirectory(name);
    const file = await open(name, "r+");
    try {
      await syncFile(file);
    } finally {
      await file.close();
    }
  } catch (thrown) {
    if (["EINVAL", "ENOTSUP", "EISDIR", "EPERM"].includes((thrown as NodeJS.ErrnoException).code ?? "")) return;
    throw new DatasetError("write-failed", `${name} cannot be synced to disk: ${String(thrown)}`, { cause: thrown });
  }
}

/** Checks a directory, or the nearest parent if it is missing. The last separator makes a file of this name fail. */
async function checkWritable(directory: string): Promise<void> {
  await access(join(directory, "/"), constants.W_OK | constants.X_OK).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === "ENOENT" && dirname(directory) !== directory) return checkWritable(dirname(directory));
    throw new DatasetError("write-failed", `${directory} cannot be written: ${String(cause)}`, { cause });
  });
}

/** The `glob` of Node.js takes a directory that it cannot read for an empty one. */
async function checkDenied(cwd: string, pattern: string): Promise<void> {
  const parents = Array.from(pattern.matchAll(/\/(?=.)/g), ({ index }) => pattern.slice(0, index));
  if (parents.length === 0) return;
  for await (const entry of glob(parents, { cwd, withFileTypes: true })) {
    const name = join(entry.parentPath, entry.name);
    // The root of a volume has `lost+found`, and wildcards skip names that start with _.
    const isSkipped = /^(?:_[^=]*|lost\+found)$/.test(entry.name) && !pattern.split("/").includes(entry.name);
    if (isSkipped || !entry.isDirectory()) continue;
    await access(name, constants.R_OK | constants.X_OK).catch(({ code }: NodeJS.ErrnoException) => {
      if (code === "EACCES")
        throw new DatasetError(
          "unreadable",
          `the glob ${pattern} matches the directory ${name}, which this user may not read; grant access, or narrow the glob`,
        );
    });
  }
}

/** A larger read first asks for the size of its file. */
const blindBytesMax = 16 * 1024;

function reader(name: string, file: FileHandle): FileReader {
  let size: number | undefined;
  const fill = async (buffer: Buffer, position: number, length: number = buffer.length): Promise<Buffer> => {
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await reading(name, file.read(buffer, filled, length - filled, position + filled));
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return buffer.subarray(0, filled);
  };
  return {
    async read(position, length, spare) {
      if (spare !== undefined) return await fill(spare, position, length);
      // V8 collects the whole heap after each 64 MB of new buffers, so thousands of small files must not get large
      // ones.
      if (length > blindBytesMax) size ??= (await reading(name, file.stat())).size;
      const restBytes = Math.max(0, (size ?? Infinity) - position);
      if (restBytes + 1 < length) {
        const rest = await fill(Buffer.allocUnsafeSlow(restBytes + 1), position);
        // The extra byte shows that the file has grown, or that its size is unknown.
        if (rest.length <= restBytes) return rest;
        size = Infinity;
      }
      return await fill(Buffer.allocUnsafeSlow(length), position);
    },
    close: () => file.close(),
  };
}

function writer(name: string, file: FileHandle): FileWriter {
  return {
    append: (content) => writing(name, file.appendFile(content)),
    close: () => writing(name, file.close()),
  };
}

function kindOf(entry: Stats | Dirent): FileKind {
  if (entry.isFile()) return "file";
  return entry.isDirectory() ? "directory" : "other";
}

async function reading<T>(name: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (thrown) {
    throw unreadable(name, thrown);
  }
}

async function writing<T>(name: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === "ENOTEMPTY" || code === "EEXIST") {
      throw new DatasetError("output-exists", `${name} already exists; remove it or choose another name`);
    }
    const error = new DatasetError("write-failed", `${name} cannot be written: ${String(thrown)}`, { cause: thrown });
    throw code === "ENAMETOOLONG" ? withDetails(error, { kind: "long-name", path: name }) : error;
  }
}

function unreadable(name: string, thrown: unknown): DatasetError {
  const code = isMissing(thrown) ? "not-found" : "unreadable";
  const error = new DatasetError(code, `${name} cannot be read: ${String(thrown)}`, { cause: thrown });
  // Windows and macOS report missing rights as EPERM.
  const isDenied = ["EACCES", "EPERM"].includes((thrown as NodeJS.ErrnoException).code ?? "");
  return isDenied ? withDetails(error, { kind: "denied", by: "files" }) : error;
}

function isMissing(thrown: unknown): boolean {
  const { code } = thrown as NodeJS.ErrnoException;
  return code === "ENOENT" || code === "ENOTDIR" || code === "ENAMETOOLONG";
}
