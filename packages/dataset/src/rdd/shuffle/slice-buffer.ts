import type { TaskContext } from "@tutti/runtime";
import type { Slicing } from "../program.ts";
import { rowBytes } from "../row-bytes.ts";
import { Slices } from "./slices.ts";

/** Buffers the output rows of a task by slice. If they exceed the memory of the task, it emits them early. */
export interface SliceBuffer {
  /** The slices to add rows to. Valid until the next `afterBatch`. */
  readonly slices: () => Slices;
  /** Call after adding the rows of a batch. Counts their size, and emits rows if the buffer is too large. */
  readonly afterBatch: (batch: readonly unknown[]) => void;
  /** Returns the rows that were not emitted. */
  readonly rest: () => { readonly slices: readonly (readonly unknown[])[]; readonly rowCount: number };
}

/** Rows of a shuffle are emitted while they are young, so that the garbage collector need not promote them, but not in tiny blocks. */
const shuffledBytes = { min: 1024 * 1024, perSlice: 128 * 1024 } as const;

export function createShuffleBuffer(context: TaskContext, slicing: Slicing): SliceBuffer {
  return createSliceBuffer(context, slicing, Math.max(shuffledBytes.min, slicing.sliceCount * shuffledBytes.perSlice));
}

export function createSliceBuffer({ memory }: TaskContext, slicing: Slicing, bytesMax: number = Infinity): SliceBuffer {
  let slices = new Slices(slicing);
  let bytes = 0;
  let rowCount = 0;
  return {
    slices: () => slices,
    afterBatch(batch) {
      rowCount += batch.length;
      if (memory === undefined || batch.length === 0) return;
      bytes += rowBytes(batch);
      if (bytes <= Math.min(bytesMax, memory.bytesMax)) return;
      memory.emit(slices.lists);
      slices = new Slices(slicing);
      bytes = 0;
    },
    rest: () => ({ slices: slices.lists, rowCount }),
  };
}
