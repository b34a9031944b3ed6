import { closeSync, fstatSync, openSync, readSync, statSync, writeFileSync, type BigIntStats } from "node:fs";
import { resolve } from "node:path";

const newline = 0x0a;

/** Lines have the names and errors of jobs, so a new file is private. */
const fileMode = 0o600;

/** A file to which lines are appended. Its methods throw the errors of the file system. */
export class LineFile {
  readonly #path: string;
  #file: number;
  /** True if the file may end with a part of a line, which a kill or a failed write has left. */
  #mayBeTorn = true;

  constructor(path: string) {
    this.#path = resolve(path);
    this.#file = openSync(path, "a", fileMode);
  }

  /** Returns the place of the line. Creates the file again if it was deleted or rotated. */
  append(line: string): { readonly inode: bigint; readonly start: number; readonly end: number } {
    try {
      const { ino: inode, size } = this.#statOfNamed() ?? this.#reopen();
      const text = `${this.#mayBeTorn && this.#isTorn() ? "\n" : ""}${line}\n`;
      writeFileSync(this.#file, text);
      this.#mayBeTorn = false;
      return { inode, start: Number(size), end: Number(size) + Buffer.byteLength(text) };
    } catch (thrown) {
      this.#mayBeTorn = true;
      throw thrown;
    }
  }

  /** Makes the next `append` check the end of the file, because another process may have written it. */
  recheckEnd(): void {
    this.#mayBeTorn = true;
  }

  close(): void {
    closeSync(this.#file);
  }

  /** undefined: the path does not lead to the open file. */
  #statOfNamed(): BigIntStats | undefined {
    const named = statSync(this.#path, { bigint: true, throwIfNoEntry: false });
    const open = fstatSync(this.#file, { bigint: true });
    return named?.ino === open.ino && named.dev === open.dev ? open : undefined;
  }

  #reopen(): BigIntStats {
    const earlier = this.#file;
    this.#file = openSync(this.#path, "a", fileMode);
    this.#mayBeTorn = true;
    closeSync(earlier);
    return fstatSync(this.#file, { bigint: true });
  }

  #isTorn(): boolean {
    const { size } = fstatSync(this.#file);
    if (size === 0) return false;
    let reader: number | undefined;
    try {
      reader = openSync(this.#path, "r");
      const last = Buffer.alloc(1);
      readSync(reader, last, 0, 1, size - 1);
      return last[0] !== newline;
    } catch {
      // The file may be write-only. An empty line does no harm.
      return true;
    } finally {
      if (reader !== undefined) closeSync(reader);
    }
  }
}
