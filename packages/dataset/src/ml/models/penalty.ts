import { type ForeignOption } from "@tutti/stdx";
import { checkFraction } from "../../base/check-argument.ts";
import { DatasetError, invalidArgument } from "../../base/dataset-error.ts";
import { checkRidge } from "../create-model.ts";
import type { Blocks } from "../data/blocks.ts";
import { addArrays } from "../kernels/vector-math.ts";

/** The elastic net of linear and logistic regression. The options have the meanings and the defaults of Spark. */
export interface PenaltyOptions {
  /**
   * Strength of the penalty, instead of `ridge`. The model minimizes its mean loss plus
   * `penalty * (lassoShare * Σ|w| + (1 - lassoShare) * Σw² / 2)`. In `linearRegression`, the loss is half the squared
   * error, and `Σw²` is divided by the standard deviation of the label. Default: 0. Spark: `regParam`.
   */
  readonly penalty?: number;
  /**
   * Share of the L1 penalty, which sets coefficients to 0: from 0 (ridge) to 1 (lasso). Default: 0. Spark:
   * `elasticNetParam`.
   */
  readonly lassoShare?: number;
  /**
   * True if `penalty` applies to each coefficient times the standard deviation of its feature, so that units do not
   * matter. Default: true. Spark: `standardization`. scikit-learn does not standardize.
   */
  readonly isStandardized?: boolean;
}

export interface AnyPenalty extends PenaltyOptions {
  readonly ridge?: number;
}

const lassoOption: ForeignOption<AnyPenalty> = {
  use: "lassoShare",
};

/** The options of Spark and scikit-learn. To ignore them would fit another model. */
export const foreignPenalties: Readonly<Record<string, ForeignOption<AnyPenalty>>> = {
  regParam: {
    remedy: "use penalty",
  },
  elasticNetParam: lassoOption,
  l1_ratio: lassoOption,
};

/**
 * Checks the options, and returns those that apply: either `ridge`, which is 0 for no penalty at all, or the other
 * three.
 */
export function checkPenalty(operation: string, options: AnyPenalty): AnyPenalty {
  const { ridge = 0, penalty, lassoShare = 0, isStandardized = true } = options;
  checkRidge(operation, ridge);
  checkFraction(`${operation}: lassoShare`, lassoShare, 1);
  if (penalty === undefined) {
    const other = (["lassoShare", "isStandardized"] as const).find((name) => options[name] !== undefined);
    if (other === undefined) return { ridge };
    throw invalidArgument(`${operation}: ${other} requires the option penalty, the strength of the elastic net`);
  }
  checkFraction(`${operation}: penalty`, penalty, Infinity);
  if (penalty === 0) return { ridge };
  if (ridge === 0) return { penalty, lassoShare, isStandardized };
  throw new DatasetError(
    "invalid-argument",
    `${operation}: only one of ridge and penalty may be above 0, got ${ridge} and ${penalty}; penalty includes a ridge unless lassoShare is 1`,
  );
}

/**
 * A coefficient `w` adds `lasso * |w| + ridge * w² / 2` to the loss of all rows. Each array has a number for each
 * feature.
 */
export interface Penalties {
  readonly lassos: Float64Array;
  readonly ridges: Float64Array;
}

/** The spread of the training data. */
export interface PenaltyScale {
  /** Sum of the weights of the rows. */
  readonly total: number;
  /** Weighted sums of the squared distances from the mean, for each feature. */
  readonly squares: Float64Array;
  /** The same for the label. 0: the label is a class or constant. */
  readonly labelSquares: number;
  /** Turns the sums into variances. */
  readonly divisor: number;
}

export function penaltiesOf(options: AnyPenalty, { total, squares, labelSquares, divisor }: PenaltyScale): Penalties {
  const { ridge = 0, penalty = 0, lassoShare = 0, isStandardized = false } = options;
  const deviationOf = (sum: number): number => (divisor > 0 && sum > 0 ? Math.sqrt(sum / divisor) : 1);
  const units = squares.map((sum) => (isStandardized ? deviationOf(sum) : 1));
  return {
    lassos: units.map((unit) => total * penalty * lassoShare * unit),
    ridges: units.map((unit) => ridge + (total * penalty * (1 - lassoShare) * unit * unit) / deviationOf(labelSquares)),
  };
}

/**
 * Spark uses the variances of the population for a linear regression with at most this many features, and otherwise
 * those of a sample.
 */
const populationWidthMax = 4096;

/**
 * Returns the penalties, and reads the statistics of the label and the weights if they need them. Classes have no
 * `labelMean`.
 */
export async function readPenalties(
  blocks: Blocks,
  options: AnyPenalty,
  { total, squares, labelMean }: Pick<PenaltyScale, "total" | "squares"> & { readonly labelMean?: number | undefined },
): Promise<Penalties> {
  if (options.penalty === undefined) return penaltiesOf(options, { total, squares, labelSquares: 0, divisor: total });
  const isLinear = labelMean !== undefined;
  const [weightSquares = 0, labelSquares = 0] = addArrays(await blocks.run("labelSquares", { mean: labelMean ?? 0 }));
  const divisor = isLinear && squares.length <= populationWidthMax ? total : total - weightSquares / total;
  return penaltiesOf(options, { total, squares, labelSquares: isLinear ? labelSquares : 0, divisor });
}
