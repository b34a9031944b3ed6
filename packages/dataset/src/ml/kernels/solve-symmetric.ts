/** A column is dependent if the others leave less than this part of it unexplained. Answers would have fewer than six right digits. */
const pivotMin = 1e-10;

/** Solution of a linear system, or the index of the first column that depends on those before it. */
export type Solution =
  | { readonly isUnique: true; readonly values: Float64Array }
  | { readonly isUnique: false; readonly column: number };

/** Solves a system with a symmetric positive definite matrix by Cholesky's method. Reads only `matrix[i * size + j]` with `j >= i`. */
export function solveSymmetric(matrix: Float64Array, right: Float64Array): Solution {
  const size = right.length;
  // The rows of the upper factor replace those of the matrix.
  const factor = matrix.slice();
  const at = (i: number, j: number): number => factor[i * size + j] as number;
  const values = right.slice();
  for (let i = 0; i < size; i += 1) {
    const pivot = at(i, i);
    if (!(pivot > pivotMin * (matrix[i * size + i] as number))) return { isUnique: false, column: i };
    const root = Math.sqrt(pivot);
    for (let j = i; j < size; j += 1) factor[i * size + j] = at(i, j) / root;
    values[i] = (values[i] as number) / root;
    for (let k = i + 1; k < size; k += 1) {
      const own = at(i, k);
      for (let j = k; j < size; j += 1) factor[k * size + j] = at(k, j) - own * at(i, j);
      values[k] = (values[k] as number) - own * (values[i] as number);
    }
  }
  for (let i = size - 1; i >= 0; i -= 1) {
    let rest = values[i] as number;
    for (let j = i + 1; j < size; j += 1) rest -= at(i, j) * (values[j] as number);
    values[i] = rest / at(i, i);
  }
  return { isUnique: true, values };
}
