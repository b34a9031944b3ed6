import type { TaskContext, TaskOutput } from "@tutti/runtime";
import { readPieces, type Piece } from "./parquet-pieces.ts";

/** Size of the pieces that a task holds before it writes them into its blocks. */
const heldBytesMax = 8 * 1024 * 1024;

/** The output of a task that consists of Parquet files. */
export interface PieceOutput {
  /** Adds a file to a slice. */
  add(slice: number, file: string, rowCount: number): Promise<void>;
  finish(): TaskOutput;
}

/** Moves files into the blocks of a task piece by piece, so that the task does not hold them all. */
export function createPieceOutput(sliceCount: number, { memory, checkpoint }: TaskContext): PieceOutput {
  const sliceRows = Array.from({ length: sliceCount }, () => 0);
  let slices: Piece[][] = sliceRows.map(() => []);
  let heldBytes = 0;
  return {
    async add(slice, file, rowCount) {
      sliceRows[slice] = (sliceRows[slice] ?? 0) + rowCount;
      for await (const piece of readPieces(file)) {
        slices[slice]?.push(piece);
        heldBytes += piece[1].length;
        if (memory === undefined || heldBytes <= heldBytesMax) continue;
        memory.emit(slices);
        slices = sliceRows.map(() => []);
        heldBytes = 0;
      }
      await checkpoint();
    },
    finish: () => ({ slices, rowCount: sliceRows.reduce((sum, rows) => sum + rows, 0), sliceRows }),
  };
}
