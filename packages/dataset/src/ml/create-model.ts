import { checkFraction } from "../base/check-argument.ts";
import { DatasetError } from "../base/dataset-error.ts";
import type { NamedColumns, DataFrame } from "../frame/data-frame.ts";
import { planOf } from "../frame/frame-plan.ts";
import { shorten } from "../base/shorten.ts";
import { featureNames, type FeatureList } from "./data/feature-columns.ts";

/** Version of the plain data of models. */
export const modelVersion = 1;

/** Plain data of all models. */
export interface ModelData {
  readonly kind: string;
  /** Version of the format, in the result of `toJSON`. Data without it has version 1. */
  readonly version?: number;
}

/** Plain data of models on features. */
export interface FeatureData extends ModelData, FeatureList {}

/** Creates a model of plain data, whose fields it has, too. `M` has the types. */
export function createModel<M>(data: object, columns: () => NamedColumns): M {
  return createModelFrom<M>(data, (frame) => addColumns(frame, columns()));
}

/** The same for models that do more than add columns. */
export function createModelFrom<M>(data: object, transform: (frame: DataFrame) => unknown): M {
  return createTransformer<M>(transform, { ...data, toJSON: () => ({ version: modelVersion, ...data }) });
}

/** Creates a transformer with these other members. `T` has the types. */
export function createTransformer<T>(transform: (frame: DataFrame) => unknown, others: object = {}): T {
  return Object.freeze({
    ...others,
    transform(frame: unknown): unknown {
      planOf("transform", frame);
      return transform(frame as DataFrame);
    },
  }) as unknown as T;
}

/** Adds columns to a frame whose columns the compiler does not know. */
export function addColumns(frame: DataFrame, columns: NamedColumns): DataFrame {
  return frame.withColumns(() => columns) as unknown as DataFrame;
}

export function checkRidge(operation: string, ridge: number): void {
  checkFraction(`${operation}: ridge`, ridge, Infinity);
}

/** Checks that data belongs to a model of this kind, whose other fields are equal to those in `expected`. Returns the data. */
export function checkModelData(
  data: unknown,
  { kind, ...expected }: ModelData & Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const given = (data ?? {}) as Readonly<Record<string, unknown>>;
  const wrong = Object.keys(expected).find((field) => JSON.stringify(given[field]) !== JSON.stringify(expected[field]));
  if (given["kind"] !== kind || wrong !== undefined) {
    const fields = Object.entries(expected).map(([field, value]) => ` with ${field} ${shorten(value)}`);
    throw new DatasetError(
      "invalid-argument",
      `load: expected the data of a ${kind} model${fields.join(" and")}, got ${shorten(data)}`,
    );
  }
  checkVersion(given);
  return given;
}

export function checkVersion({ version = modelVersion }: { readonly version?: unknown }): void {
  if (version === modelVersion) return;
  throw new DatasetError(
    "invalid-argument",
    `load: unsupported model version ${shorten(version)}; this release reads version ${modelVersion}, so update @tutti/dataset`,
  );
}

/** Checks that data belongs to a model of this kind with these features, and returns them with the lengths of their vectors. */
export function featuresOf(data: unknown, expected: FeatureData): FeatureList {
  const { vectorSizes } = checkModelData(data, { ...expected });
  if (vectorSizes === undefined) return { features: expected.features };
  const entries = Object.entries((vectorSizes ?? {}) as object) as [string, unknown][];
  if (entries.every(([name, length]) => expected.features.includes(name) && Number.isSafeInteger(length)))
    return { features: expected.features, vectorSizes: Object.fromEntries(entries) as Record<string, number> };
  throw new DatasetError(
    "invalid-argument",
    `load: vectorSizes must map features to integer lengths, got ${shorten(vectorSizes)}`,
  );
}

/** Returns a list with a number for each of the features from the data of a model. */
export function numbersOfFeatures(data: unknown, field: string, list: FeatureList): readonly number[] {
  return numbersOf(data, field, featureNames(list).length);
}

/** Returns a list of `count` numbers from the data of a model. */
export function numbersOf(data: unknown, field: string, count: number): readonly number[] {
  const list = (data as Readonly<Record<string, unknown>>)[field];
  if (Array.isArray(list) && list.length === count && list.every(Number.isFinite)) return list as readonly number[];
  throw new DatasetError(
    "invalid-argument",
    `load: ${field} must be an array of ${count} finite numbers, got ${shorten(list)}`,
  );
}

export function numberOf(data: unknown, field: string): number {
  return numbersOf({ [field]: [(data as Readonly<Record<string, unknown>>)[field]] }, field, 1)[0] as number;
}
