import { DatasetError } from "../../base/dataset-error.ts";
import type { Column } from "../../frame/column.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { sessionOf } from "../../frame/data-frame-handle.ts";
import type { FrameActions } from "../../frame/frame-actions.ts";
import { planOf } from "../../frame/frame-plan.ts";
import { size } from "../../frame/functions/collection-functions.ts";
import { col } from "../../frame/functions/core-functions.ts";
import { isNumeric, typeText, type DataType, type Field, type Schema } from "../../plan/data-type.ts";
import { indexOfName } from "../../plan/analyze/scope.ts";
import type { Rdd } from "../../rdd/rdd.ts";
import type { TransformationsHandle } from "../../rdd/transformations-handle.ts";
import type { FeatureBlock } from "../kernels/feature-block.ts";
import { featureColumns, featureNames, numberColumn, type FeatureList, type VectorSizes } from "./feature-columns.ts";
import type { KernelArgs, KernelName, KernelResult } from "../kernels/kernels.ts";
import { emptyFrame } from "./read-moments.ts";
import type { FitOptions } from "../stage.ts";
import { mlTools } from "./task-tools.ts";

/** Blocks of numbers in the partitions of an RDD. */
export interface Blocks {
  /** Runs a kernel on each partition, and returns its results. */
  run<K extends KernelName>(kernel: K, args: KernelArgs<K>): Promise<KernelResult<K>[]>;
}

/** Blocks that the executor keeps until `release`. */
export interface KeptBlocks extends Blocks {
  release(): void;
}

/** Columns of a frame as blocks. */
export interface FeatureBlocks extends Blocks {
  /** A name for each number of a row. */
  readonly names: readonly string[];
  /** The features, with the lengths of their vectors. */
  readonly list: FeatureList;
  /** Number of tasks that run at once. */
  readonly partCount: number;
  /** Returns the blocks that a kernel makes of these. */
  derive<K extends KernelName>(kernel: K, args: KernelArgs<K>): KeptBlocks;
  /** Sends blocks to other partitions. `cut` returns pairs of a partition and a block, and `merge` gets the blocks of a partition. */
  regroup<K extends KernelName>(
    cut: K,
    merge: KernelName,
    args: KernelArgs<K> & { readonly partCount: number },
  ): KeptBlocks;
}

/** The columns to read. */
export interface BlockColumns {
  readonly frame: unknown;
  /** Columns of numbers or vectors. */
  readonly features?: readonly string[];
  /** Columns of numbers. They follow the features. */
  readonly numbers?: readonly string[];
  /** True if `use` reads the blocks several times, so that the executor keeps them. */
  readonly isKept?: boolean;
}

/** Reads columns of a frame as numbers, for the time of `use`. */
export async function withBlocks<R>(
  { frame, features = [], numbers = [], isKept = false }: BlockColumns,
  { signal }: FitOptions,
  use: (blocks: FeatureBlocks) => Promise<R>,
): Promise<R> {
  planOf("fit", frame);
  const list = await sizeFeatures(frame as DataFrame, { features, numbers }, signal);
  const names = [...featureNames(list), ...numbers];
  const read = await readBlocks(
    frame,
    { names, columns: [...featureColumns(list), ...numbers.map(numberColumn)] },
    signal,
  );
  const blocks = isKept ? read.persist() : read;
  const keep = (made: Rdd<unknown>): KeptBlocks => {
    const kept = made.persist();
    return { run: runnerOf(kept, signal), release: () => kept.unpersist() };
  };
  try {
    return await use({
      ...{ names, list, partCount: sessionOf(frame).host.slotCount() },
      run: runnerOf(blocks, signal),
      derive: (name, args) => keep(blocks.mapPartitionsWithIndex(kernelStep(name, args))),
      regroup(cut, merge, args) {
        const pairs = blocks.mapPartitionsWithIndex(kernelStep(cut, args)) as Rdd<readonly [number, unknown]>;
        const moved = pairs.partitionBy(args.partCount, { partitioner: (part: number) => part }).values();
        return keep(moved.mapPartitionsWithIndex(kernelStep(merge, undefined)));
      },
    });
  } finally {
    if (isKept) blocks.unpersist();
  }
}

/** Returns a step that replaces the blocks of a partition by those that a kernel makes of them. */
function kernelStep(
  name: KernelName,
  args: unknown,
): (blocks: Iterable<unknown>, partition: number) => Iterable<unknown> {
  const tools = mlTools.find;
  return (own, partition) => tools().runKernel(name, own as readonly unknown[], args, partition) as Iterable<unknown>;
}

function runnerOf(blocks: Rdd<unknown>, signal: FitOptions["signal"]): Blocks["run"] {
  return async <K extends KernelName>(kernel: K, args: KernelArgs<K>) => {
    const tools = mlTools.find;
    const results = blocks.mapPartitionsWithIndex((own, index) => [tools().runKernel(kernel, own, args, index)]);
    return (await results.collect({ signal })) as KernelResult<K>[];
  };
}

/** Checks the types of the columns, and finds the lengths of the vectors in the first row that has them. */
async function sizeFeatures(
  frame: DataFrame,
  { features, numbers }: Required<Pick<BlockColumns, "features" | "numbers">>,
  signal: FitOptions["signal"],
): Promise<FeatureList> {
  const schema = await frame.schema();
  for (const name of numbers) checkType(schema, name, isNumber);
  const vectors = features.filter((name) => {
    const type = checkType(schema, name, (one) => isNumber(one) || isVector(one));
    return isVector(type);
  });
  const sizes: [string, number][] = [];
  for (const name of vectors) {
    const length = size(col<readonly number[]>(name)).as("length");
    const found = await frame
      .filter(col(name).isNotNull())
      .select(length)
      .first(signal && { signal });
    if (found === undefined) throw emptyFrame([name]);
    sizes.push([name, found.length]);
  }
  return vectors.length === 0
    ? { features }
    : { features, vectorSizes: Object.fromEntries(sizes) satisfies VectorSizes };
}

function checkType(schema: Schema, name: string, fits: (type: DataType) => boolean): DataType {
  const { type } = schema[indexOfName(schema, name)] as Field;
  if (fits(type)) return type;
  throw new DatasetError(
    "type-mismatch",
    `column ${JSON.stringify(name)} must be numeric, got ${typeText(type)}; cast it, index it with stringIndexer, or omit it`,
  );
}

function isNumber(type: DataType): boolean {
  return isNumeric(type) || type.kind === "boolean";
}

function isVector(type: DataType): boolean {
  return type.kind === "array" && isNumeric(type.element);
}

async function readBlocks(
  frame: unknown,
  { names, columns }: { readonly names: readonly string[]; readonly columns: readonly Column<number>[] },
  signal: FitOptions["signal"],
): Promise<Rdd<FeatureBlock>> {
  const selected = (frame as DataFrame).select(...columns.map((column, index) => column.as(`c${index}`)));
  const splits = await (selected as unknown as FrameActions).split(signal);
  const { host } = sessionOf(frame);
  const batches = host.createRdd({ kind: "frame", as: "columns", open: () => Promise.resolve(splits) });
  const tools = mlTools.find;
  const open = () => tools().blockOperator(names);
  const blocks = (batches as unknown as TransformationsHandle).operate(open) as unknown as Rdd<FeatureBlock>;
  return splits.length < host.slotCount() ? blocks.repartition(host.slotCount()) : blocks;
}
