import { checkFraction } from "../../base/check-argument.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import type { Column } from "../../frame/column.ts";
import { shorten } from "../../base/shorten.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import { addClassesOfLogs, type ClassColumns } from "../data/class-columns.ts";
import { createModelFrom, featuresOf, numbersOf, numbersOfFeatures, type FeatureData } from "../create-model.ts";
import {
  checkFeatures,
  doubleOf,
  featureColumns,
  linearColumn,
  sumOfColumns,
  type FeatureList,
} from "../data/feature-columns.ts";
import { withBlocks } from "../data/feature-blocks.ts";
import { mergeMoments, type Moments } from "../kernels/moments.ts";
import { readClasses } from "../data/read-classes.ts";
import type { Estimator, FeaturesAndLabel, FitOptions, Model } from "../stage.ts";
import { checkFitOptions, mlOptionChecker } from "../ml-options.ts";

/**
 * How the features of a class are distributed. `counts`: numbers from 0 that add up, such as counts of words (multinomial). `normal`: any
 * numbers, with a normal distribution in each class.
 */
export type BayesFeatures = "counts" | "normal";

/** Options of {@link naiveBayes}. */
export interface NaiveBayesOptions<F extends string, L extends string> {
  readonly features: readonly F[];
  /** Column with the class, which is a boolean or a number. */
  readonly label: L;
  /** Spark: `modelType`. */
  readonly distribution: BayesFeatures;
  /**
   * Added to each count, so that a word which a class did not have is possible (`counts`), or the part of the largest variance that is added to
   * all (`normal`). Default: 1 and 1e-9.
   */
  readonly smoothing?: number;
}

/** Plain data of a {@link NaiveBayesModel}. */
export interface NaiveBayesModelData extends FeatureData {
  readonly kind: "naive-bayes";
  readonly distribution: BayesFeatures;
  /** Values of the label, in ascending order. */
  readonly classes: readonly number[];
  /** Logarithms of the share of rows of each class. */
  readonly priors: readonly number[];
  /** For each class: logarithms of the shares of the features (`counts`), or their means (`normal`). */
  readonly centers: readonly (readonly number[])[];
  /** For each class: variances of the features. Missing for `counts`. */
  readonly variances?: readonly (readonly number[])[];
}

/** Adds the probabilities of the classes, and the most probable class. */
export interface NaiveBayesModel<F extends string = string>
  extends NaiveBayesModelData, Model<FeaturesAndLabel<F>, ClassColumns, NaiveBayesModelData> {}

const checkNames: OptionChecker<NaiveBayesOptions<string, string>> = mlOptionChecker<NaiveBayesOptions<string, string>>(
  { features: true, label: true, distribution: true, smoothing: true },
);

