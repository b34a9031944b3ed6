import { checkArguments } from "../../base/call-checks.ts";
import { createColumn, toColumnExpression, toValueExpression } from "../columns/column-handle.ts";
import type { NumberArray, Numeric, Valued } from "../columns/column-types.ts";
import type { Column } from "../columns/column.ts";

/** An array column of numbers, its name, or a constant vector. */
type VectorArg = Valued<readonly (Numeric | null)[] | null> | string | readonly number[] | NumberArray;

function measure(name: string, ...vectors: readonly VectorArg[]): Column<number | null> {
  const args = vectors.map((one) => (typeof one === "string" ? toColumnExpression(one) : toValueExpression(one)));
  return createColumn({ kind: "call", name, args });
}

/**
 * The cosine of the angle between two vectors. NULL if an element is NULL, or if a vector has only zeros.
 * Different lengths are an error.
 * @example vectorCosineSimilarity(array(3, 4), [1, 0]) // => 0.6
 * @spark vector_cosine_similarity
 */
export function vectorCosineSimilarity(left: VectorArg, right: VectorArg): Column<number | null> {
  checkArguments("vectorCosineSimilarity", arguments, 2);
  return measure("vector_cosine_similarity", left, right);
}

/**
 * The inner product (dot product) of two vectors. NULL if an element is NULL.
 * Different lengths are an error.
 * @example vectorInnerProduct(array(1, 2), [3, 4]) // => 11
 * @spark vector_inner_product
 */
export function vectorInnerProduct(left: VectorArg, right: VectorArg): Column<number | null> {
  checkArguments("vectorInnerProduct", arguments, 2);
  return measure("vector_inner_product", left, right);
}

/**
 * The Euclidean distance between two vectors. NULL if an element is NULL.
 * Different lengths are an error.
 * @example vectorL2Distance(array(0, 0), [3, 4]) // => 5
 * @spark vector_l2_distance
 */
export function vectorL2Distance(left: VectorArg, right: VectorArg): Column<number | null> {
  checkArguments("vectorL2Distance", arguments, 2);
  return measure("vector_l2_distance", left, right);
}
