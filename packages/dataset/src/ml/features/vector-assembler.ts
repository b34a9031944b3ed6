import type { OptionChecker } from "../../base/option-checker.ts";
import { array } from "../../frame/functions/special-functions.ts";
import { createTransformer } from "../create-model.ts";
import { checkFeatures, featureInputs, numberColumn } from "../data/feature-columns.ts";
import type { LabelValue, Transformer } from "../stage.ts";
import { arrayOf, doubleType } from "../../plan/data-type.ts";
import { kernelOf } from "../steps/step.ts";
import { mlOptionChecker } from "../ml-options.ts";

interface AssemblerOptions {
  readonly features: readonly string[];
  readonly output: string;
}

const checkNames: OptionChecker<AssemblerOptions> = mlOptionChecker<AssemblerOptions>({ features: true, output: true });

/** Joins columns of numbers to a vector, for a file or another program. Estimators take the columns themselves, too. */
export function vectorAssembler<const F extends string, const O extends string>({
  features,
  output,
}: {
  readonly features: readonly F[];
  /** Name of the new column. */
  readonly output: O;
}): Transformer<{ readonly [K in F]: LabelValue }, { readonly [K in O]: readonly number[] }>;
export function vectorAssembler(options: AssemblerOptions): unknown {
  const { features, output } = checkNames("vectorAssembler", options);
  const names = checkFeatures("vectorAssembler", features);
  return createTransformer(() => [
    {
      kernel: kernelOf("assemble", undefined),
      inputs: featureInputs({ features: names }),
      output,
      type: arrayOf(doubleType),
      size: names.length,
      isSmall: true,
      expressions: () => [array(...names.map(numberColumn))],
    },
  ]);
}
