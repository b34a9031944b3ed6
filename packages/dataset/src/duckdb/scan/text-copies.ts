import path from "node:path";
import { openSharedDirectory, type FragmentDirectory } from "../../files/fragment-directory.ts";
import { versionKey } from "../../files/file-version.ts";
import { localFiles } from "../../files/local-files.ts";
import { plainName } from "../../files/location.ts";
import type { FoundFile } from "../../files/find-files.ts";
import { writeUtf8, type Utf8Options } from "../../formats/text/utf8-file.ts";
import { badRowOf } from "./read-error.ts";

/** Copies of text files that the engine cannot read as they are. */
export interface TextCopies {
  /** Returns a copy in UTF-8. Writes it if there is none of the present file. */
  copyOf(file: FoundFile, options: Utf8Options): Promise<string>;
  /** Remembers a trait that an error reveals. True if the file can then be read. */
  learnFrom(error: unknown): boolean;
  traitsOf(file: FoundFile): ReadonlySet<FileTrait>;
  /** Stops using the copies of some files. Returns the directories of these copies, for the caller to remove. */
  detach(isOf: (name: string) => boolean): Promise<readonly string[]>;
  close(): Promise<void>;
}

/** Traits of a file that its first rows may not show. */
export type FileTrait = "mixedLineEnds" | "longLines" | "linesOfSpaces" | "truncated";

interface Copy {
  readonly original: string;
  readonly version: string;
  readonly path: Promise<string>;
}

export function createTextCopies(): TextCopies {
  const copies = new Map<string, Copy>();
  let opening: Promise<FragmentDirectory> | undefined;
  const traits = new Map<string, Set<FileTrait>>();
  /** The files of which there are copies, by the names of the copies. */
  const originals = new Map<string, string>();
  let count = 0;

  const write = async (file: FoundFile, options: Utf8Options, old: Copy | undefined): Promise<string> => {
    const directory = await (opening ??= openSharedDirectory());
    count += 1;
    const target = path.join(directory.path, String(count), "copy.txt");
    await localFiles.makeDirectory(path.dirname(target));
    await writeUtf8(file.path, target, options);
    originals.set(target, plainName(file.path));
    // A query that still reads the old copy has it open.
    const stale = await old?.path.catch(() => undefined);
    if (stale !== undefined) await directory.removeFile(stale);
    return target;
  };

  return {
    learnFrom(error) {
      const { file, trait } = badRowOf(error) ?? {};
      if (file === undefined || trait === undefined) return false;
      const original = originals.get(file) ?? file;
      const known = traits.get(original) ?? new Set();
      if (known.has(trait)) return false;
      traits.set(original, known.add(trait));
      return true;
    },
    traitsOf: ({ path: name }) => traits.get(plainName(name)) ?? new Set(),
    async copyOf(file, options) {
      const key = JSON.stringify([file.path, options]);
      const version = versionKey(file);
      const known = copies.get(key);
      if (known?.version === version) return await known.path;
      const made = { original: file.path, version, path: write(file, options, known) };
      copies.set(key, made);
      made.path.catch(() => copies.delete(key));
      return await made.path;
    },
    async detach(isOf) {
      for (const name of traits.keys()) if (isOf(name)) traits.delete(name);
      const detached = [...copies].filter(([, { original }]) => isOf(original));
      for (const [key] of detached) copies.delete(key);
      const targets = await Promise.all(detached.map(([, copy]) => copy.path.catch(() => [])));
      for (const target of targets.flat()) originals.delete(target);
      return targets.flat().map((target) => path.dirname(target));
    },
    async close() {
      copies.clear();
      await (await opening)?.remove();
      opening = undefined;
    },
  };
}
