import { warnOnce } from "@tutti/stdx";
import { warnUnconverged } from "../../base/convergence.ts";
import type { Blocks } from "../data/blocks.ts";
import type { FeatureBlocks } from "../data/feature-blocks.ts";
import { emptyFrame } from "../data/read-moments.ts";
import type { Loss } from "../kernels/gradient.ts";
import { mergeSpreads } from "../kernels/spreads.ts";
import { addArrays } from "../kernels/vector-math.ts";
import { separatedLoss, separatedText } from "./fit-classes.ts";
import { minimizeLoss, type LossAt } from "./minimize-loss.ts";

export interface GradientSettings {
  /** The function that users call, for warnings. */
  readonly operation: string;
  readonly loss: Loss;
  readonly classes: readonly number[];
  readonly ridge: number;
  readonly rounds?: number | undefined;
  readonly tolerance?: number | undefined;
}

/** A list of coefficients and an intercept for each score. */
export interface LinearFit {
  readonly coefficients: readonly (readonly number[])[];
  readonly intercepts: readonly number[];
  readonly hasConverged: boolean;
}

/** Fits a linear model by L-BFGS. A round takes time in proportion to the entries that are not 0. */
export async function fitByGradient(blocks: FeatureBlocks, settings: GradientSettings): Promise<LinearFit> {
  const converted = blocks.isSparse ? undefined : blocks.map("sparse", undefined).keep();
  try {
    return await fitSparse(converted ?? blocks, blocks.names, settings);
  } finally {
    converted?.release();
  }
}

async function fitSparse(blocks: Blocks, names: readonly string[], settings: GradientSettings): Promise<LinearFit> {
  const { operation, loss, classes, ridge, rounds = 1000, tolerance = 1e-10 } = settings;
  const featureCount = names.length - 1;
  const scoreCount = loss === "softmax" ? classes.length : 1;
  const { weights, means, squares } = mergeSpreads(await blocks.run("spreads", { featureCount, classes: undefined }));
  const [total = 0] = weights;
  if (total === 0) throw emptyFrame(names);
  // The search is on centered features, scaled by the second derivatives at 0. Constant features keep the coefficient 0.
  const bend = loss === "squares" ? 1 : 1 / Math.max(4, scoreCount);
  const scales = squares.map((sum) => (sum === 0 ? 0 : 1 / Math.sqrt(bend * sum + ridge)));
  const interceptScale = 1 / Math.sqrt(bend * total);
  const last = featureCount * scoreCount;
  const coefficientsAt = (point: Float64Array): Float64Array => {
    const coefficients = new Float64Array(point.length);
    for (let k = 0; k < scoreCount; k += 1) {
      let intercept = (point[last + k] as number) * interceptScale;
      for (let i = 0, at = k; i < featureCount; i += 1, at += scoreCount) {
        coefficients[at] = (point[at] as number) * (scales[i] as number);
        intercept -= (coefficients[at] as number) * (means[i] as number);
      }
      coefficients[last + k] = intercept;
    }
    return coefficients;
  };
  const lossAt = async (point: Float64Array): Promise<LossAt> => {
    const coefficients = coefficientsAt(point);
    const sums = addArrays(await blocks.run("gradient", { loss, classes, scoreCount, coefficients }));
    let penalty = 0;
    for (let k = 0; k < scoreCount; k += 1) {
      const errors = sums[last + k] as number;
      for (let i = 0, at = k; i < featureCount; i += 1, at += scoreCount) {
        const own = coefficients[at] as number;
        penalty += (ridge * own * own) / 2;
        sums[at] = ((sums[at] as number) + ridge * own - errors * (means[i] as number)) * (scales[i] as number);
      }
      sums[last + k] = errors * interceptScale;
    }
    return { point, loss: (sums.at(-1) as number) + penalty, gradient: sums.subarray(0, -1) };
  };
  const lossMin = ridge === 0 && loss !== "squares" ? separatedLoss * total : 0;
  const found = await minimizeLoss(new Float64Array(last + scoreCount), { lossAt, rounds, tolerance, lossMin });
  const hasConverged = found.hasConverged && found.loss >= lossMin;
  if (found.loss < lossMin) warnOnce("TUTTI_NOT_CONVERGED", `${operation} did not converge: ${separatedText(names)}`);
  else if (!hasConverged && found.roundCount < rounds)
    warnUnconverged(
      operation,
      found.roundCount,
      `rounding errors stopped it; center the features with standardScaler, or raise ${loss === "squares" ? "ridge" : "tolerance"}`,
    );
  else if (!hasConverged)
    warnUnconverged(
      operation,
      found.roundCount,
      loss === "squares" ? "raise ridge" : "raise ridge, rounds or tolerance",
    );
  const all = coefficientsAt(found.point);
  const intercepts = [...all.subarray(last)];
  const coefficients = intercepts.map((_, k) =>
    Array.from(means, (_mean, i) => (all[i * scoreCount + k] as number) + 0),
  );
  return { coefficients, intercepts, hasConverged };
}
