import type { OptionChecker } from "../../base/option-checker.ts";
import { exp } from "../../frame/functions/math-functions.ts";
import { t } from "../../frame/schema.ts";
import { checkRidge, createModel, featuresOf, numberOf, numbersOfFeatures, type FeatureData } from "../create-model.ts";
import { checkFeatures, doubleOf, linearColumn, type FeatureList } from "../data/feature-columns.ts";
import { withBlocks } from "../data/feature-blocks.ts";
import { fitClasses } from "./fit-classes.ts";
import type { LinearRegressionOptions } from "./linear-regression.ts";
import type { Estimator, FeaturesAndLabel, FitOptions, Model } from "../stage.ts";
import { checkFitOptions, mlOptionChecker, regParam } from "../ml-options.ts";

/** Options of {@link logisticRegression}. */
export interface LogisticRegressionOptions<F extends string, L extends string> extends Pick<
  LinearRegressionOptions<F, L>,
  "features"
> {
  /** Column with the class: a boolean, or 0 and 1. Spark: `labelCol`. */
  readonly label: L;
  /** Penalty on half the sum of the squared coefficients, as `1 / C` of scikit-learn. Default: 0. Spark: `regParam`, on another scale. */
  readonly ridge?: number;
}

/** Plain data of a {@link LogisticModel}. */
export interface LogisticModelData extends FeatureData {
  readonly kind: "logistic-regression";
  /** In the order of the features. A vector has one for each entry. */
  readonly coefficients: readonly number[];
  readonly intercept: number;
}

/** Adds the columns `probability`, of class 1, and `prediction`, which is the more probable class. */
export interface LogisticModel<F extends string = string>
  extends
    LogisticModelData,
    Model<FeaturesAndLabel<F>, { readonly probability: number; readonly prediction: number }, LogisticModelData> {}

const checkNames: OptionChecker<LogisticRegressionOptions<string, string>> = mlOptionChecker<
  LogisticRegressionOptions<string, string>
>({ features: true, label: true, ridge: true }, { foreign: { regParam, C: { remedy: "use ridge, which is 1 / C" } } });

/** Predicts the probability of one of two classes. */
export function logisticRegression<const F extends string, const L extends string>(
  options: LogisticRegressionOptions<F, L>,
): Estimator<FeaturesAndLabel<F, L>, LogisticModel<F>> {
  checkNames("logisticRegression", options);
  const { label, ridge = 0 } = options;
  const features = checkFeatures("logisticRegression", options.features);
  checkRidge("logisticRegression", ridge);
  const kind = "logistic-regression";
  const modelOf = (list: FeatureList, coefficients: readonly number[], intercept: number): LogisticModel<F> => {
    const data: LogisticModelData = { kind, ...list, coefficients, intercept };
    return createModel(data, () => {
      const score = linearColumn(list, data);
      const one = doubleOf(1);
      // e^-score may be Infinity, and then the probability is 0.
      return { probability: one.div(exp(score.neg()).plus(one)), prediction: score.ge(0).cast(t.double) };
    });
  };
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<LogisticModel<F>> {
      const fitOptions = checkFitOptions("fit", given);
      return await withBlocks({ frame, features, numbers: [label], isKept: true }, fitOptions, async (blocks) => {
        const { coefficients, intercept } = await fitClasses(blocks, ridge);
        return modelOf(blocks.list, coefficients, intercept);
      });
    },
    load(data: unknown): LogisticModel<F> {
      const list = featuresOf(data, { kind, features });
      return modelOf(list, numbersOfFeatures(data, "coefficients", list), numberOf(data, "intercept"));
    },
  };
  return estimator as unknown as Estimator<FeaturesAndLabel<F, L>, LogisticModel<F>>;
}
