import type { FeatureBlocks } from "../data/feature-blocks.ts";
import type { AssignedRows } from "../kernels/clusters.ts";

/** Moves each center to the mean of its rows, until the cost hardly falls. */
export async function moveCenters(
  blocks: FeatureBlocks,
  start: Float64Array,
  { rounds, tolerance }: { readonly rounds: number; readonly tolerance: number },
): Promise<{ readonly centers: Float64Array; readonly costs: readonly number[]; readonly hasConverged: boolean }> {
  const width = blocks.names.length;
  const assign = async (centers: Float64Array): Promise<AssignedRows[]> =>
    await blocks.run(blocks.isSparse ? "assignSparse" : "assign", { width, centers });
  let centers = start;
  let assigned = await assign(centers);
  const costs = [costOf(assigned)];
  for (let round = 0; round < rounds; round += 1) {
    const moved = meansOf(assigned, centers, width);
    assigned = await assign(moved);
    const before = costs.at(-1) as number;
    const cost = costOf(assigned);
    // Only rounding can raise the cost.
    if (!(cost < before)) return { centers, costs, hasConverged: true };
    centers = moved;
    costs.push(cost);
    if (before - cost < tolerance * before) return { centers, costs, hasConverged: true };
  }
  return { centers, costs, hasConverged: costs.at(-1) === 0 };
}

function costOf(assigned: readonly AssignedRows[]): number {
  return assigned.reduce((sum, { cost }) => sum + cost, 0);
}

/** Returns the means of the rows of each center. A center without rows stays. */
function meansOf(assigned: readonly AssignedRows[], centers: Float64Array, width: number): Float64Array {
  return centers.map((value, at) => {
    const count = assigned.reduce((sum, { counts }) => sum + (counts[Math.floor(at / width)] as number), 0);
    const offset = assigned.reduce((sum, { offsets }) => sum + (offsets[at] as number), 0);
    return count === 0 ? value : value + offset / count;
  });
}
