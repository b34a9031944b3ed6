import type { OptionChecker } from "../../base/option-checker.ts";
import { col, lit, when } from "../../frame/functions/core-functions.ts";
import { array, transform } from "../../frame/functions/special-functions.ts";
import { addColumns, checkModelData, createModelFrom, type ModelData } from "../create-model.ts";
import { doubleOf } from "../data/feature-columns.ts";
import { checkUnseen, labelIndex, labelsOf, readLabels, type Unseen } from "../data/read-labels.ts";
import type { Estimator, FitOptions, Model } from "../stage.ts";
import type { LabelOptions, LabelText, NullOf } from "./string-indexer.ts";
import { checkFitOptions, mlOptionChecker } from "../ml-options.ts";

/** Plain data of a {@link OneHotModel}. */
export interface OneHotModelData extends ModelData {
  readonly kind: "one-hot";
  readonly column: string;
  readonly output: string;
  /** Labels as texts. Those with an entry come first, in the order of the entries. */
  readonly labels: readonly string[];
}

/** Adds a vector for each label. */
export interface OneHotModel<C extends string, O extends string, U extends Unseen>
  extends
    OneHotModelData,
    Model<{ readonly [K in C]: LabelText }, { readonly [K in O]: readonly number[] | NullOf<U> }, OneHotModelData> {}

type EncoderOptions = LabelOptions<string, string, Unseen> & { readonly keepsLast?: boolean };

const checkNames: OptionChecker<EncoderOptions> = mlOptionChecker<EncoderOptions>(
  { column: true, output: true, unseen: true, keepsLast: true },
  { flags: ["keepsLast"], foreign: { dropLast: { remedy: "use keepsLast, which is the opposite" } } },
);

/**
 * Replaces labels by vectors with a 1 for the label and 0 for the others. The last label has only zeros, because its entry would depend on
 * the others. With `unseen: "other"`, the unseen labels have only zeros.
 */
export function oneHotEncoder<const C extends string, const O extends string, const U extends Unseen = "error">(
  options: LabelOptions<C, O, U> & {
    /** True if the last label has an entry, too. Default: false. Spark: the opposite of `dropLast`. */
    readonly keepsLast?: boolean;
  },
): Estimator<{ readonly [K in C]: LabelText }, OneHotModel<C, O, U>> {
  checkNames("oneHotEncoder", options);
  const { column, output, unseen = "error", keepsLast = false } = options;
  checkUnseen("oneHotEncoder", unseen);
  const kind = "one-hot";
  const modelOf = (labels: readonly string[]): OneHotModel<C, O, U> => {
    const count = labels.length + (unseen === "other" ? 1 : 0);
    const entries = array(
      ...Array.from({ length: Math.max(1, keepsLast ? count : count - 1) }, (_, entry) => lit(entry)),
    );
    return createModelFrom({ kind, column, output, labels }, (frame) => {
      // The index is a column of its own first, so that it is computed once for each row, and not for each entry.
      const index = col<number>(output);
      const vector = transform(entries, (entry) => when(entry.eq(index), doubleOf(1)).otherwise(doubleOf(0)));
      return addColumns(addColumns(frame, { [output]: labelIndex(column, labels, unseen) }), {
        [output]: when(index.isNotNull(), vector),
      });
    });
  };
  const estimator = {
    fit: async (frame: unknown, fitOptions: FitOptions = {}): Promise<OneHotModel<C, O, U>> =>
      modelOf(await readLabels(frame, { name: column, unseen }, checkFitOptions("fit", fitOptions))),
    load: (data: unknown): OneHotModel<C, O, U> => modelOf(labelsOf(checkModelData(data, { kind, column, output }))),
  };
  return estimator as unknown as Estimator<{ readonly [K in C]: LabelText }, OneHotModel<C, O, U>>;
}
