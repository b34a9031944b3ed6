import { kinds } from "@tutti/stdx";
import { checkArguments } from "../../base/call-checks.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import { checkColumnNames, checkFeatures } from "../data/feature-columns.ts";
import type { VectorOf } from "../data/vector-output.ts";
import { mlOptionChecker } from "../ml-options.ts";
import type { FeaturesAndLabel, Transformer } from "../stage.ts";
import { kernelOf } from "../steps/step.ts";
import { createSettingsStage, decodeNumber, encodeNumber } from "./settings-stage.ts";
import { assemblingStep, type VectorAssemblerOptions } from "./vector-assembler.ts";

/** Options of {@link normalizer}. */
export interface NormalizerOptions<
  F extends string,
  O extends string,
  S extends boolean = false,
> extends VectorAssemblerOptions<F, O, S> {
  /**
   * The norm, from 1 (the sum of the absolute entries) to `Infinity` (the largest one). Default: 2. Spark: `p`.
   * scikit-learn: `norm`.
   */
  readonly p?: number;
}

type AnyOptions = NormalizerOptions<string, string, boolean>;

const operation = "normalizer";

const checkNames: OptionChecker<AnyOptions> = mlOptionChecker<AnyOptions>({
  features: true,
  output: kinds.text,
  p: kinds.number(1),
  isSparse: kinds.flag,
});

/**
 * Joins the features of each row to a vector, and scales it to the norm 1. A vector of zeros stays as it is. The result
 * is NULL if an entry is NULL or NaN. Spark and scikit-learn: `Normalizer`.
 */
export function normalizer<const F extends string, const O extends string, const S extends boolean = false>(
  options: NormalizerOptions<F, O, S>,
): Transformer<FeaturesAndLabel<F>, { readonly [K in O]: VectorOf<S> }> {
  checkArguments("normalizer", arguments, 1);
  const { output, p = 2, isSparse = false } = checkNames(operation, options);
  const features = checkFeatures(operation, options.features);
  checkColumnNames(operation, { output });
  const joining = assemblingStep({ features, output, isSparse });
  return createSettingsStage(
    {
      operation,
      kind: "normalizer",
      settings: { p: encodeNumber(p) },
      recreate: (saved) => normalizer({ ...options, p: decodeNumber(saved["p"]) }),
    },
    { ...joining, isStrict: true },
    {
      kernel: kernelOf("normalize", { p }),
      inputs: [{ name: output, kind: "vector" }],
      output,
      type: joining.type,
      isSmall: false,
    },
  );
}
