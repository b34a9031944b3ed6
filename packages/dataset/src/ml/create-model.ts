import { checkArguments } from "../base/call-checks.ts";
import { checkFraction } from "../base/check-argument.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { sessionOf } from "../frame/data-frame-handle.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { planOf } from "../frame/frame-plan.ts";
import { shorten } from "../base/shorten.ts";
import { widthOf, type FeatureList } from "./data/feature-columns.ts";
import { createPredictor, type PlainRow } from "./steps/predict-row.ts";
import { applySteps } from "./steps/step-chain.ts";
import type { Step } from "./steps/step.ts";

/** Plain data of all models. */
export interface ModelData {
  /** Identifies the type of the model in stored data. */
  readonly kind: string;
  /** Version of the format, in the result of `toJSON`. Data without it has version 1. */
  readonly version?: number;
}

/** Plain data of models on features. */
export interface FeatureData extends ModelData, FeatureList {}

/** Plain data of models that an iterative method fits. */
export interface ConvergenceData {
  /**
   * False if `fit` stopped before its result was stable; it then emits a warning. Missing in models that were saved
   * without it.
   */
  readonly hasConverged?: boolean;
}

/** The functions of every transformer, without their types. */
export interface StageFunctions {
  readonly transform: (frame: unknown) => DataFrame;
  readonly predict: (row: unknown) => PlainRow;
}

const knownSteps = new WeakMap<object, () => readonly Step[]>();

/** Returns the steps of a stage. undefined: the stage is not made of steps. */
export function stepsOf(stage: object): readonly Step[] | undefined {
  return knownSteps.get(stage)?.();
}

/**
 * Creates a model of plain data, whose fields it has, too. `version`: the first format that can hold the data. `M` has
 * the types.
 */
export function createModel<M>(
  operation: string,
  data: object,
  makeSteps: () => readonly Step[],
  version: number = 1,
): M {
  return createTransformer<M>(operation, makeSteps, { ...data, toJSON: () => ({ version, ...data }) });
}

/** Creates a transformer with these other members. Makes the steps when they are first needed. `T` has the types. */
export function createTransformer<T>(operation: string, makeSteps: () => readonly Step[], others: object = {}): T {
  let made: readonly Step[] | undefined;
  let predictor: StageFunctions["predict"] | undefined;
  const steps = (): readonly Step[] => (made ??= makeSteps().map((step) => ({ ...step, operation })));
  const functions: StageFunctions = {
    transform(frame) {
      checkArguments(`${operation}.transform`, arguments, 1, "set the options when you create the stage");
      planOf("transform", frame);
      return sessionOf(frame).host.warnings.around(() => applySteps(frame as DataFrame, steps()));
    },
    predict: (row) =>
      (predictor ??= createPredictor(
        steps(),
        steps().map(({ output }) => output),
      ))(row),
  };
  const transformer = Object.freeze({ ...functions, ...others });
  knownSteps.set(transformer, steps);
  return transformer as unknown as T;
}

export function convergenceOf(data: unknown): ConvergenceData {
  const { hasConverged } = data as ConvergenceData;
  return typeof hasConverged === "boolean" ? { hasConverged } : {};
}

export function checkRidge(operation: string, ridge: number): void {
  checkFraction(`${operation}: ridge`, ridge, Infinity);
}

/**
 * Checks that data belongs to a model of this kind, whose other fields are equal to those in `expected`. Returns the
 * data.
 */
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
      `load: expected the data of a ${kind} model${fields.join(" and")}, got ${describeData(data)}`,
    );
  }
  checkVersion(given);
  return given;
}

/** Describes the argument of `load` for an error message. */
export function describeData(data: unknown): string {
  const isText = typeof data === "string" || data instanceof Uint8Array;
  return isText ? `${shorten(data)}; parse saved JSON with JSON.parse first` : shorten(data);
}

/** The kinds that have a second format: with a tokenizer's rule, with several classes, and with vectors. */
const kindsOfVersion2: ReadonlySet<unknown> = new Set([
  "pipeline",
  "logistic-regression",
  "standard-scaler",
  "imputer",
]);

export function checkVersion({ kind, version = 1 }: { readonly kind?: unknown; readonly version?: unknown }): void {
  const versionMax = kindsOfVersion2.has(kind) ? 2 : 1;
  if (version === 1 || version === versionMax) return;
  throw new DatasetError(
    "invalid-argument",
    `load: unsupported model version ${shorten(version)}; this release reads up to version ${versionMax}, so update @tutti/dataset`,
  );
}

/**
 * Checks that data belongs to a model of this kind with these features, and returns them with the lengths of their
 * vectors.
 */
export function featuresOf(data: unknown, expected: FeatureData & Readonly<Record<string, unknown>>): FeatureList {
  const { vectorSizes, sparseFeatures } = checkModelData(data, { ...expected });
  if (vectorSizes === undefined) return { features: expected.features };
  const entries = Object.entries((vectorSizes ?? {}) as object) as [string, unknown][];
  if (entries.every(([name, length]) => expected.features.includes(name) && Number.isSafeInteger(length)))
    return {
      features: expected.features,
      vectorSizes: Object.fromEntries(entries) as Record<string, number>,
      ...(Array.isArray(sparseFeatures) && { sparseFeatures: sparseFeatures as string[] }),
    };
  throw new DatasetError(
    "invalid-argument",
    `load: vectorSizes must map features to integer lengths, got ${shorten(vectorSizes)}`,
  );
}

/** Returns a list with a number for each of the features from the data of a model. */
export function numbersOfFeatures(data: unknown, field: string, list: FeatureList): readonly number[] {
  return numbersOf(data, field, widthOf(list));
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

/** Returns `count` lists with a number for each of the features from the data of a model. */
export function listsOfFeatures(
  data: unknown,
  field: string,
  list: FeatureList,
  count: number,
): readonly (readonly number[])[] {
  const lists = (data as Readonly<Record<string, unknown>>)[field];
  return Array.from({ length: count }, (_, index) => {
    const name = `${field}[${index}]`;
    return numbersOfFeatures({ [name]: Array.isArray(lists) ? (lists[index] as unknown) : undefined }, name, list);
  });
}

/** Returns a list of at least one number from the data of a model. */
export function someNumbersOf(data: unknown, field: string): readonly number[] {
  const list = (data as Readonly<Record<string, unknown>>)[field];
  return numbersOf(data, field, Array.isArray(list) ? Math.max(1, list.length) : 1);
}
