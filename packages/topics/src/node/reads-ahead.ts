import type { Clock } from "@tutti/consensus";
import { buffers } from "./buffer-pool.ts";

/** Memory of all reads that wait for their readers. */
const bytesMax = 2_097_152;
/** Smaller reads gain little. */
const lengthMin = 65_536;
/** A reader that has not come after this time has left, or is too slow to notice a gain. */
const keptMs = 100;

interface FileRange {
  readonly file: object;
  readonly position: number;
  readonly length: number;
}

interface ReadAhead extends FileRange {
  readonly bytes: Promise<Uint8Array>;
  /** Infinity: the read is in progress. */
  endedAtMs: number;
}

/** Reads that begin before their readers ask, so that the disk works while a consumer handles its last records. */
export class ReadsAhead {
  readonly #clock: Pick<Required<Clock>, "monotonicMs">;
  /** Not a set, whose old tables would keep all later reads alive until a full garbage collection. */
  #reads: readonly ReadAhead[] = [];

  constructor(clock: Pick<Required<Clock>, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Begins a read if there is memory for it. Recent reads stay, because many readers would displace each other's. */
  begin(range: FileRange, read: () => Promise<Uint8Array>): void {
    if (range.length < lengthMin) return;
    let byteCount = range.length;
    for (const other of this.#reads) {
      if (this.#clock.monotonicMs() - other.endedAtMs > keptMs) void this.#discard(other);
      else byteCount += other.length;
    }
    if (byteCount > bytesMax) return;
    const begun: ReadAhead = { ...range, bytes: read(), endedAtMs: Number.POSITIVE_INFINITY };
    const end = (): void => void (begun.endedAtMs = this.#clock.monotonicMs());
    begun.bytes.then(end, end);
    this.#reads = [...this.#reads, begun];
  }

  /** Hands a read to its reader; undefined: none has begun for this range. */
  take({ file, position, length }: FileRange): Promise<Uint8Array> | undefined {
    for (const read of this.#reads) {
      if (read.file !== file || read.position !== position || read.length !== length) continue;
      this.#remove(read);
      return read.bytes;
    }
    return undefined;
  }

  /** Discards the reads of a file. Resolves when none of them is in progress. */
  async drop(file: object): Promise<void> {
    await Promise.all(this.#reads.filter((read) => read.file === file).map((read) => this.#discard(read)));
  }

  #remove(read: ReadAhead): void {
    this.#reads = this.#reads.filter((other) => other !== read);
  }

  #discard(read: ReadAhead): Promise<void> {
    this.#remove(read);
    return read.bytes.then(
      (bytes) => buffers.giveBack(bytes),
      () => undefined,
    );
  }
}
