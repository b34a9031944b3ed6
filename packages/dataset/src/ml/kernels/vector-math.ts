export function dot(left: ArrayLike<number>, right: ArrayLike<number>): number {
  let sum = 0;
  for (let i = 0; i < left.length; i += 1) sum += (left[i] as number) * (right[i] as number);
  return sum;
}

/** Adds a multiple of `added` to `target`. */
export function addTimes(target: Float64Array, added: Float64Array, factor: number): void {
  for (let i = 0; i < target.length; i += 1) target[i] = (target[i] as number) + factor * (added[i] as number);
}

/** Adds arrays of the same length. */
export function addArrays(parts: readonly Float64Array[]): Float64Array {
  const total = parts[0]?.slice() ?? new Float64Array(0);
  for (const part of parts.slice(1)) addTimes(total, part, 1);
  return total;
}

/** Moves a value towards 0 by an amount, but not across it (soft thresholding). */
export function shrink(value: number, amount: number): number {
  return value > amount ? value - amount : value < -amount ? value + amount : 0;
}

/** Returns the sum of the absolute values times their factors. Values after the last factor do not count. */
export function absoluteSum(values: Float64Array, factors: Float64Array): number {
  let sum = 0;
  for (let i = 0; i < factors.length; i += 1) sum += (factors[i] as number) * Math.abs(values[i] as number);
  return sum;
}
