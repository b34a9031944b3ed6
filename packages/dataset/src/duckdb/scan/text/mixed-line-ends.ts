// The engine expects the first line end of a file everywhere. At another one it may add an empty line, or lose a
// character. Its strict mode reports a CR in a file that begins with LF, so such files need no search before a query
// that can run again. In a file that begins with CRLF or CR, that mode loses rows without an error.
import { DatasetError } from "../../../base/dataset-error.ts";
import { isCompressed, transientContentOf } from "../../../formats/compression/decompressed.ts";
import type { TextSample } from "../../../formats/text/text-sample.ts";
import { fetchChecked, type LineFile } from "../line-bytes.ts";
import { badRowOf } from "../read-error.ts";
import { fetchSources, type FoundFormat, type ProbeOptions } from "../scan-format.ts";
import type { TextCopies } from "../text-copies.ts";

const lf = 0x0a;
const cr = 0x0d;

export interface TextFile extends LineFile {
  /** True if a part of the file that its sample does not show may have other line ends. */
  readonly isUnclear: boolean;
  /** The line feeds in its sample. The file has at least that many lines. */
  readonly sampledLineCount: number;
  /** True if the first line of the source ends in LF, or if it has no other line. */
  readonly beginsWithLf: boolean;
}

export function hasMixedLineEnds({ text, reachesEnd }: TextSample): boolean {
  const whole = reachesEnd ? text : text.replace(/\r$/, "");
  return whole.includes("\r") && new Set(whole.match(/\r\n?|\n/g)).size > 1;
}

export function countLineFeeds(content: string | Buffer): number {
  let count = 0;
  for (let at = content.indexOf("\n"); at >= 0; at = content.indexOf("\n", at + 1)) count += 1;
  return count;
}

interface TextChecks extends Pick<FoundFormat, "fetch" | "probe"> {
  /** Returns the options with which the engine reads some files correctly, or fails. */
  readonly optionsOf: (some: readonly TextFile[]) => readonly string[];
}

/** Returns the checks of text files. They decompress an intact file only once. */
export function textChecks(files: readonly TextFile[], copies: TextCopies): TextChecks {
  const mayBeStrict = files.every(({ beginsWithLf }) => beginsWithLf);
  const unclear = new Set<LineFile>(files.filter(({ isUnclear }) => isUnclear));
  /** The paths of the files in which a search has found other line ends. */
  const mixed = new Set<string>();
  async function* watch(file: LineFile, content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    const search = new LineEndSearch();
    for await (const chunk of content) {
      if (unclear.has(file) && search.findsOther(chunk)) {
        copies.learn(file.path, "mixedLineEnds");
        mixed.add(file.path);
        unclear.delete(file);
      }
      yield chunk;
    }
    unclear.delete(file);
  }
  /** Searches until it has passed this many lines, and returns how many it has seen. */
  async function searchLines(file: LineFile, wanted: number, options: ProbeOptions): Promise<number> {
    let lineCount = 0;
    for (const { source } of await fetchSources([file], options)) {
      try {
        for await (const chunk of watch(file, transientContentOf(source))) {
          options.signal?.throwIfAborted();
          if (wanted < Infinity) lineCount += countLineFeeds(chunk);
          if (lineCount > wanted || !unclear.has(file)) break;
        }
      } catch (thrown) {
        if (!isCompressed(source)) throw thrown;
        ignoreDamage(thrown);
        unclear.delete(file);
      }
    }
    return lineCount;
  }
  const fetch = fetchChecked(files, copies, watch);
  const hasLongLines = files.some(({ lineBytesMax }) => lineBytesMax !== undefined);
  const isSuspect = (file: LineFile): boolean => unclear.has(file) || mixed.has(file.path);
  return {
    fetch,
    optionsOf(some) {
      const open = mayBeStrict ? some.filter(isSuspect) : [];
      // Threads overlook a CR at the border of their pieces, and `fetch` checks only the usual borders of plain files.
      const isSerial = open.some(({ source }) => hasLongLines || isCompressed(source));
      return [`strict_mode = ${open.length > 0}`, ...(isSerial ? ["parallel = false"] : [])];
    },
    async probe(options) {
      if (mayBeStrict && options.expectsRegular) return mixed.size > 0;
      // The engine reads ahead, so in strict mode it may fail for a line that the query does not need.
      let wanted = mayBeStrict ? Infinity : options.firstRowCount;
      if (wanted === Infinity && unclear.size > 0) await fetch([], { ...options, readsAll: true }).catch(ignoreDamage);
      for (const file of files) {
        if (file.sampledLineCount > wanted) break;
        wanted -= unclear.has(file) ? await searchLines(file, wanted, options) : file.sampledLineCount;
      }
      return mixed.size > 0;
    },
  };
}

/** A query may take the rows before the damage of a file. One that reads further meets the error again. */
function ignoreDamage(thrown: unknown): void {
  if (!(thrown instanceof DatasetError) || thrown.code !== "unreadable" || badRowOf(thrown) !== undefined) throw thrown;
}

export class LineEndSearch {
  #first: string | undefined;
  /** True if the last chunk has ended in CR, so that its LF may follow. */
  #isAfterCr = false;

  /** True if the next chunk has a line end that the engine misreads. */
  findsOther(chunk: Buffer): boolean {
    if (chunk.length === 0) return false;
    const isAfterCr = this.#isAfterCr;
    this.#isAfterCr = chunk.at(-1) === cr;
    this.#first ??= /\r\n|\r(?!$)|\n/.exec((isAfterCr ? "\r" : "") + chunk.toString("latin1"))?.[0];
    if (this.#first === undefined) return false;
    if (this.#first !== "\r\n") return chunk.includes(this.#first === "\n" ? cr : lf);
    if (isAfterCr && chunk[0] !== lf) return true;
    for (let at = chunk.indexOf(cr); at >= 0; at = chunk.indexOf(cr, at + 1))
      if ((chunk[at + 1] ?? lf) !== lf) return true;
    return false;
  }
}
