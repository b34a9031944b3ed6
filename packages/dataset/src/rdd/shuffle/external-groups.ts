// Groups the values of a task by key, in files if they do not fit into its memory.
//
// Two tasks may group the same rows, as in `sums.keys().zip(sums.values())`, and only one of them may spill. So spilled
// groups return in the order of a table that has held them all: each has its position in that order.
import type { TaskContext } from "@tutti/runtime";
import { markPlainTuples } from "@tutti/runtime/internal";
import { assert } from "@tutti/stdx";
import { hashKey } from "../hash-key.ts";
import { isComposite } from "../key.ts";
import { createKeyedTable, type Combine, type KeyedTable } from "./keyed-table.ts";
import { rowBytes } from "../tasks/row-bytes.ts";
import { mergeRuns, spillRun, type PlacedGroup } from "./group-runs.ts";
import { keyBytesMin } from "./table-meter.ts";

/** Spilled rows are grouped in this number of parts, one after the other. */
const partCount = 16;
/** A part that does not fit is split again, up to this number of times. */
const levelMax = 3;
/** A smaller part is not split, however small the budget is. */
const splitBytesMin = 1024 * 1024;

/** Values by key. Spills to files if the table takes more memory than the task may use. */
export interface Groups {
  readonly table: KeyedTable;
  /** Call after adding the rows of a block. Counts their size and spills if necessary. */
  readonly afterBlock: (block: readonly unknown[]) => void;
  /** Returns `[key, combined]` for each key, in blocks. The order does not depend on spills. */
  readonly pairs: () => Generator<readonly unknown[]>;
}

/**
 * `mergeCombiners` merges two combined values of a key; the first one is older. The memory is estimated from the input.
 * So a table with few keys may spill too early, but each time it is small, and it happens at most once per budget of
 * input.
 */
export function createGroups(context: TaskContext, mergeCombiners: Combine["merge"]): Groups {
  let spilledCount = 0;
  const place = ([key, value]: Pair): PlacedGroup => [key, value, rankOf(key) * keysMax + (spilledCount += 1)];
  const { table, afterBlock, hasSpilled, readSpilled } = createLevel({ context, mergeCombiners }, { level: 0, place });
  return {
    table,
    afterBlock,
    *pairs() {
      if (!hasSpilled()) yield table.drain();
      else for (const groups of readSpilled()) yield groups.map(([key, value]) => [key, value]);
    },
  };
}

type Pair = readonly [key: unknown, value: unknown];

/** More keys than a task can spill. Three times this number is still an exact integer. */
const keysMax = 2 ** 48;

/** The order of the kinds of keys in {@link KeyedTable.drain}. */
export function rankOf(key: unknown): number {
  if (typeof key === "string") return 0;
  return isComposite(key) ? 2 : 1;
}

interface Grouping {
  readonly context: TaskContext;
  readonly mergeCombiners: Combine["merge"];
}

interface LevelOptions {
  /** The number of splits that have led to the keys of this table. */
  readonly level: number;
  /** Converts a pair of the table when it is spilled. */
  readonly place: (pair: Pair) => PlacedGroup;
}

interface Level extends Pick<Groups, "table" | "afterBlock"> {
  readonly hasSpilled: () => boolean;
  /** Spills the rest of the table, and returns all groups by position. */
  readonly readSpilled: () => Iterable<readonly PlacedGroup[]>;
}

function createLevel(grouping: Grouping, { level, place }: LevelOptions): Level {
  const { memory } = grouping.context;
  const table = createKeyedTable();
  /** For each part, functions that read its spilled groups, oldest first. */
  const spilled: (() => unknown[])[][] = Array.from({ length: partCount }, () => []);
  let bytes = 0;
  const spillTable = (): void => {
    const parts = Array.from({ length: partCount }, () => markPlainTuples([]));
    for (const pair of table.drain() as Pair[]) parts[partOf(pair[0], level)]?.push(place(pair));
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
      const heldBytes = Math.max(bytes, table.size() * keyBytesMin);
      const maySplit = level === 0 || (level <= levelMax && heldBytes > splitBytesMin && table.size() > 1);
      if (heldBytes > memory.bytesMax && maySplit) spillTable();
    },
    hasSpilled: () => spilled.some((reads) => reads.length > 0),
    readSpilled() {
      assert(memory !== undefined, "only a task with a budget spills");
      spillTable();
      return mergeRuns(spilled.map((reads) => spillRun(groupPart(grouping, reads, level + 1), memory)));
    },
  };
}

/** Merges the spilled groups of one part. Returns them by position; a key keeps that of its first spill. */
function groupPart(
  grouping: Grouping,
  reads: readonly (() => unknown[])[],
  level: number,
): Iterable<readonly PlacedGroup[]> {
  const place = ([, group]: Pair): PlacedGroup => group as PlacedGroup;
  const part = createLevel(grouping, { level, place });
  const merge = (older: unknown, newer: unknown): PlacedGroup => {
    const [key, value, position] = older as PlacedGroup;
    return [key, grouping.mergeCombiners(value, (newer as PlacedGroup)[1]), position];
  };
  const combine: Combine = { create: undefined, merge };
  for (const read of reads) {
    // On a thread, this throws at once if the job has ended.
    void grouping.context.checkpoint();
    const groups = read() as PlacedGroup[];
    for (const group of groups) part.table.add(group[0], group, combine);
    part.afterBlock(groups);
  }
  // Within each kind of key, the groups have arrived by position.
  return part.hasSpilled() ? part.readSpilled() : [(part.table.drain() as Pair[]).map(place)];
}

/**
 * All keys in this table have the same bits in the part of the hash that chose the shuffle slice, so this uses other
 * bits.
 */
function partOf(key: unknown, level: number): number {
  return Math.floor((hashKey(key) / 2 ** 32) * partCount ** (level + 1)) % partCount;
}
