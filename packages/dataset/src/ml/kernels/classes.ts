import { DatasetError } from "../../base/dataset-error.ts";
import type { FeatureBlock } from "./feature-block.ts";
import { momentsKernel, type Moments } from "./moments.ts";

/** Returns the different values of the last column, but not many more than `valuesMax`. */
export function classesKernel(
  blocks: readonly FeatureBlock[],
  { valuesMax }: { readonly valuesMax: number },
): Float64Array {
  const found = new Set<number>();
  for (const { values, width } of blocks) {
    let last = Number.NaN;
    for (let at = width - 1; at < values.length; at += width) {
      const value = values[at] as number;
      if (value === last) continue;
      found.add(value);
      last = value;
      if (found.size > valuesMax) return Float64Array.from(found);
    }
  }
  return Float64Array.from(found);
}

export interface ClassMomentsArgs {
  /** Values of the last column. */
  readonly classes: readonly number[];
  /** Names of all columns. */
  readonly names: readonly string[];
  /** True if features below 0 are an error. */
  readonly areCounts: boolean;
}

/** Computes the means and the spreads of the columns for each class. */
export function classMomentsKernel(
  blocks: readonly FeatureBlock[],
  { classes, names, areCounts }: ClassMomentsArgs,
): readonly Moments[] {
  if (areCounts) for (const block of blocks) checkCounts(block, names);
  return classes.map((one) =>
    momentsKernel(
      blocks.map((block) => rowsOfClass(block, one)).filter(({ values }) => values.length > 0),
      { width: names.length, isDiagonal: true },
    ),
  );
}

function rowsOfClass({ values, width }: FeatureBlock, one: number): FeatureBlock {
  const own = new Float64Array(values.length);
  let end = 0;
  for (let start = 0; start < values.length; start += width) {
    if (values[start + width - 1] !== one) continue;
    for (let i = 0; i < width; i += 1) own[end + i] = values[start + i] as number;
    end += width;
  }
  return { width, values: own.subarray(0, end) };
}

function checkCounts({ values, width }: FeatureBlock, names: readonly string[]): void {
  const negative = values.findIndex((value, at) => value < 0 && at % width < width - 1);
  if (negative < 0) return;
  throw new DatasetError(
    "invalid-value",
    `column ${JSON.stringify(names[negative % width])} must be non-negative for the distribution "counts", got ${values[negative]}; use the distribution "normal"`,
  );
}
