import { DatasetError } from "../../base/dataset-error.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import { shorten } from "../../base/shorten.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { planOf } from "../../frame/frame-plan.ts";
import { avg } from "../../frame/functions/aggregate-functions.ts";
import { median } from "../../frame/functions/group-functions.ts";
import { coalesce } from "../../frame/functions/special-functions.ts";
import { doubleType } from "../../plan/data-type.ts";
import { checkModelData, createModel, numbersOf, type ModelData } from "../create-model.ts";
import { checkType, isNumber } from "../data/feature-blocks.ts";
import { checkFeatures, doubleOf, numberColumn, withoutNaN } from "../data/feature-columns.ts";
import { checkFitOptions, mlOptionChecker } from "../ml-options.ts";
import type { Estimator, FitOptions, LabelValue, Model } from "../stage.ts";
import { kernelOf, type Step } from "../steps/step.ts";

/** Options of {@link imputer}. */
export interface ImputerOptions<F extends string> {
  /** Columns of numbers or booleans. Spark: `inputCols`. */
  readonly features: readonly F[];
  /**
   * The value that replaces NULL and NaN: a statistic of the column, or a number. `mode` is the smallest of the most frequent values.
   * Default: `mean`. Spark: `strategy`. scikit-learn: `strategy` and `fill_value`.
   */
  readonly strategy?: "mean" | "median" | "mode" | number;
}

/** Plain data of an {@link ImputerModel}. */
export interface ImputerModelData extends ModelData {
  /** Identifies the type of the model in stored data. */
  readonly kind: "imputer";
  /** Names of the feature columns, in order. */
  readonly features: readonly string[];
  /** The replacement for each feature. Spark: `surrogateDF`. scikit-learn: `statistics_`. */
  readonly values: readonly number[];
}

/** Replaces the features by doubles without NULL and NaN. */
export interface ImputerModel<F extends string = string>
  extends ImputerModelData, Model<{ readonly [K in F]: LabelValue }, { readonly [K in F]: number }, ImputerModelData> {}

const checkNames: OptionChecker<ImputerOptions<string>> = mlOptionChecker<ImputerOptions<string>>({
  features: true,
  strategy: true,
});

/** Fills missing values, as a stage that is saved with its pipeline. Spark: `Imputer`. scikit-learn: `SimpleImputer`. */
export function imputer<const F extends string>(
  options: ImputerOptions<F>,
): Estimator<{ readonly [K in F]: LabelValue }, ImputerModel<F>> {
  const { strategy = "mean" } = checkNames("imputer", options);
  const features = checkFeatures("imputer", options.features);
  if (!["mean", "median", "mode"].includes(strategy as string) && !Number.isFinite(strategy))
    throw new DatasetError(
      "invalid-argument",
      `imputer: strategy must be "mean", "median", "mode" or a finite number, got ${shorten(strategy)}`,
    );
  const kind = "imputer";
  const modelOf = (values: readonly number[]): ImputerModel<F> =>
    createModel({ kind, features, values }, () => features.map((name, at) => fillingOf(name, values[at] as number)));
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<ImputerModel<F>> {
      const fitOptions = checkFitOptions("fit", given);
      planOf("fit", frame);
      const schema = await (frame as DataFrame).schema();
      for (const name of features) checkType(schema, name, isNumber);
      if (typeof strategy === "number") return modelOf(features.map(() => strategy));
      const values = await readStatistics(frame as DataFrame, { features, strategy }, fitOptions);
      const bad = values.findIndex((value) => !Number.isFinite(value));
      if (bad < 0) return modelOf(values as number[]);
      throw new DatasetError(
        "invalid-value",
        `the ${strategy} of column ${JSON.stringify(features[bad])} must be a finite number, got ${shorten(values[bad] ?? null)}; set strategy to a number, or remove the column from the features`,
      );
    },
    load: (data: unknown): ImputerModel<F> =>
      modelOf(numbersOf(checkModelData(data, { kind, features }), "values", features.length)),
  };
  return estimator as unknown as Estimator<{ readonly [K in F]: LabelValue }, ImputerModel<F>>;
}

function fillingOf(name: string, value: number): Step {
  return {
    kernel: kernelOf("fill", { value }),
    inputs: [{ name, kind: "number" }],
    output: name,
    type: doubleType,
    isSmall: true,
    expressions: () => [coalesce(withoutNaN(numberColumn(name)), doubleOf(value))],
  };
}

async function readStatistics(
  frame: DataFrame,
  { features, strategy }: { readonly features: readonly string[]; readonly strategy: "mean" | "median" | "mode" },
  { signal }: FitOptions,
): Promise<unknown[]> {
  const options = signal && { signal };
  const columns = features.map((name) => withoutNaN(numberColumn(name)));
  if (strategy !== "mode") {
    const statistic = strategy === "mean" ? avg : median;
    const named = Object.fromEntries(columns.map((column, at) => [`c${at}`, statistic(column)]));
    const row = await frame.agg(() => named).first(options);
    return columns.map((_, at) => row?.[`c${at}`]);
  }
  const modes: unknown[] = [];
  for (const column of columns) {
    const counts = frame.filter(column.isNotNull()).select(column.as("value")).groupBy("value").count();
    modes.push((await counts.orderBy((c) => [c.count.desc(), c.value]).first(options))?.value);
  }
  return modes;
}
