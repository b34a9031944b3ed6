import type { FeatureBlock } from "../kernels/feature-block.ts";
import type { FeatureBlocks } from "./feature-blocks.ts";
import { emptyFrame } from "./read-moments.ts";

/** Random rows in one block. */
export interface Sample extends FeatureBlock {
  readonly rowCount: number;
  /** Number of rows from which they were drawn. */
  readonly totalCount: number;
}

/** Number of rows that represent a partition well enough. */
const sampleRowsMax = 10_000;

/** Vectors are long, and this process has the sample in memory. */
const sampleValuesMax = 4_000_000;

/** Draws rows of each partition without replacement. No rows are an error. */
export async function readSample(
  blocks: FeatureBlocks,
  { seed = 0, rowsMax = sampleRowsMax }: { readonly seed?: number; readonly rowsMax?: number } = {},
): Promise<Sample> {
  const width = blocks.names.length;
  const parts = await blocks.run("sample", {
    width,
    rowsMax: Math.min(rowsMax, Math.ceil(sampleValuesMax / width)),
    seed,
  });
  const values = new Float64Array(parts.reduce((sum, part) => sum + part.values.length, 0));
  let end = 0;
  for (const part of parts) {
    values.set(part.values, end);
    end += part.values.length;
  }
  if (end === 0) throw emptyFrame(blocks.names);
  return { width, values, rowCount: end / width, totalCount: parts.reduce((sum, part) => sum + part.totalCount, 0) };
}
