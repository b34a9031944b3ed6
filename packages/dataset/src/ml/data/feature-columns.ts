import { DatasetError } from "../../base/dataset-error.ts";
import type { Column } from "../../frame/columns/column.ts";
import { get, size } from "../../frame/functions/collection-functions.ts";
import { col, lit, when } from "../../frame/functions/core-functions.ts";
import { nullIf, raiseError } from "../../frame/functions/special-functions.ts";
import { t } from "../../frame/columns/schema.ts";
import { shorten } from "../../base/shorten.ts";
import type { FeatureShape } from "../steps/feature-row.ts";
import { smallTermsMax, type Step, type StepInput } from "../steps/step.ts";
import { wrongLengthText } from "../steps/vector.ts";

/** Lengths of the features that are vectors, by their names. */
export type VectorSizes = Readonly<Record<string, number>>;

/** The features of a model. Each vector counts as many numbers as it has entries. */
export interface FeatureList {
  /** Names of the feature columns, in order. */
  readonly features: readonly string[];
  /** Missing: no feature is a vector. */
  readonly vectorSizes?: VectorSizes;
  /** The vectors that were columns of sparse vectors in `fit`. Missing: there were none. */
  readonly sparseFeatures?: readonly string[];
}

export function shapesOf({ features, vectorSizes = {} }: FeatureList): FeatureShape[] {
  return features.map((name) => ({ name, size: Object.hasOwn(vectorSizes, name) ? vectorSizes[name] : undefined }));
}

/** Returns the number of entries of all features. */
export function widthOf(list: FeatureList): number {
  return shapesOf(list).reduce((sum, { size = 1 }) => sum + size, 0);
}

export function featureInputs(list: FeatureList): StepInput[] {
  return shapesOf(list).map(({ name, size }) => ({
    name,
    kind: size === undefined ? "number" : list.sparseFeatures?.includes(name) === true ? "sparse" : "vector",
  }));
}

/** Returns inputs that accept numbers and both forms of vectors. */
export function anyFeatures(names: readonly string[]): StepInput[] {
  return names.map((name) => ({ name, kind: "feature" }));
}

/** Returns the parts of a model's step that follow from its features. `termCount`: the size of its expressions. */
export function featureStep(
  list: FeatureList,
  { termCount, expressions }: { readonly termCount: number; readonly expressions: Step["expressions"] },
): Pick<Step, "inputs" | "isSmall" | "expressions"> {
  return {
    inputs: featureInputs(list),
    isSmall: list.vectorSizes === undefined && termCount <= smallTermsMax,
    expressions: list.sparseFeatures === undefined ? expressions : undefined,
  };
}

/** Checks the name of a column in the options of a stage. */
export function checkColumnNames(operation: string, names: Readonly<Record<string, unknown>>): void {
  for (const [option, name] of Object.entries(names)) {
    if (typeof name === "string") continue;
    throw new DatasetError("invalid-argument", `${operation}: ${option} must be a column name, got ${shorten(name)}`);
  }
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
export function featureNames(list: FeatureList): string[] {
  return shapesOf(list).flatMap(({ name, size: length }) => {
    return length === undefined ? [name] : Array.from({ length }, (_, entry) => `${name}[${entry}]`);
  });
}

/** Returns a column for each number of the features, in the order of {@link featureNames}. */
export function featureColumns(list: FeatureList): Column<number>[] {
  return shapesOf(list).flatMap(({ name, size: length }) => {
    return length === undefined ? [numberColumn(name)] : entriesOf(name, length);
  });
}

/** A column as a double. */
export function numberColumn(name: string): Column<number> {
  return col<number>(name).cast(t.double);
}

function entriesOf(name: string, length: number): Column<number>[] {
  const vector = col<readonly number[]>(name);
  const message = wrongLengthText(name, length);
  return Array.from({ length }, (_, entry) => {
    const value = get(vector, entry).cast(t.double) as Column<number>;
    // The check of the first entry is enough.
    return entry > 0 ? value : (when(size(vector).ne(length), raiseError(message)).otherwise(value) as Column<number>);
  });
}

export function sumOfColumns(columns: readonly Column<number>[]): Column<number> {
  return joinInPairs(columns, (left, right) => left.plus(right));
}

/** Turns NaN into NULL. In SQL, NaN is equal to itself and above all numbers. */
export function withoutNaN(column: Column<number>): Column<number> {
  return nullIf(column, doubleOf(Number.NaN)) as Column<number>;
}

/** True if no feature is NULL or NaN. */
export function allPresent(columns: readonly Column<number>[]): Column<boolean> {
  return joinInPairs(
    columns.map((column) => withoutNaN(column).isNotNull()),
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

/** Returns the intercept plus the sum of the features times their coefficients. NULL if that is NaN. */
export function linearColumn(
  list: FeatureList,
  { coefficients, intercept }: { readonly coefficients: readonly number[]; readonly intercept: number },
): Column<number> {
  const products = featureColumns(list).map((column, index) => column.times(doubleOf(coefficients[index] as number)));
  return withoutNaN(sumOfColumns([doubleOf(intercept), ...products]));
}

/** A constant as a double. Integers would be of another type. */
export function doubleOf(value: number): Column<number> {
  return lit(value).cast(t.double);
}
