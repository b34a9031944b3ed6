import { deflateSync, inflateSync } from "node:zlib";

const chunkLength = 1000;

/** The last lines of a log. All but the newest are compressed, because a busy master would otherwise grow by 40 MB. */
export class RecentLines {
  readonly #chunksMax: number;
  /** Binary strings, because each buffer from zlib would hold on to a larger one. */
  readonly #chunks: string[] = [];
  #newest: string[] = [];

  /** It keeps fewer than `countMax` lines. */
  constructor(countMax: number) {
    this.#chunksMax = Math.floor(countMax / chunkLength) - 1;
  }

  /** The line must not contain a line feed. */
  add(line: string): void {
    if (this.#newest.push(line) < chunkLength) return;
    this.#chunks.push(deflateSync(this.#newest.join("\n"), { level: 1 }).toString("latin1"));
    this.#newest = [];
    if (this.#chunks.length > this.#chunksMax) this.#chunks.shift();
  }

  /** Oldest first. */
  all(): readonly string[] {
    const older = this.#chunks.flatMap((chunk) => inflateSync(Buffer.from(chunk, "latin1")).toString().split("\n"));
    return [...older, ...this.#newest];
  }
}
