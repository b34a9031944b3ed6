import { DatasetError } from "../../base/dataset-error.ts";
import type { Column } from "../../frame/columns/column.ts";
import { sessionOf } from "../../frame/data-frame-handle.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { planOf } from "../../frame/frame-plan.ts";
import { size } from "../../frame/functions/collection-functions.ts";
import { col } from "../../frame/functions/core-functions.ts";
import { indexOfName } from "../../plan/analyze/scope.ts";
import { isNumeric, typeText, type DataType, type Field, type Schema } from "../../plan/data-type.ts";
import type { FitOptions } from "../stage.ts";
import { chainOf } from "../steps/step-chain.ts";
import { planSteps, writerOf } from "../steps/step-program.ts";
import type { SparseVector } from "../steps/vector.ts";
import { blocksOf, type Blocks } from "./blocks.ts";
import { featureInputs, featureNames, shapesOf, widthOf, type FeatureList } from "./feature-columns.ts";
import { readNumbers, readThroughSteps } from "./read-batches.ts";
import { emptyFrame } from "./read-moments.ts";

/** Columns of a frame as blocks. */
export interface FeatureBlocks extends Blocks {
  /** A name for each number of a row: the features, and then the label. */
  readonly names: readonly string[];
  /** The features, with the lengths of their vectors. */
  readonly list: FeatureList;
  /** True for CSR blocks, false for dense ones. */
  readonly isSparse: boolean;
  readonly isWeighted: boolean;
  /** Number of tasks that run at once. */
  readonly partCount: number;
  /** True if tasks run in other processes. */
  readonly isRemote: boolean;
}

/** The columns to read. */
export interface BlockColumns {
  readonly frame: unknown;
  /** Columns of numbers or vectors. */
  readonly features?: readonly string[];
  /** Columns of numbers. They follow the features, and the last one is the label. */
  readonly numbers?: readonly string[];
  /** Column with the weight of each row. */
  readonly weight?: string | undefined;
  /** True for CSR blocks in any case. Default: only for long vectors. */
  readonly isSparse?: boolean;
  /** True if NULL and NaN in features become NaN. Default: they are errors. */
  readonly allowsMissing?: boolean;
  /** True if `use` reads the blocks several times, so that the executor keeps them. A function decides by the number of features. */
  readonly isKept?: boolean | ((featureCount: number) => boolean);
}

/** Rows with more entries are CSR blocks if they have vectors. */
const denseWidthMax = 64;

/** Reads columns of a frame as numbers, for the time of `use`. */
export async function withBlocks<R>(
  columns: BlockColumns,
  { signal }: FitOptions,
  use: (blocks: FeatureBlocks) => Promise<R>,
): Promise<R> {
  const { features = [], numbers = [], weight, allowsMissing = false, isKept = false } = columns;
  planOf("fit", columns.frame);
  const frame = columns.frame as DataFrame;
  const others = weight === undefined ? numbers : [...numbers, weight];
  const list = await sizeFeatures(frame, { features, numbers: others }, signal);
  const names = [...featureNames(list), ...numbers];
  const hasVectors = list.vectorSizes !== undefined;
  const isSparse = columns.isSparse ?? (hasVectors && widthOf(list) > denseWidthMax);
  const wanted = [...featureInputs(list), ...featureInputs({ features: others })];
  const hasKernels = planSteps(chainOf(frame).steps, wanted).used.some(({ isSmall }) => !isSmall);
  const shapes = [...shapesOf(list), ...shapesOf({ features: numbers.slice(0, -1) })];
  const layout = { shapes, label: numbers.at(-1), weight, isSparse, allowsMissing };
  const rdd =
    isSparse || hasVectors || hasKernels || weight !== undefined
      ? await readThroughSteps(frame, wanted, { layout, signal })
      : await readNumbers(frame, names, signal);
  const read = blocksOf(rdd, signal);
  const kept = (typeof isKept === "boolean" ? isKept : isKept(widthOf(list))) ? read.keep() : undefined;
  const { host } = sessionOf(frame);
  const tasks = { partCount: host.slotCount(), isRemote: host.isRemote() };
  try {
    return await use({ ...(kept ?? read), names, list, isSparse, isWeighted: weight !== undefined, ...tasks });
  } finally {
    kept?.release();
  }
}

/** Checks the types of the columns, and finds the lengths of the vectors: from their steps, or in the first row that has them. */
async function sizeFeatures(
  frame: DataFrame,
  { features, numbers }: Required<Pick<BlockColumns, "features" | "numbers">>,
  signal: FitOptions["signal"],
): Promise<FeatureList> {
  const schema = await frame.schema();
  const { steps } = chainOf(frame);
  for (const name of numbers) checkType(schema, name, isNumber);
  const sizes: [string, number][] = [];
  const sparseFeatures: string[] = [];
  for (const name of features) {
    const type = checkType(schema, name, (one) => isNumber(one) || isVector(one));
    if (isNumber(type)) continue;
    if (type.kind === "struct") sparseFeatures.push(name);
    const length = type.kind === "struct" ? col<SparseVector>(name).field("size") : size(col<readonly number[]>(name));
    sizes.push([name, steps[writerOf(steps, name)]?.size ?? (await firstOf(frame, { name, length }, signal))]);
  }
  if (sizes.length === 0) return { features };
  return { features, vectorSizes: Object.fromEntries(sizes), ...(sparseFeatures.length > 0 && { sparseFeatures }) };
}

async function firstOf(
  frame: DataFrame,
  { name, length }: { readonly name: string; readonly length: Column<number> },
  signal: FitOptions["signal"],
): Promise<number> {
  const found = await frame
    .filter(col(name).isNotNull())
    .select(length.as("length"))
    .first(signal && { signal });
  if (found === undefined) throw emptyFrame([name]);
  return Number(found.length);
}

export function checkType(schema: Schema, name: string, fits: (type: DataType) => boolean): DataType {
  const { type } = schema[indexOfName(schema, name)] as Field;
  if (fits(type)) return type;
  throw new DatasetError(
    "type-mismatch",
    `column ${JSON.stringify(name)} must be numeric, got ${typeText(type)}; cast it, index it with stringIndexer, or omit it`,
  );
}

export function isNumber(type: DataType): boolean {
  return isNumeric(type) || type.kind === "boolean";
}

function isVector(type: DataType): boolean {
  if (type.kind === "struct") return type.fields.map(({ name }) => name).join() === "size,indices,values";
  return type.kind === "array" && isNumeric(type.element);
}
