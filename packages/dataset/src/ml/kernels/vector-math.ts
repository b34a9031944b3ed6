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
