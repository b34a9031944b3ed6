import type { FeatureBlock } from "./feature-block.ts";

/** Rows whose features are numbers of bins. */
export interface BinnedBlock {
  /** Number of features. */
  readonly width: number;
  /** Row by row. */
  readonly bins: Uint16Array;
  /** Index of the class, or the distance of the label from its mean. */
  readonly labels: Float64Array;
}

export interface BinArgs {
  /** For each feature: the upper limits of its bins in ascending order, without that of the last bin. */
  readonly limits: readonly Float64Array[];
  /** Values of the label in ascending order, or its mean if it is a number to predict. */
  readonly label: { readonly classes: readonly number[] } | { readonly mean: number };
}

export function binKernel(blocks: readonly FeatureBlock[], { limits, label }: BinArgs): readonly BinnedBlock[] {
  const indexes = "classes" in label ? new Map(label.classes.map((value, index) => [value, index])) : undefined;
  const mean = "mean" in label ? label.mean : 0;
  return blocks.map(({ values, width }) => {
    const featureCount = width - 1;
    const rowCount = values.length / width;
    const bins = new Uint16Array(rowCount * featureCount);
    const labels = new Float64Array(rowCount);
    for (let feature = 0; feature < featureCount; feature += 1) {
      const own = limits[feature] as Float64Array;
      for (let row = 0; row < rowCount; row += 1) {
        bins[row * featureCount + feature] = binOf(own, values[row * width + feature] as number);
      }
    }
    for (let row = 0; row < rowCount; row += 1) {
      const value = values[row * width + featureCount] as number;
      labels[row] = indexes === undefined ? value - mean : (indexes.get(value) as number);
    }
    return { width: featureCount, bins, labels };
  });
}

/** Returns the first bin whose upper limit is not below the value. */
function binOf(limits: Float64Array, value: number): number {
  let low = 0;
  let high = limits.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((limits[middle] as number) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
