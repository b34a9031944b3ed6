import { entryName, locate } from "../../files/location.ts";
import { missingAmong } from "../../files/missing-files.ts";
import { readWhole } from "../../files/read-file.ts";
import { syncDirectory } from "../../files/sync-files.ts";

/** Files that were found together, and the position of the first one. null: the file was read, and has been removed since. */
interface FileGroup {
  readonly first: number;
  readonly files: readonly (string | null)[];
  /** Name of the record in the checkpoint: `first`, and after a dot the number of removed files. */
  readonly record: string;
}

/** Maximum number of files in a record, which is written again when one of them is removed. */
const groupFilesMax = 1_000;

/** The files of a stream in the order in which they were found. The list is stored, so that positions stay the same after a restart. */
export class FoundFiles {
  /** The directory of the records. undefined: the query has no checkpoint. */
  #records: string | undefined;
  readonly #groups: Map<number, FileGroup> = new Map();
  readonly #names: Set<string> = new Set();
  /** The position after the last file. */
  count = 0;

  async open(records: string | undefined): Promise<void> {
    this.#records = records;
    if (records === undefined) return;
    const { files, path } = locate(records);
    await files.makeDirectory(path);
    await syncDirectory(entryName(records, ".."));
    const stored = (await files.list(path)).flatMap(({ name }) => {
      const [, first, removed = "0"] = /^(\d+)(?:\.(\d+))?$/.exec(name) ?? [];
      return first === undefined ? [] : [{ name, first: Number(first), removed: Number(removed) }];
    });
    stored.sort((left, right) => left.first - right.first || right.removed - left.removed);
    for (const { name, first } of stored) {
      if (this.#groups.has(first)) await this.#remove(name);
      else this.#set({ first, record: name, files: await this.#read(name) });
    }
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  /** Returns the names of the files at the positions [start, end). */
  slice(start: number, end: number): readonly string[] {
    return [...this.#groups.values()]
      .flatMap(({ first, files }) => files.slice(Math.max(0, start - first), Math.max(0, end - first)))
      .filter((name) => name !== null);
  }

  async add(names: readonly string[]): Promise<void> {
    for (let rest = names; rest.length > 0; rest = rest.filter((name) => !this.has(name))) {
      const group = { first: this.count, record: String(this.count), files: rest.slice(0, groupFilesMax) };
      // A process that has just been replaced may have stored this record.
      this.#set((await this.#write(group)) ? group : { ...group, files: await this.#read(group.record) });
    }
  }

  /** Forgets the files before a position that are gone, so that their names can be delivered again. */
  async forgetRemoved(end: number, isListed: (name: string) => boolean): Promise<void> {
    // A file can leave the listing for a while without being removed, if a glob's other matches change.
    const missing = new Set(await missingAmong(this.slice(0, end).filter((name) => !isListed(name))));
    for (const { first, files: before, record } of [...this.#groups.values()]) {
      const files = before.map((name) => (name === null || !missing.has(name) ? name : null));
      const gone = before.filter((name, index): name is string => name !== files[index]);
      const removedCount = files.filter((name) => name === null).length;
      // The last record has the number of all files.
      const isNeeded = removedCount < files.length || first + files.length === this.count;
      if (gone.length === 0 && isNeeded) continue;
      const group = { first, files, record: `${first}.${removedCount}` };
      if (isNeeded) {
        await this.#write(group);
        this.#groups.set(first, group);
      } else this.#groups.delete(first);
      await this.#remove(record);
      for (const name of gone) this.#names.delete(name);
    }
  }

  #set(group: FileGroup): void {
    this.#groups.set(group.first, group);
    for (const name of group.files) if (name !== null) this.#names.add(name);
    this.count = group.first + group.files.length;
  }

  async #read(record: string): Promise<FileGroup["files"]> {
    return JSON.parse(String(await readWhole(entryName(this.#records ?? "", record)))) as FileGroup["files"];
  }

  /** Returns false if the record exists. */
  async #write({ record, files: names }: FileGroup): Promise<boolean> {
    if (this.#records === undefined) return true;
    const { files, path } = locate(entryName(this.#records, record));
    const isNew = await files.create(path, JSON.stringify(names));
    await syncDirectory(this.#records);
    return isNew;
  }

  async #remove(record: string): Promise<void> {
    if (this.#records === undefined) return;
    const { files, path } = locate(entryName(this.#records, record));
    await files.remove(path);
  }
}
