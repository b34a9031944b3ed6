import { DatasetError } from "../../base/dataset-error.ts";
import type { Column } from "../../frame/column.ts";
import { get, size } from "../../frame/functions/collection-functions.ts";
import { col, lit, when } from "../../frame/functions/core-functions.ts";
import { raiseError } from "../../frame/functions/special-functions.ts";
import { t } from "../../frame/schema.ts";
import { shorten } from "../../base/shorten.ts";

/** Lengths of the features that are vectors, by their names. */
export type VectorSizes = Readonly<Record<string, number>>;

/** The features of a model. Each vector counts as many numbers as it has entries. */
export interface FeatureList {
  readonly features: readonly string[];
  /** Missing: no feature is a vector. */
  readonly vectorSizes?: VectorSizes;
}

/** Checks the features of an estimator, and returns a copy. */
export function checkFeatures<F extends string>(operation: string, features: readonly F[]): readonly F[] {
  const given: unknown = features;
  const isList = Array.isArray(given) && given.length > 0 && given.every((name) => typeof name === "string");
  if (isList && new Set(features).size === features.length) return [...features];
  throw new DatasetError(
    "invalid-argument",
    `${operation}: features must be a non-empty array of distinct column names, got ${shorten(features)}`,
  );
}

/** Returns a name for each number of the features: `distance`, or `carrier[2]` for an entry of a vector. */
export function featureNames({ features, vectorSizes = {} }: FeatureList): string[] {
  return features.flatMap((name) => {
    const length = vectorSizes[name];
    return length === undefined ? [name] : Array.from({ length }, (_, entry) => `${name}[${entry}]`);
  });
}

/** Returns a column for each number of the features, in the order of {@link featureNames}. */
export function featureColumns({ features, vectorSizes = {} }: FeatureList): Column<number>[] {
  return features.flatMap((name) => {
    const length = vectorSizes[name];
    return length === undefined ? [numberColumn(name)] : entriesOf(name, length);
  });
}

/** A column as a double. */
export function numberColumn(name: string): Column<number> {
  return col<number>(name).cast(t.double);
}

function entriesOf(name: string, length: number): Column<number>[] {
  const vector = col<readonly number[]>(name);
  const message = `column ${JSON.stringify(name)} has vectors of different lengths; all must have the length ${length}`;
  return Array.from({ length }, (_, entry) => {
    const value = get(vector, entry).cast(t.double) as Column<number>;
    // The check of the first entry is enough.
    return entry > 0 ? value : (when(size(vector).ne(length), raiseError(message)).otherwise(value) as Column<number>);
  });
}

export function sumOfColumns(columns: readonly Column<number>[]): Column<number> {
  return joinInPairs(columns, (left, right) => left.plus(right));
}

/** True if no feature is NULL. */
export function allPresent(columns: readonly Column<number>[]): Column<boolean> {
  return joinInPairs(
    columns.map((column) => column.isNotNull()),
    (left, right) => left.and(right),
  );
}

/** Joins columns in pairs, because a chain of a thousand operators is too deep for a query. */
function joinInPairs<V>(
  columns: readonly Column<V>[],
  join: (left: Column<V>, right: Column<V>) => Column<V>,
): Column<V> {
  if (columns.length === 1) return columns[0] as Column<V>;
  const half = Math.ceil(columns.length / 2);
  return join(joinInPairs(columns.slice(0, half), join), joinInPairs(columns.slice(half), join));
}

/** Returns the intercept plus the sum of the features times their coefficients. */
export function linearColumn(
  list: FeatureList,
  { coefficients, intercept }: { readonly coefficients: readonly number[]; readonly intercept: number },
): Column<number> {
  const products = featureColumns(list).map((column, index) => column.times(doubleOf(coefficients[index] as number)));
  return sumOfColumns([doubleOf(intercept), ...products]);
}

/** A constant as a double. Integers would be of another type. */
export function doubleOf(value: number): Column<number> {
  return lit(value).cast(t.double);
}
