// Restores the order of spilled groups. Unlike the rows of a sort, single groups can be huge. So each group is
// measured, and a chunk is read only when its first group is due.
import type { TaskMemory } from "@tutti/runtime";
import { markPlainTuples } from "@tutti/runtime/internal";
import { rowBytes, type RowPart } from "../tasks/row-bytes.ts";

/** A group with its position in the order of all groups. */
export type PlacedGroup = readonly [key: unknown, value: unknown, position: number];

/** A merge holds one chunk of each run. A larger group has a chunk of its own. */
const chunkBytesMax = 64 * 1024;

interface Chunk {
  readonly firstPosition: number;
  readonly bytesPerGroup: number;
  readonly read: () => unknown[];
}

/** Spilled groups in the order of their positions. */
type Run = readonly Chunk[];

/** Writes groups that are in the order of their positions. */
export function spillRun(blocks: Iterable<readonly PlacedGroup[]>, memory: TaskMemory): Run {
  const chunks: Chunk[] = [];
  const counted = new WeakSet<RowPart>();
  let held: PlacedGroup[] = [];
  let heldBytes = 0;
  const flush = (): void => {
    const [first] = held;
    if (first === undefined) return;
    const read = memory.spill(markPlainTuples(held));
    chunks.push({ firstPosition: first[2], bytesPerGroup: heldBytes / held.length, read });
    held = [];
    heldBytes = 0;
  };
  for (const block of blocks) {
    for (const group of block) {
      const bytes = rowBytes([group], counted);
      if (heldBytes + bytes > chunkBytesMax) flush();
      held.push(group);
      heldBytes += bytes;
    }
  }
  flush();
  return chunks;
}

/** Returns the groups of a few runs by position, in blocks of about the size of a chunk. */
export function* mergeRuns(runs: readonly Run[]): Generator<readonly PlacedGroup[]> {
  const cursors = runs.map((run) => new Cursor(run));
  let block: PlacedGroup[] = [];
  let blockBytes = 0;
  for (;;) {
    const least = cursors.reduce((left, right) => (right.position < left.position ? right : left));
    if (least.position === Infinity) break;
    blockBytes += least.bytesPerGroup;
    block.push(least.take());
    if (blockBytes < chunkBytesMax) continue;
    yield block;
    block = [];
    blockBytes = 0;
  }
  if (block.length > 0) yield block;
}

class Cursor {
  /** The position of the next group. Infinity: the run has ended. */
  position: number;
  readonly #run: Run;
  #chunkIndex: number = 0;
  /** The rest of the current chunk, last group first. Empty: the chunk is not read yet. */
  #rest: PlacedGroup[] = [];

  constructor(run: Run) {
    this.#run = run;
    this.position = run[0]?.firstPosition ?? Infinity;
  }

  get bytesPerGroup(): number {
    return (this.#run[this.#chunkIndex] as Chunk).bytesPerGroup;
  }

  take(): PlacedGroup {
    if (this.#rest.length === 0) this.#rest = (this.#run[this.#chunkIndex] as Chunk).read().reverse() as PlacedGroup[];
    const group = this.#rest.pop() as PlacedGroup;
    if (this.#rest.length === 0) this.#chunkIndex += 1;
    this.position = this.#rest.at(-1)?.[2] ?? this.#run[this.#chunkIndex]?.firstPosition ?? Infinity;
    return group;
  }
}
