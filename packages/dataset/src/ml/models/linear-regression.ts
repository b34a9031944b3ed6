import type { OptionChecker } from "../../base/option-checker.ts";
import { checkRidge, createModel, featuresOf, numberOf, numbersOfFeatures, type FeatureData } from "../create-model.ts";
import { checkFeatures, linearColumn, type FeatureList } from "../data/feature-columns.ts";
import { withBlocks } from "../data/feature-blocks.ts";
import type { Moments } from "../kernels/moments.ts";
import { dependentColumn, readMoments } from "../data/read-moments.ts";
import { solveSymmetric } from "../kernels/solve-symmetric.ts";
import type { Estimator, FeaturesAndLabel, FitOptions, Model } from "../stage.ts";
import { checkFitOptions, mlOptionChecker, regParam } from "../ml-options.ts";

/** Options of {@link linearRegression}. */
export interface LinearRegressionOptions<F extends string, L extends string> {
  /** Columns to predict from. Spark: `featuresCol`. */
  readonly features: readonly F[];
  /** Column to predict. Spark: `labelCol`. */
  readonly label: L;
  /** Penalty on the sum of the squared coefficients, as `alpha` of scikit-learn's `Ridge`. Default: 0. Spark: `regParam`, on another scale. */
  readonly ridge?: number;
}

/** Plain data of a {@link LinearModel}. */
export interface LinearModelData extends FeatureData {
  readonly kind: "linear-regression";
  /** In the order of the features. A vector has one for each entry. */
  readonly coefficients: readonly number[];
  readonly intercept: number;
}

/** Adds the column `prediction`. */
export interface LinearModel<F extends string = string>
  extends LinearModelData, Model<FeaturesAndLabel<F>, { readonly prediction: number }, LinearModelData> {}

const checkNames: OptionChecker<LinearRegressionOptions<string, string>> = mlOptionChecker<
  LinearRegressionOptions<string, string>
>({ features: true, label: true, ridge: true }, { foreign: { regParam } });

/**
 * Predicts a number as a weighted sum of columns, with the least squared error.
 *
 * ```ts
 * import { createContext } from "@tutti/dataset";
 * import { linearRegression } from "@tutti/dataset/ml";
 *
 * const tutti = createContext();
 * const flights = tutti.createDataFrame([
 *   { distance: 100, minutes: 40 },
 *   { distance: 200, minutes: 50 },
 *   { distance: 400, minutes: 70 },
 * ]);
 * const model = await linearRegression({ features: ["distance"], label: "minutes" }).fit(flights);
 * console.log(model.intercept.toFixed(3)); // => 30.000
 * await tutti.close();
 * ```
 */
export function linearRegression<const F extends string, const L extends string>(
  options: LinearRegressionOptions<F, L>,
): Estimator<FeaturesAndLabel<F, L>, LinearModel<F>> {
  checkNames("linearRegression", options);
  const { label, ridge = 0 } = options;
  const features = checkFeatures("linearRegression", options.features);
  checkRidge("linearRegression", ridge);
  const kind = "linear-regression";
  const modelOf = (list: FeatureList, coefficients: readonly number[], intercept: number): LinearModel<F> => {
    const data: LinearModelData = { kind, ...list, coefficients, intercept };
    return createModel(data, () => ({ prediction: linearColumn(list, data) }));
  };
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<LinearModel<F>> {
      const fitOptions = checkFitOptions("fit", given);
      return await withBlocks({ frame, features, numbers: [label] }, fitOptions, async (blocks) => {
        const moments = await readMoments(blocks);
        const coefficients = solveLeastSquares(moments, blocks.names.slice(0, -1), ridge);
        const { means } = moments;
        const intercept = coefficients.reduce(
          (rest, coefficient, index) => rest - coefficient * (means[index] as number),
          means.at(-1) as number,
        );
        return modelOf(blocks.list, coefficients, intercept);
      });
    },
    load(data: unknown): LinearModel<F> {
      const list = featuresOf(data, { kind, features });
      return modelOf(list, numbersOfFeatures(data, "coefficients", list), numberOf(data, "intercept"));
    },
  };
  return estimator as unknown as Estimator<FeaturesAndLabel<F, L>, LinearModel<F>>;
}

/** Solves the normal equations of columns that are scaled to length 1, so that units do not matter. The last column is the label. */
function solveLeastSquares({ products }: Moments, features: readonly string[], ridge: number): number[] {
  const size = features.length;
  const width = size + 1;
  const lengths = features.map((_, i) => Math.sqrt(products[i * width + i] as number));
  const constant = lengths.indexOf(0);
  if (constant >= 0 && ridge === 0) throw dependentColumn(features, constant);
  const scales = lengths.map((length) => (length === 0 ? 1 : length));
  const matrix = new Float64Array(size * size);
  const right = new Float64Array(size);
  for (const [i, scale] of scales.entries()) {
    for (let j = i; j < size; j += 1) {
      matrix[i * size + j] = (products[i * width + j] as number) / scale / (scales[j] as number);
    }
    matrix[i * size + i] = (matrix[i * size + i] as number) + ridge / scale / scale;
    right[i] = (products[i * width + size] as number) / scale;
  }
  const solution = solveSymmetric(matrix, right);
  if (!solution.isUnique) throw dependentColumn(features, solution.column);
  return Array.from(solution.values, (value, i) => value / (scales[i] as number));
}
