import { DatasetError } from "../../base/dataset-error.ts";
import { findRowsAt, keyOf, parseRowsPath, rowsAtAdvice } from "./rows-path.ts";

const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const colon = 0x3a;
const lineFeed = 0x0a;
const space = 0x20;
const openBracket = 0x5b;
const closeBracket = 0x5d;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const letterN = 0x6e;
const byteOrderMark: readonly number[] = [0xef, 0xbb, 0xbf];

/** The start of a file in which an error looks for other arrays. */
const headBytesMax = 1024 * 1024;

/**
 * Converts JSON in UTF-8 to JSON lines with the elements of the array at a path. A file may have several values, such
 * as one page on each line. Each must have the array, or null in its place. Only quotes and brackets are checked; the
 * reader of the lines checks the rest.
 */
export async function* extractRows(
  chunks: AsyncIterable<Buffer>,
  { file, rowsAt }: { readonly file: string; readonly rowsAt: string },
): AsyncGenerator<Buffer> {
  const extractor = new RowExtractor(file, rowsAt);
  for await (const chunk of chunks) yield extractor.take(chunk);
  extractor.end();
}

class RowExtractor {
  readonly #file: string;
  readonly #rowsAt: string;
  readonly #path: readonly string[];
  /** The closing bracket of each open container. */
  readonly #closers: number[] = [];
  /** Number of open containers that lie on the path. The array of rows is the last of them. */
  #matched: number = 0;
  /** True if the next value lies on the path. */
  #isWanted: boolean = true;
  /** The index of the current element, in an array that leads to the rows. NaN: the wanted element has passed. */
  #index: number = 0;
  /** The bytes of the last string, in an object that leads to the rows. */
  #key: number[] = [];
  /** An escape has six bytes for one character. */
  readonly #keyBytesMax: number;
  #isFound: boolean = false;
  #state: "value" | "string" | "escape" | "afterString" = "value";
  #line: number = 1;
  #position: number = 0;
  readonly #head: Buffer[] = [];

  constructor(file: string, rowsAt: string) {
    this.#file = file;
    this.#rowsAt = rowsAt;
    this.#path = parseRowsPath(rowsAt) ?? [];
    this.#keyBytesMax = 6 * rowsAt.length + 2;
  }

