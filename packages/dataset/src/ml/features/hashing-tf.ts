import { kinds } from "@tutti/stdx";
import { checkArguments } from "../../base/call-checks.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import { checkColumnNames } from "../data/feature-columns.ts";
import { vectorOutput, type SparseOptions, type VectorOf } from "../data/vector-output.ts";
import { mlOptionChecker } from "../ml-options.ts";
import type { Transformer } from "../stage.ts";
import { kernelOf } from "../steps/step.ts";
import type { WordOptions } from "./stop-words.ts";
import { createSettingsStage } from "./settings-stage.ts";

/** Options of {@link hashingTf}. */
export interface HashingOptions<C extends string, O extends string, S extends boolean = false>
  extends WordOptions<C, O>, SparseOptions<S> {
  /**
   * Number of entries of the vectors, at most 2^24. Default: 2^18. Spark: `numFeatures`. scikit-learn: `n_features`.
   */
  readonly size?: number;
  /** True to scale each vector to length 1. Default: false, as in Spark. scikit-learn: `norm="l2"`. */
  readonly isNormalized?: boolean;
}

type AnyOptions = HashingOptions<string, string, boolean>;

const sizeMax = 2 ** 24;

const checkNames: OptionChecker<AnyOptions> = mlOptionChecker<AnyOptions>({
  column: kinds.text,
  output: kinds.text,
  size: kinds.count(1, sizeMax),
  isNormalized: kinds.flag,
  isSparse: kinds.flag,
});

/**
 * Counts words in the entries that their hashes choose, without a vocabulary. The entries are those of scikit-learn's
 * `HashingVectorizer` with `alternate_sign=False`. Spark's `HashingTF` chooses other entries.
 */
export function hashingTf<const C extends string, const O extends string, const S extends boolean = false>(
  options: HashingOptions<C, O, S>,
): Transformer<{ readonly [K in C]: readonly string[] }, { readonly [K in O]: VectorOf<S> }> {
  checkArguments("hashingTf", arguments, 1);
  const { column, output, size = 2 ** 18, isNormalized = false, isSparse } = checkNames("hashingTf", options);
  checkColumnNames("hashingTf", { column, output });
  const kernel = kernelOf("hashing", { size, isNormalized });
  return createSettingsStage(
    {
      operation: "hashingTf",
      kind: "hashing-tf",
      settings: { size, isNormalized },
      recreate: (saved) => hashingTf({ ...options, ...saved }),
    },
    { kernel, inputs: [{ name: column, kind: "words" }], output, ...vectorOutput(size, isSparse), isSmall: false },
  );
}
