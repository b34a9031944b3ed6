import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { entryName, locate } from "../../files/location.ts";
import { readWhole } from "../../files/read-file.ts";
import type { AnyFrame } from "../../frame/column-types.ts";
import { findFiles, findRoot } from "../../files/find-files.ts";
import type { StreamSource } from "../stream-source.ts";

/** The number of files that have been read. Files have positions in the order in which they were found. */
type FileOffset = number;

export interface FileSourceParts {
  /** A directory or a glob. */
  readonly path: string;
  readonly filesPerBatch: number;
  /** True if the logs of tables are ignored. Default: false. */
  readonly isRaw?: boolean;
  /** `basePath`: the directory below which `name=value` directories are columns. undefined: the files are in no such directory. */
  readonly read: (files: readonly string[], basePath: string | undefined) => AnyFrame;
}

/** How often the source looks for new files. */
const lookMs = 500;

/** Files that were found together, and the position of the first one. */
interface FoundFiles {
  readonly first: number;
  readonly files: readonly string[];
}

/**
 * Reads new files of a directory. A file must be complete when it appears, so move it there after writing. Changes of a known
 * file are ignored. The source remembers a file until it is deleted.
 */
export function fileSource({ path, filesPerBatch, isRaw = false, read }: FileSourceParts): StreamSource<FileOffset> {
  const seen = new Set<string>();
  let found: readonly FoundFiles[] = [];
  let count = 0;
  /** Files before this position are never read again. */
  let forgotten = 0;
  let records: string | undefined;
  let isFrozen = false;
  const add = (first: number, files: readonly string[]): void => {
    for (const file of files) seen.add(file);
    found = [...found, { first, files }];
    count = first + files.length;
  };
  const removeDeleted = async (present: ReadonlySet<string>): Promise<void> => {
    const isOver = ({ first, files }: FoundFiles): boolean =>
      first + files.length < Math.min(forgotten, count) && !files.some((file) => present.has(file));
    const over = found.filter(isOver);
    if (over.length === 0) return;
    found = found.filter((one) => !over.includes(one));
    for (const { first, files } of over) {
      for (const file of files) seen.delete(file);
      if (records === undefined) continue;
      const name = locate(entryName(records, String(first)));
      await name.files.remove(name.path);
    }
  };
  const look = async (): Promise<void> => {
    const present = await findFiles(path, { isRaw });
    await removeDeleted(new Set(present.map((file) => file.path)));
    const news = present.filter((file) => !seen.has(file.path));
    const files = news.sort((left, right) => left.modifiedMs - right.modifiedMs).map((file) => file.path);
    if (files.length === 0) return;
    // The list is stored before its files are read, so that positions stay the same after a restart.
    if (records !== undefined) {
      const name = locate(entryName(records, String(count)));
      await name.files.create(name.path, JSON.stringify(files));
    }
    add(count, files);
  };
  return {
    isReplayable: true,
    location: `file:${resolve(path)}`,
    async open(directory) {
      records = directory;
      if (directory === undefined) return;
      const place = locate(directory);
      await place.files.makeDirectory(place.path);
      const names = (await place.files.list(place.path)).filter(({ name }) => /^\d+$/.test(name));
      for (const { name } of names.sort((left, right) => Number(left.name) - Number(right.name))) {
        add(Number(name), JSON.parse(String(await readWhole(entryName(directory, name)))) as string[]);
      }
    },
    async latest(after = 0) {
      if (!isFrozen && count <= after) await look();
      return count > after ? Math.min(count, after + filesPerBatch) : undefined;
    },
    async read(after = 0, upTo) {
      const names = found.flatMap(({ first, files }) =>
        files.slice(Math.max(0, after - first), Math.max(0, upTo - first)),
      );
      return read(names, names.some((name) => name.includes("=")) ? await findRoot(path) : undefined);
    },
    async changed(signal) {
      await delay(lookMs, undefined, { signal }).catch(() => undefined);
    },
    async freeze() {
      await look();
      isFrozen = true;
    },
    async forget(upTo) {
      forgotten = upTo;
    },
  };
}