/** Predicts classes as if the features did not depend on each other. It reads the rows once. */
export function naiveBayes<const F extends string, const L extends string>(
  options: NaiveBayesOptions<F, L>,
): Estimator<FeaturesAndLabel<F, L>, NaiveBayesModel<F>> {
  checkNames("naiveBayes", options);
  const { label, distribution } = options;
  const features = checkFeatures("naiveBayes", options.features);
  const given: unknown = distribution;
  if (given !== "counts" && given !== "normal")
    throw new DatasetError(
      "invalid-argument",
      `naiveBayes: distribution must be "counts" or "normal", got ${shorten(given)}`,
    );
  const { smoothing = distribution === "counts" ? 1 : 1e-9 } = options;
  checkFraction("naiveBayes: smoothing", smoothing, Infinity);
  const kind = "naive-bayes";
  const modelOf = (list: FeatureList, fitted: Omit<NaiveBayesModelData, keyof FeatureData | "distribution">) => {
    const data: NaiveBayesModelData = { kind, ...list, distribution, ...fitted };
    return createModelFrom<NaiveBayesModel<F>>(data, (frame) =>
      addClassesOfLogs(frame, logColumns(list, data), fitted.classes),
    );
  };
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<NaiveBayesModel<F>> {
      const fitOptions = checkFitOptions("fit", given);
      return await withBlocks({ frame, features, numbers: [label], isKept: true }, fitOptions, async (blocks) => {
        const classes = await readClasses(blocks);
        const { names } = blocks;
        const parts = await blocks.run("classMoments", { classes, names, areCounts: distribution === "counts" });
        const moments = classes.map((_, index) =>
          mergeMoments(
            parts.map((part) => part[index] as Moments),
            names.length,
          ),
        );
        const rowCount = moments.reduce((sum, one) => sum + one.rowCount, 0);
        const priors = moments.map((one) => Math.log(one.rowCount / rowCount));
        const fitted = distribution === "counts" ? fitCounts(moments, smoothing) : fitNormal(moments, names, smoothing);
        return modelOf(blocks.list, { classes, priors, ...fitted });
      });
    },
    load(data: unknown): NaiveBayesModel<F> {
      const list = featuresOf(data, { kind, features, ...{ distribution } });
      const { classes, centers, variances } = data as NaiveBayesModelData;
      const count = Array.isArray(classes) ? classes.length : 1;
      const listsOf = (lists: unknown): (readonly number[])[] =>
        Array.from({ length: count }, (_, index) => numbersOfFeatures(lists ?? {}, String(index), list));
      return modelOf(list, {
        classes: numbersOf(data, "classes", count),
        priors: numbersOf(data, "priors", count),
        centers: listsOf(centers),
        ...(distribution === "normal" ? { variances: listsOf(variances) } : {}),
      });
    },
  };
  return estimator as unknown as Estimator<FeaturesAndLabel<F, L>, NaiveBayesModel<F>>;
}

type FittedClasses = Pick<NaiveBayesModelData, "centers" | "variances">;

function fitCounts(moments: readonly Moments[], smoothing: number): FittedClasses {
  const centers = moments.map(({ means, rowCount }) => {
    const sums = Array.from(means.subarray(0, -1), (mean) => mean * rowCount + smoothing);
    const total = sums.reduce((all, sum) => all + sum, 0);
    return sums.map((sum) => Math.log(sum / total));
  });
  return { centers };
}

function fitNormal(moments: readonly Moments[], names: readonly string[], smoothing: number): FittedClasses {
  const width = names.length;
  const variancesOf = ({ rowCount, products }: Moments): number[] =>
    Array.from({ length: width - 1 }, (_, i) => (products[i * width + i] as number) / rowCount);
  const added = smoothing * variancesOf(mergeMoments(moments, width)).reduce((a, b) => Math.max(a, b), 0);
  const variances = moments.map((one) => variancesOf(one).map((variance) => variance + added));
  const constant = variances.map((own) => own.indexOf(0)).find((index) => index >= 0);
  if (constant !== undefined)
    throw new DatasetError(
      "invalid-value",
      `column ${JSON.stringify(names[constant])} has zero variance within a class; remove it from the features, or set smoothing above 0`,
    );
  return { centers: moments.map(({ means }) => [...means.subarray(0, -1)]), variances };
}

/** Returns the logarithm of each class's probability, without the factor that all have. */
function logColumns(list: FeatureList, { priors, centers, variances }: NaiveBayesModelData): Column<number>[] {
  const columns = featureColumns(list);
  return priors.map((prior, index) => {
    const center = centers[index] as readonly number[];
    const spread = variances?.[index];
    if (spread === undefined) return linearColumn(list, { coefficients: center, intercept: prior });
    const constant = spread.reduce((sum, variance) => sum - Math.log(2 * Math.PI * variance) / 2, prior);
    const distances = columns.map((column, i) => {
      const difference = column.minus(doubleOf(center[i] as number));
      return difference.times(difference).times(doubleOf(-0.5 / (spread[i] as number)));
    });
    return sumOfColumns([doubleOf(constant), ...distances]);
  });
}
