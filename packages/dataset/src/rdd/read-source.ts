import type { TaskContext } from "@tutti/runtime";
import { objectBuilder } from "../base/object-builder.ts";
import { readParquetRows, readSplitWork, type ParquetRange, type SplitTask } from "../embedded-engine.ts";
import { locate } from "../files/location.ts";
import { readObjectFile } from "../formats/object/object-file.ts";
import { readTextLines, type TextSplit } from "../formats/text/text.ts";
import { readWholeFile } from "../formats/text/whole-file.ts";
import type { ColumnBatch } from "../plan/column-batch.ts";
import { createGroups } from "./shuffle/external-groups.ts";
import { sortBlocks } from "./shuffle/external-sort.ts";
import type { FrameForm, FrameSplit } from "./frame-split.ts";
import { createLoop } from "./fuse.ts";
import type { Combine } from "./shuffle/keyed-table.ts";
import { numbersOf, type NumberRange } from "./number-range.ts";
import { combineOf } from "./open-output.ts";
import { pairError } from "./pair.ts";
import type { Source } from "./program.ts";
import type { SortOrder } from "./shuffle/sort-rows.ts";
import { blocksAt, closureAt, elementsOf } from "./stage-access.ts";

type CombinedSource = Extract<Source, { kind: "combined" }>;

/** Rows go through a stage this many at a time; from 256 to 4096 measure the same. */
const batchRows = 2048;

/** The rows of a source, for the partition of this task. */
export async function* batchesOf(
  source: Source,
  context: TaskContext,
  signal: AbortSignal,
): AsyncGenerator<readonly unknown[]> {
  const { meter } = context;
  if (meter !== undefined) meter.addInput(await fileBytesOf(source, context.partitionArgs, signal));
  switch (source.kind) {
    case "rows":
      for (const block of blocksAt(context, source.input)) yield* cut(block);
      break;
    case "range":
      yield* numbersOf(context.partitionArgs as NumberRange, batchRows);
      break;
    case "text":
      yield* readTextLines(context.partitionArgs as TextSplit, signal);
      break;
    case "objects":
      yield* readObjectFile(context.partitionArgs as string, signal);
      break;
    case "files":
      yield [await readWholeFile(context.partitionArgs as string, source, signal)];
      break;
    case "parquet":
      yield* readParquetRows(context.partitionArgs as ParquetRange, { meter, signal });
      break;
    case "frame":
      yield* readSplit(context.partitionArgs as FrameSplit, source.as, {
        meter,
        signal,
        blocks: source.input === undefined ? [] : blocksAt(context, source.input),
      });
      break;
    case "combined":
      yield* combinePairs(source, context);
      break;
    case "cogrouped":
      yield* cogroupPairs(source.inputs, context);
      break;
    case "sorted":
      yield* sortBlocks(blocksAt(context, source.input), orderOf(source, context), context);
      break;
    default:
      source satisfies never;
  }
}

/** Returns the size of the file or split that a task reads without the engine. 0: it reads none. */
async function fileBytesOf({ kind }: Source, partitionArgs: unknown, signal: AbortSignal): Promise<number> {
  if (kind !== "text" && kind !== "objects" && kind !== "files") return 0;
  const split = kind === "text" ? (partitionArgs as TextSplit) : undefined;
  if (split?.end !== undefined) return split.end - split.start;
  const { files, path } = locate(split?.path ?? (partitionArgs as string), signal);
  // The reader reports what is wrong with a file.
  return (await files.look(path).catch(() => undefined))?.bytes ?? 0;
}

async function* readSplit(split: FrameSplit, as: FrameForm, task: SplitTask): AsyncGenerator<readonly unknown[]> {
  const build = objectBuilder(split.schema.map(({ name }) => name));
  const batches =
    split.kind === "work"
      ? readSplitWork(split.work, split.schema, task)
      : split.kind === "rows"
        ? split.batches
        : elementsOf<ColumnBatch>(task.blocks);
  for await (const batch of batches) {
    if (as === "columns") yield [batch];
    else {
      const rows = build(batch.columns, batch.rowCount);
      yield as === "rows" ? rows : [rows];
    }
  }
}

async function* combinePairs(source: CombinedSource, context: TaskContext): AsyncGenerator<readonly unknown[]> {
  const groups = createGroups(context, closureAt(context, source.mergeCombiners) as Combine["merge"]);
  const loop = createLoop({
    steps: [],
    closures: context.closures,
    sink: { kind: "combine", combine: combineOf(source, context), table: groups.table },
  });
  for (const block of blocksAt(context, source.input)) {
    await context.checkpoint();
    loop(block);
    groups.afterBlock(block);
  }
  for (const pairs of groups.pairs()) yield* cut(pairs);
}

type Lists = readonly unknown[][];

async function* cogroupPairs(inputs: readonly number[], context: TaskContext): AsyncGenerator<readonly unknown[]> {
  const groups = createGroups(context, (left, right) => {
    for (const [place, values] of (right as Lists).entries())
      for (const one of values) (left as Lists)[place]?.push(one);
    return left;
  });
  for (const [place, input] of inputs.entries()) {
    const merge: Combine["merge"] = (lists, value) => {
      (lists as Lists)[place]?.push(value);
      return lists;
    };
    const create = (value: unknown): unknown =>
      merge(
        inputs.map(() => []),
        value,
      );
    for (const block of blocksAt(context, input)) {
      await context.checkpoint();
      for (const pair of block) {
        if (!Array.isArray(pair)) throw pairError(pair);
        groups.table.add(pair[0], pair[1], { create, merge });
      }
      groups.afterBlock(block);
    }
  }
  for (const pairs of groups.pairs()) yield* cut(pairs);
}

function orderOf({ key, isAscending }: Extract<Source, { kind: "sorted" }>, context: TaskContext): SortOrder {
  return { keyOf: closureAt(context, key) as SortOrder["keyOf"], isAscending };
}

function* cut(rows: readonly unknown[]): Generator<readonly unknown[]> {
  if (rows.length <= batchRows) {
    yield rows;
    return;
  }
  for (let start = 0; start < rows.length; start += batchRows) yield rows.slice(start, start + batchRows);
}
