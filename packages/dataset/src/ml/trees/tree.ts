import type { Column } from "../../frame/column.ts";
import { when } from "../../frame/functions/core-functions.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import { doubleOf } from "../data/feature-columns.ts";

/** A node of a decision tree, as plain data. */
export type TreeNode = TreeSplit | TreeLeaf;

/** A question about a feature. */
export interface TreeSplit {
  /** Index of a feature. Each entry of a vector counts. */
  readonly feature: number;
  /** Rows whose feature is at most this continue at `below`, the others at `above`. */
  readonly threshold: number;
  readonly below: TreeNode;
  readonly above: TreeNode;
}

/** The end of a tree. */
export interface TreeLeaf {
  /** Shares of the classes among the rows of the leaf; or their mean, as the only value. */
  readonly values: readonly number[];
}

/** Returns one of the values of each row's leaf. */
export function treeColumn(node: TreeNode, columns: readonly Column<number>[], value: number): Column<number> {
  if ("values" in node) return doubleOf(node.values[value] as number);
  const isBelow = (columns[node.feature] as Column<number>).le(doubleOf(node.threshold));
  return when(isBelow, treeColumn(node.below, columns, value)).otherwise(
    treeColumn(node.above, columns, value),
  ) as Column<number>;
}

/** Returns trees from the data of a model, whose leaves have `valueCount` values each. */
export function treesOf(
  data: Readonly<Record<string, unknown>>,
  { featureCount, valueCount }: { readonly featureCount: number; readonly valueCount: number },
): readonly TreeNode[] {
  const isNode = (node: unknown): boolean => {
    const { feature, threshold, below, above, values } = (node ?? {}) as Partial<TreeSplit & TreeLeaf>;
    if (values !== undefined)
      return Array.isArray(values) && values.length === valueCount && values.every(Number.isFinite);
    const isFeature = Number.isSafeInteger(feature) && (feature as number) >= 0 && (feature as number) < featureCount;
    return isFeature && Number.isFinite(threshold) && isNode(below) && isNode(above);
  };
  const { trees } = data;
  if (Array.isArray(trees) && trees.length > 0 && trees.every(isNode)) return trees as readonly TreeNode[];
  throw new DatasetError(
    "invalid-argument",
    `load: trees must be a non-empty array of valid trees, got ${shorten(trees)}`,
  );
}
