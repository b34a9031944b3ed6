import type { FeatureBlock } from "./feature-block.ts";
import { solveSymmetric } from "./solve-symmetric.ts";

/** Ratings by the users or the items that they belong to. Both sides are numbered from 0. */
export interface RatingBlock {
  /** One for each rating. */
  readonly owners: Int32Array;
  /** The other side. */
  readonly others: Int32Array;
  readonly values: Float64Array;
}

export interface CutArgs {
  /** Column of the owners: 0 for users, 1 for items. */
  readonly side: 0 | 1;
  readonly partCount: number;
}

/** Returns the ratings for each partition of the owners. The columns of the blocks are user, item and rating. */
export function cutRatingsKernel(
  blocks: readonly FeatureBlock[],
  { side, partCount }: CutArgs,
): readonly (readonly [part: number, RatingBlock])[] {
  return blocks.flatMap(({ values }) =>
    Array.from({ length: partCount }, (_, part) => {
      const own = values.filter((_value, at) => (values[at - (at % 3) + side] as number) % partCount === part);
      const column = (index: number): Float64Array => own.filter((_value, at) => at % 3 === index);
      return [
        part,
        { owners: Int32Array.from(column(side)), others: Int32Array.from(column(1 - side)), values: column(2) },
      ] as const;
    }),
  );
}

/** Ratings of a partition, sorted by owner. */
export interface RatingPart {
  readonly owners: Int32Array;
  /** The ratings of `owners[i]` are from `starts[i]` to `starts[i + 1]`. */
  readonly starts: Int32Array;
  readonly others: Int32Array;
  readonly values: Float64Array;
}

export function groupRatingsKernel(blocks: readonly RatingBlock[]): readonly RatingPart[] {
  const counts = new Map<number, number>();
  for (const { owners } of blocks) for (const owner of owners) counts.set(owner, (counts.get(owner) ?? 0) + 1);
  const owners = Int32Array.from(counts.keys()).sort();
  const starts = new Int32Array(owners.length + 1);
  const next = new Map<number, number>();
  for (const [index, owner] of owners.entries()) {
    next.set(owner, starts[index] as number);
    starts[index + 1] = (starts[index] as number) + (counts.get(owner) as number);
  }
  const others = new Int32Array(starts.at(-1) as number);
  const values = new Float64Array(others.length);
  for (const block of blocks) {
    for (const [index, owner] of block.owners.entries()) {
      const place = next.get(owner) as number;
      next.set(owner, place + 1);
      others[place] = block.others[index] as number;
      values[place] = block.values[index] as number;
    }
  }
  return [{ owners, starts, others, values }];
}

export interface SolveArgs {
  /** Factors of the other side, one after the other. */
  readonly factors: Float64Array;
  readonly rank: number;
  readonly ridge: number;
  /** Confidence that each unit of a count adds. undefined: the ratings themselves are predicted. */
  readonly alpha: number | undefined;
  /** With `alpha`: sums of the products of all factors of the other side, at `i * rank + j`. */
  readonly products: Float64Array;
}

/** Factors of the owners in a partition. */
export interface SolvedFactors {
  readonly owners: Int32Array;
  readonly factors: Float64Array;
  /** Number of ratings whose penalty counts, for each owner. */
  readonly counts: Float64Array;
  /** Sum of the weighted squared errors of all ratings. */
  readonly error: number;
}

/** Finds the factors with the least squared error for each owner, while the other side is fixed. */
export function solveFactorsKernel(parts: readonly RatingPart[], args: SolveArgs): readonly SolvedFactors[] {
  return parts.map((part) => {
    const { owners } = part;
    const solved: SolvedFactors = {
      owners,
      factors: new Float64Array(owners.length * args.rank),
      counts: new Float64Array(owners.length),
      error: 0,
    };
    let error = 0;
    for (let index = 0; index < owners.length; index += 1) error += solveOwner(part, index, { args, solved });
    return { ...solved, error };
  });
}

/** Writes the factors of an owner, and returns its error. */
function solveOwner(
  { starts, others, values }: RatingPart,
  index: number,
  { args, solved }: { readonly args: SolveArgs; readonly solved: SolvedFactors },
): number {
  const { factors, rank, ridge, alpha, products } = args;
  const matrix = alpha === undefined ? new Float64Array(rank * rank) : products.slice();
  const right = new Float64Array(rank);
  const [from, to] = [starts[index] as number, starts[index + 1] as number];
  let count = 0;
  for (let at = from; at < to; at += 1) {
    const value = values[at] as number;
    const other = (others[at] as number) * rank;
    // With alpha, a pair has the target 1 if its count is above 0, and each pair without a count has the target 0 with weight 1.
    const extra = alpha === undefined ? 1 : alpha * Math.abs(value);
    const target = alpha === undefined ? value : value > 0 ? 1 + extra : 0;
    if (alpha === undefined || value > 0) count += 1;
    for (let i = 0; i < rank; i += 1) {
      const own = factors[other + i] as number;
      right[i] = (right[i] as number) + target * own;
      for (let j = i; j < rank; j += 1) {
        matrix[i * rank + j] = (matrix[i * rank + j] as number) + extra * own * (factors[other + j] as number);
      }
    }
  }
  for (let i = 0; i < rank; i += 1)
    matrix[i * rank + i] = (matrix[i * rank + i] as number) + ridge * Math.max(count, 1);
  const solution = solveSymmetric(matrix, right);
  // With a ridge above 0, only rounding makes a system without a solution. Such an owner keeps the factors 0.
  const found = solution.isUnique ? solution.values : new Float64Array(rank);
  solved.factors.set(found, index * rank);
  solved.counts[index] = count;
  return errorOf({ others, values, found, range: [from, to] }, args);
}

interface OwnRatings {
  readonly others: Int32Array;
  readonly values: Float64Array;
  readonly found: Float64Array;
  readonly range: readonly [from: number, to: number];
}

function errorOf({ others, values, found, range: [from, to] }: OwnRatings, args: SolveArgs): number {
  const { factors, rank, alpha, products } = args;
  let error = 0;
  if (alpha !== undefined) {
    for (let i = 0; i < rank; i += 1) {
      for (let j = i; j < rank; j += 1) {
        const product = (products[i * rank + j] as number) * (found[i] as number) * (found[j] as number);
        error += i === j ? product : 2 * product;
      }
    }
  }
  for (let at = from; at < to; at += 1) {
    const value = values[at] as number;
    let score = 0;
    for (let i = 0; i < rank; i += 1)
      score += (found[i] as number) * (factors[(others[at] as number) * rank + i] as number);
    if (alpha === undefined) error += (value - score) ** 2;
    else error += (1 + alpha * Math.abs(value)) * ((value > 0 ? 1 : 0) - score) ** 2 - score * score;
  }
  return error;
}