  /** Returns the bytes of the rows in the next chunk. The last row may be incomplete. */
  take(chunk: Buffer): Buffer {
    if (this.#position < headBytesMax) this.#head.push(chunk);
    const output = Buffer.allocUnsafe(chunk.length);
    const rowDepth = this.#path.length + 1;
    let length = 0;
    for (let at = 0; at < chunk.length; at += 1) {
      const byte = chunk[at] as number;
      const isInRows = this.#matched === rowDepth;
      const end =
        isInRows && byte > space && this.#closers.length > rowDepth ? this.#copyMembers(chunk, at, output, length) : at;
      if (end > at) {
        length += end - at;
        at = end - 1;
      } else if (this.#state === "string" || this.#state === "escape") {
        this.#takeQuoted(byte, at);
        if (isInRows) output[length++] = byte;
        else if (this.#closers.length === this.#matched && this.#key.length <= this.#keyBytesMax) this.#key.push(byte);
      } else if (byte <= space && (byte === space || byte === lineFeed || byte === 0x0d || byte === 0x09)) {
        if (byte === lineFeed) this.#line += 1;
        // One space keeps two tokens apart.
        if (isInRows && (length === 0 || output[length - 1] !== space)) output[length++] = space;
      } else {
        const endsRow = isInRows && this.#closers.length === rowDepth && (byte === comma || byte === closeBracket);
        if (isInRows) output[length++] = endsRow ? lineFeed : byte;
        else if (this.#closers.length === this.#matched) this.#follow(byte, at);
        this.#takeUnquoted(byte, at);
      }
    }
    this.#position += chunk.length;
    return output.subarray(0, length);
  }

  end(): void {
    if (this.#closers.length > 0) throw this.#malformed("the file ends inside a value", 0);
  }

  /**
   * Copies the bytes within a row up to the next bracket, blank, escape or fault, and returns its position. Most bytes
   * pass here, because a loop with its state in a variable is three times as fast.
   */
  #copyMembers(chunk: Buffer, start: number, output: Buffer, offset: number): number {
    let state = this.#state;
    let at = start;
    for (; at < chunk.length && state !== "escape"; at += 1) {
      const byte = chunk[at] as number;
      if (state === "string") {
        if (byte === backslash || byte === lineFeed) break;
        if (byte === quote) state = "afterString";
      } else if (byte === comma || byte === colon) state = "value";
      else if (state === "afterString" || byte <= space || isBracket(byte)) break;
      else if (byte === quote) state = "string";
      output[offset + at - start] = byte;
    }
    this.#state = state;
    return at;
  }

  #takeQuoted(byte: number, at: number): void {
    if (byte === lineFeed) throw this.#malformed("a string has no closing quote", at);
    if (this.#state === "escape") this.#state = "string";
    else if (byte === quote) this.#state = "afterString";
    else if (byte === backslash) this.#state = "escape";
  }

  #takeUnquoted(byte: number, at: number): void {
    const isCloser = byte === closeBracket || byte === closeBrace;
    // After a misplaced quote, the rows cannot be told apart.
    if (this.#state === "afterString" && !isCloser && byte !== comma && byte !== colon)
      throw this.#malformed("characters follow a closing quote", at);
    this.#state = byte === quote ? "string" : "value";
    if (byte === openBracket) this.#closers.push(closeBracket);
    else if (byte === openBrace) this.#closers.push(closeBrace);
    if (!isCloser) return;
    if (this.#closers.pop() !== byte) throw this.#malformed(`unexpected ${String.fromCodePoint(byte)}`, at);
    if (this.#closers.length >= this.#matched) return;
    this.#matched -= 1;
    this.#index = Number.NaN;
    this.#isWanted = this.#matched === 0;
    if (this.#matched === 0 && !this.#isFound) throw this.#notFound();
  }

  /** Takes a byte that belongs directly to a container on the path, or to none. */
  #follow(byte: number, at: number): void {
    const depth = this.#matched;
    const opens = byte === openBracket || byte === openBrace;
    if (depth === 0) {
      if (byte === byteOrderMark[this.#position + at]) return;
      if (!opens) throw this.#malformed("expected an object or an array", at);
      this.#isFound = false;
    }
    const isWanted = this.#isWanted;
    const isLast = depth === this.#path.length;
    this.#isWanted = false;
    if (byte === quote) this.#key = [quote];
    else if (byte === colon) this.#isWanted = keyOf(Buffer.from(this.#key).toString()) === this.#path[depth - 1];
    else if (byte === comma && this.#closers.at(-1) === closeBracket) {
      this.#index += 1;
      this.#isWanted = this.#index > 0 && String(this.#index) === this.#path[depth - 1];
    } else if (isWanted && isLast) {
      this.#isFound ||= byte === openBracket || byte === letterN;
      if (byte === openBracket) this.#matched += 1;
    } else if (isWanted && opens) {
      this.#matched += 1;
      this.#index = 0;
      this.#isWanted = byte === openBracket && this.#path[depth] === "0";
    }
  }

  #malformed(what: string, at: number): DatasetError {
    const place = `${this.#file}, line ${this.#line}`;
    const advice = "fix the file, or copy it again; with rowsAt, no mode skips unbalanced quotes or brackets";
    return new DatasetError("unreadable", `${place}\ninvalid JSON at byte ${this.#position + at}: ${what}\n${advice}`);
  }

  #notFound(): DatasetError {
    const found = findRowsAt(Buffer.concat(this.#head).toString());
    const advice = found.includes(this.#rowsAt)
      ? "each value of the file must have that array, or null"
      : (rowsAtAdvice(found) ?? "correct rowsAt, or read the file without it");
    const what = `the JSON has no array at rowsAt: ${JSON.stringify(this.#rowsAt)}`;
    return new DatasetError("unreadable", `${this.#file}, line ${this.#line}\n${what}\n${advice}`);
  }
}

function isBracket(byte: number): boolean {
  return byte === openBracket || byte === closeBracket || byte === openBrace || byte === closeBrace;
}
