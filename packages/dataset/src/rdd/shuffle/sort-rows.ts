import { compareKeys } from "./sort-order.ts";
import { sortTexts } from "./sort-texts.ts";

export interface SortOrder {
  readonly keyOf: (row: unknown) => unknown;
  readonly isAscending: boolean;
}

/** Returns the positions of the keys in sorted order. Equal keys keep their order. */
export function sortedPositions(keys: readonly unknown[], isAscending: boolean): Uint32Array {
  const positions = new Uint32Array(keys.length);
  for (let index = 0; index < keys.length; index += 1) positions[index] = index;
  const direction = isAscending ? 1 : -1;
  // Fast paths for keys of a single type, which is the usual case.
  if (keys.every((key) => typeof key === "string")) return sortTexts(keys, positions, isAscending);
  if (keys.every((key) => Number.isFinite(key))) {
    const numbers = Float64Array.from(keys as readonly number[]);
    return positions.sort((left, right) => direction * (at(numbers, left) - at(numbers, right)) || left - right);
  }
  return positions.sort((left, right) => direction * compareKeys(keys[left], keys[right]) || left - right);
}

function at(numbers: Float64Array, index: number): number {
  return numbers[index] as number;
}
