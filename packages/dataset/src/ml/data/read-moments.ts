import { DatasetError } from "../../base/dataset-error.ts";
import type { FeatureBlocks } from "./feature-blocks.ts";
import { mergeMoments, type Moments } from "../kernels/moments.ts";
import { mergeRanges, type Ranges } from "../kernels/ranges.ts";

/** The moments of more columns would exceed 32 MiB. */
export const momentsWidthMax = 2048;

/** Computes the moments of all rows. No rows are an error. */
export async function readMoments(blocks: FeatureBlocks): Promise<Moments> {
  const width = blocks.names.length;
  const moments = mergeMoments(await blocks.run(blocks.isSparse ? "sparseMoments" : "moments", { width }), width);
  if (moments.rowCount === 0) throw emptyFrame(blocks.names);
  return moments;
}

/** Computes the ranges of sparse blocks without a label. No rows are an error. */
export async function readRanges(blocks: FeatureBlocks): Promise<Ranges> {
  const parts = await blocks.run("ranges", { featureCount: blocks.names.length });
  if (parts.every(({ rowCount }) => rowCount === 0)) throw emptyFrame(blocks.names);
  return parts.reduce(mergeRanges);
}

export function emptyFrame(names: readonly string[]): DatasetError {
  return new DatasetError(
    "empty-collection",
    `the frame is empty, so there are no values of ${namesText(names)}; check the filters on the input`,
  );
}

export function namesText(names: readonly string[]): string {
  const shown = names.slice(0, 20).map((name) => JSON.stringify(name));
  return shown.join(", ") + (names.length > shown.length ? ` and ${names.length - shown.length} more` : "");
}

/** Returns the error for a column whose coefficient is not unique. */
export function dependentColumn(features: readonly string[], column: number): DatasetError {
  const before = features.slice(0, column);
  const reason = before.length === 0 ? "is constant" : `is constant or linearly dependent on ${namesText(before)}`;
  return new DatasetError(
    "invalid-value",
    `column ${JSON.stringify(features[column])} ${reason}, so its coefficient is not unique; remove it from the features, or set ridge above 0`,
  );
}
