import type { Moments } from "./moments.ts";
import { intsIn, sharedDoubles } from "./shared-arrays.ts";
import type { SparseBlock } from "./sparse-block.ts";

/** Computes the moments from the entries that are not 0. `width` is one more than the number of features if the last column is the label. */
export function sparseMomentsKernel(blocks: readonly SparseBlock[], { width }: { readonly width: number }): Moments {
  const shifts = shiftsOf(blocks, width);
  const [sums, products] = [new Float64Array(width), sharedDoubles(width * width)];
  const [columns, entries] = [new Int32Array(width), new Float64Array(width)];
  let total = 0;
  for (const block of blocks) {
    const [starts, indices] = [intsIn(block.starts), intsIn(block.indices)];
    const { featureCount, values, labels, weights } = block;
    for (let row = 0; row < labels.length; row += 1) {
      let count = 0;
      for (let at = starts[row] as number; at < (starts[row + 1] as number); at += 1, count += 1) {
        columns[count] = indices[at] as number;
        entries[count] = (values[at] as number) - (shifts[indices[at] as number] as number);
      }
      if (width > featureCount) {
        columns[count] = featureCount;
        entries[count] = (labels[row] as number) - (shifts[featureCount] as number);
        count += 1;
      }
      const weight = weights?.[row] ?? 1;
      total += weight;
      for (let a = 0; a < count; a += 1) {
        const i = columns[a] as number;
        const own = weight * (entries[a] as number);
        sums[i] = (sums[i] as number) + own;
        for (let b = a; b < count; b += 1) {
          const place = i * width + (columns[b] as number);
          products[place] = (products[place] as number) + own * (entries[b] as number);
        }
      }
    }
  }
  for (let i = 0; i < width && total > 0; i += 1) {
    const mean = (sums[i] as number) / total;
    for (let j = i; j < width; j += 1)
      products[i * width + j] = (products[i * width + j] as number) - mean * (sums[j] as number);
  }
  return { rowCount: total, means: sums.map((sum, i) => (shifts[i] as number) + sum / total), products };
}

/** Returns a value of each column that has no zeros, and 0 for the others. Distances from it keep the digits of a large mean. */
function shiftsOf(blocks: readonly SparseBlock[], width: number): Float64Array {
  const [shifts, counts] = [new Float64Array(width), new Float64Array(width)];
  let rowCount = 0;
  for (const block of blocks) {
    const indices = intsIn(block.indices);
    rowCount += block.labels.length;
    for (let at = 0; at < block.values.length; at += 1) {
      const i = indices[at] as number;
      shifts[i] = block.values[at] as number;
      counts[i] = (counts[i] as number) + 1;
    }
  }
  const [first] = blocks;
  return shifts.map((shift, i) =>
    i === first?.featureCount ? (first.labels[0] as number) : counts[i] === rowCount ? shift : 0,
  );
}
