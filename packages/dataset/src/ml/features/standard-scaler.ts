import type { OptionChecker } from "../../base/option-checker.ts";
import { checkModelData, createModel, numbersOf, type ModelData } from "../create-model.ts";
import { checkFeatures, doubleOf, numberColumn } from "../data/feature-columns.ts";
import { withBlocks } from "../data/feature-blocks.ts";
import { readMoments } from "../data/read-moments.ts";
import type { Estimator, FitOptions, LabelValue, Model } from "../stage.ts";
import { checkFitOptions, mlOptionChecker } from "../ml-options.ts";

/** Plain data of a {@link ScalerModel}. */
export interface ScalerModelData extends ModelData {
  readonly kind: "standard-scaler";
  readonly features: readonly string[];
  /** In the order of the features. */
  readonly means: readonly number[];
  /** Standard deviations of the population. 1 for constant columns. */
  readonly deviations: readonly number[];
}

/** Replaces the features. */
export interface ScalerModel<F extends string = string>
  extends ScalerModelData, Model<{ readonly [K in F]: LabelValue }, { readonly [K in F]: number }, ScalerModelData> {}

const checkNames: OptionChecker<{ readonly features: readonly string[] }> = mlOptionChecker<{
  readonly features: readonly string[];
}>({ features: true });

/** Scales columns to a mean of 0 and a standard deviation of 1, and replaces them. Constant columns become 0. */
export function standardScaler<const F extends string>(options: {
  readonly features: readonly F[];
}): Estimator<{ readonly [K in F]: LabelValue }, ScalerModel<F>> {
  checkNames("standardScaler", options);
  const features = checkFeatures("standardScaler", options.features);
  const kind = "standard-scaler";
  const modelOf = (means: readonly number[], deviations: readonly number[]): ScalerModel<F> => {
    const scaled = features.map((name, index) => {
      const distance = numberColumn(name).minus(doubleOf(means[index] as number));
      return [name, distance.div(doubleOf(deviations[index] as number))] as const;
    });
    return createModel({ kind, features, means, deviations }, () => Object.fromEntries(scaled));
  };
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<ScalerModel<F>> {
      const fitOptions = checkFitOptions("fit", given);
      const { means, products, rowCount } = await withBlocks({ frame, numbers: features }, fitOptions, (blocks) =>
        readMoments(blocks, true),
      );
      const deviations = features.map((_, i) => Math.sqrt((products[i * features.length + i] as number) / rowCount));
      return modelOf(
        [...means],
        deviations.map((deviation) => (deviation === 0 ? 1 : deviation)),
      );
    },
    load(data: unknown): ScalerModel<F> {
      checkModelData(data, { kind, features });
      return modelOf(numbersOf(data, "means", features.length), numbersOf(data, "deviations", features.length));
    },
  };
  return estimator as unknown as Estimator<{ readonly [K in F]: LabelValue }, ScalerModel<F>>;
}
