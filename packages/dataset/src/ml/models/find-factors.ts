import { createPrng } from "@tutti/stdx";
import type { FeatureBlocks } from "../data/feature-blocks.ts";
import type { SolvedFactors } from "../kernels/ratings.ts";

export interface FactorSettings {
  readonly userCount: number;
  readonly itemCount: number;
  readonly rank: number;
  readonly rounds: number;
  readonly ridge: number;
  readonly alpha: number | undefined;
  readonly seed: number;
}

export interface FoundFactors {
  readonly userFactors: readonly (readonly number[])[];
  readonly itemFactors: readonly (readonly number[])[];
  readonly costs: readonly number[];
}

/** Factors of one side. */
interface Side {
  readonly factors: Float64Array;
  /** Sum of their squares, each times the number of ratings. */
  readonly penalty: number;
}

/** Finds the factors of users and items in turn. The columns of the blocks are user, item and rating. */
export async function findFactors(blocks: FeatureBlocks, settings: FactorSettings): Promise<FoundFactors> {
  const { userCount, itemCount, rank, rounds, ridge, alpha, seed } = settings;
  const byUser = blocks.regroup("cutRatings", "groupRatings", { side: 0, partCount: blocks.partCount });
  const byItem = blocks.regroup("cutRatings", "groupRatings", { side: 1, partCount: blocks.partCount });
  try {
    const solve = async (
      own: typeof byUser,
      ownCount: number,
      { factors }: Side,
    ): Promise<Side & { error: number }> => {
      const products = alpha === undefined ? new Float64Array(0) : productsOf(factors, rank);
      const parts = (await own.run("solveFactors", { factors, rank, ridge, alpha, products })).flat();
      return joinSide(parts, ownCount, rank);
    };
    let users: Side = { factors: new Float64Array(0), penalty: 0 };
    let items: Side = { factors: drawFactors(itemCount, rank, seed), penalty: 0 };
    const costs: number[] = [];
    for (let round = 0; round < rounds; round += 1) {
      users = await solve(byUser, userCount, items);
      const solved = await solve(byItem, itemCount, users);
      costs.push(solved.error + ridge * (users.penalty + solved.penalty));
      items = solved;
    }
    return { userFactors: listsOf(users.factors, rank), itemFactors: listsOf(items.factors, rank), costs };
  } finally {
    byUser.release();
    byItem.release();
  }
}

/** Returns a vector of length 1 in a random direction for each item. */
function drawFactors(count: number, rank: number, seed: number): Float64Array {
  const prng = createPrng(seed);
  const factors = new Float64Array(count * rank);
  for (let start = 0; start < factors.length; start += rank) {
    const own = factors.subarray(start, start + rank);
    // Numbers with a normal distribution (Box and Muller) have no preferred direction.
    for (let i = 0; i < rank; i += 1)
      own[i] = Math.sqrt(-2 * Math.log(1 - prng.nextUnit())) * Math.cos(2 * Math.PI * prng.nextUnit());
    const length = Math.sqrt(own.reduce((sum, value) => sum + value * value, 0));
    for (let i = 0; i < rank; i += 1) own[i] = (own[i] as number) / length;
  }
  return factors;
}

function joinSide(parts: readonly SolvedFactors[], count: number, rank: number): Side & { error: number } {
  const factors = new Float64Array(count * rank);
  let [penalty, error] = [0, 0];
  for (const part of parts) {
    error += part.error;
    for (const [index, owner] of part.owners.entries()) {
      const own = part.factors.subarray(index * rank, (index + 1) * rank);
      factors.set(own, owner * rank);
      penalty += (part.counts[index] as number) * own.reduce((sum, value) => sum + value * value, 0);
    }
  }
  return { factors, penalty, error };
}

/** Returns the sums of the products of all factors. */
function productsOf(factors: Float64Array, rank: number): Float64Array {
  const products = new Float64Array(rank * rank);
  for (let start = 0; start < factors.length; start += rank) {
    for (let i = 0; i < rank; i += 1) {
      for (let j = i; j < rank; j += 1) {
        products[i * rank + j] =
          (products[i * rank + j] as number) + (factors[start + i] as number) * (factors[start + j] as number);
      }
    }
  }
  return products;
}

function listsOf(factors: Float64Array, rank: number): (readonly number[])[] {
  return Array.from({ length: factors.length / rank }, (_, index) => [
    ...factors.subarray(index * rank, (index + 1) * rank),
  ]);
}
