import type { TaskContext } from "@tutti/runtime";
import { hashKey } from "../key.ts";
import { createKeyedTable, type Combine, type KeyedTable } from "./keyed-table.ts";
import { rowBytes } from "../row-bytes.ts";

/** Spilled rows are grouped in this number of parts, one after the other. */
const partCount = 16;

/** Values by key. Spills to files if the table takes more memory than the task may use. */
export interface Groups {
  readonly table: KeyedTable;
  /** Call after adding the rows of a block. Counts their size and spills if necessary. */
  readonly afterBlock: (block: readonly unknown[]) => void;
  /** Returns `[key, combined]` for each key, part by part. */
  readonly pairs: () => Generator<readonly unknown[]>;
}

/**
 * `mergeCombiners` merges two combined values of a key; the first one is older. The memory is estimated from the input.
 * So a table with few keys may spill too early, but each time it is small, and it happens at most once per budget of
 * input.
 */
export function createGroups({ memory }: TaskContext, mergeCombiners: Combine["merge"]): Groups {
  const table = createKeyedTable();
  /** For each part, functions that read its spilled pairs, oldest first. */
  const spilled: (() => unknown[])[][] = Array.from({ length: partCount }, () => []);
  let bytes = 0;
  const spillTable = (): void => {
    const parts = Array.from({ length: partCount }, (): unknown[] => []);
    for (const pair of table.drain()) parts[partOf((pair as readonly unknown[])[0])]?.push(pair);
    parts.forEach((rows, part) => {
      if (memory !== undefined && rows.length > 0) spilled[part]?.push(memory.spill(rows));
    });
    bytes = 0;
  };
  return {
    table,
    afterBlock(block) {
      if (memory === undefined || block.length === 0) return;
      bytes += rowBytes(block);
      if (bytes > memory.bytesMax) spillTable();
    },
    *pairs() {
      if (spilled.every((runs) => runs.length === 0)) {
        yield table.drain();
        return;
      }
      spillTable();
      for (const runs of spilled) {
        const part = createKeyedTable();
        const combine: Combine = { create: undefined, merge: mergeCombiners };
        for (const read of runs) {
          for (const pair of read() as (readonly [unknown, unknown])[]) part.add(pair[0], pair[1], combine);
        }
        yield part.drain();
      }
    },
  };
}

/**
 * All keys in this table have the same bits in the part of the hash that chose the shuffle slice, so this uses other
 * bits.
 */
function partOf(key: unknown): number {
  return Math.floor((hashKey(key) / 2 ** 32) * partCount);
}
