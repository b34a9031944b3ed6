import type { TaskContext } from "@tutti/runtime";

type Rows = readonly unknown[];

/** Returns the context of a task with a memory budget, and the rows that the task has spilled and emitted. */
export function taskWithBudget(bytesMax: number) {
  const spilled: Rows[] = [];
  const emitted: (readonly Rows[])[] = [];
  const context: TaskContext = {
    stageName: "test",
    partition: 0,
    attempt: 0,
    args: undefined,
    partitionArgs: undefined,
    closures: [],
    inputs: [],
    checkpoint: () => {},
    memory: {
      bytesMax,
      emit: (slices) => void emitted.push(slices),
      spill(rows) {
        const stored = [...rows];
        spilled.push(stored);
        return () => [...stored];
      },
    },
  };
  return { context, spilled, emitted };
}

/** Returns blocks of rows, each made from its position in all blocks. */
export function blocksOf<T>(blockCount: number, length: number, make: (position: number) => T): T[][] {
  return Array.from({ length: blockCount }, (_, block) =>
    Array.from({ length }, (__, index) => make(block * length + index)),
  );
}
