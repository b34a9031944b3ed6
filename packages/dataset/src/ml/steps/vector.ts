import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";

/** A vector without its zeros. Spark: `SparseVector`. scikit-learn: a row of a CSR matrix. */
export interface SparseVector {
  /** Number of entries, with the zeros. */
  readonly size: number;
  /** Positions of the `values`, in ascending order. */
  readonly indices: readonly number[];
  /** The entries at the `indices`. */
  readonly values: readonly number[];
}

/** A vector between two steps. */
export type Vector = SparseVector | readonly (number | null)[];

export function isSparse(vector: Vector): vector is SparseVector {
  return !Array.isArray(vector);
}

export function denseOf(vector: Vector): readonly (number | null)[] {
  if (!isSparse(vector)) return vector;
  const dense = new Array<number>(vector.size).fill(0);
  for (const [at, index] of vector.indices.entries()) dense[index] = vector.values[at] as number;
  return dense;
}

/** Checks a sparse vector that a user has made. */
export function checkSparse(name: string, given: unknown): SparseVector {
  const { size, indices, values } = given as SparseVector;
  const isList = (list: unknown): boolean => Array.isArray(list) && list.length === indices.length;
  const isPlaced = (index: number, at: number): boolean =>
    Number.isInteger(index) && index < size && index > (indices[at - 1] ?? -1);
  if (Number.isInteger(size) && isList(indices) && isList(values) && indices.every(isPlaced))
    return given as SparseVector;
  throw new DatasetError(
    "invalid-value",
    `column ${JSON.stringify(name)} must have arrays, or sparse vectors { size, indices, values } with ascending indices below the size, got ${shorten(given)}`,
  );
}

export function wrongLengthText(name: string, length: number): string {
  return `column ${JSON.stringify(name)} has vectors of different lengths; all must have the length ${length}`;
}

export function checkLength(vector: Vector, length: number, name: string): void {
  if ((isSparse(vector) ? vector.size : vector.length) !== length)
    throw new DatasetError("invalid-value", wrongLengthText(name, length));
}
