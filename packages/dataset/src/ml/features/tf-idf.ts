import { checkCount } from "../../base/check-argument.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import type { DataFrame } from "../../frame/data-frame.ts";
import { planOf } from "../../frame/frame-plan.ts";
import { arrayDistinct, explode } from "../../frame/functions/collection-functions.ts";
import { col } from "../../frame/functions/core-functions.ts";
import { udf } from "../../frame/functions/udf.ts";
import { t } from "../../frame/schema.ts";
import { checkModelData, createModel, numbersOf, type ModelData } from "../create-model.ts";
import { labelsOf } from "../data/read-labels.ts";
import { emptyFrame } from "../data/read-moments.ts";
import type { Estimator, FitOptions, Model } from "../stage.ts";
import { checkFitOptions, mlOptionChecker } from "../ml-options.ts";

/** Options of {@link tfIdf}. */
export interface TfIdfOptions<C extends string, O extends string> {
  /** Column with arrays of words, such as `tokenizer` adds. */
  readonly column: C;
  /** Name of the new column, with a vector. */
  readonly output: O;
  /** Maximum number of words that count: those that are in most rows. The vectors have as many entries. Default: 1000. Spark: `vocabSize`. */
  readonly wordsMax?: number;
}

/** Plain data of a {@link TfIdfModel}. */
export interface TfIdfModelData extends ModelData {
  readonly kind: "tf-idf";
  readonly column: string;
  readonly output: string;
  /** The words, in the order of the entries. */
  readonly words: readonly string[];
  /** A weight for each word. Rare words have more. */
  readonly weights: readonly number[];
}

/** Adds a vector for each list of words. */
export interface TfIdfModel<C extends string, O extends string>
  extends
    TfIdfModelData,
    Model<{ readonly [K in C]: readonly string[] }, { readonly [K in O]: readonly number[] }, TfIdfModelData> {}

const checkNames: OptionChecker<TfIdfOptions<string, string>> = mlOptionChecker<TfIdfOptions<string, string>>({
  column: true,
  output: true,
  wordsMax: true,
});

/**
 * Turns lists of words into vectors: how often each word occurs, times its weight, scaled to length 1. The weight of a word that is in
 * `n` of `N` rows is `ln((1 + N) / (1 + n)) + 1`, as in scikit-learn. The model computes the
 * vectors in this process.
 */
export function tfIdf<const C extends string, const O extends string>(
  options: TfIdfOptions<C, O>,
): Estimator<{ readonly [K in C]: readonly string[] }, TfIdfModel<C, O>> {
  checkNames("tfIdf", options);
  const { column, output, wordsMax = 1000 } = options;
  checkCount("tfIdf: wordsMax", wordsMax);
  const kind = "tf-idf";
  const modelOf = (words: readonly string[], weights: readonly number[]): TfIdfModel<C, O> =>
    createModel({ kind, column, output, words, weights }, () => {
      const weigh = udf([t.array(t.string)], t.array(t.double), weigher(words, weights));
      return { [output]: weigh(col<readonly string[]>(column)) };
    });
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<TfIdfModel<C, O>> {
      const { signal } = checkFitOptions("fit", given);
      planOf("fit", frame);
      const lists = (frame as DataFrame).select(col<readonly string[]>(column).as("words"));
      const rowCount = await lists.count(signal && { signal });
      const counts = lists
        .select(explode(arrayDistinct(col<readonly string[]>("words"))).as("word"))
        .groupBy("word")
        .count();
      const most = await counts
        .orderBy((c) => [c.count.desc(), c.word])
        .limit(wordsMax)
        .collect(signal && { signal });
      if (most.length === 0) throw emptyFrame([column]);
      const inOrder = most.toSorted((a, b) => (a.word < b.word ? -1 : 1));
      return modelOf(
        inOrder.map(({ word }) => word),
        inOrder.map(({ count }) => Math.log((1 + rowCount) / (1 + Number(count))) + 1),
      );
    },
    load(data: unknown): TfIdfModel<C, O> {
      const words = labelsOf(checkModelData(data, { kind, column, output }), "words");
      return modelOf(words, numbersOf(data, "weights", words.length));
    },
  };
  return estimator as unknown as Estimator<{ readonly [K in C]: readonly string[] }, TfIdfModel<C, O>>;
}

/** Returns the function that turns a list of words into a vector. Expressions would compare each word of a row with all others. */
function weigher(words: readonly string[], weights: readonly number[]): (found: readonly string[]) => number[] {
  const entries = new Map(words.map((word, entry) => [word, entry]));
  return function tfIdf(found) {
    const vector = new Array<number>(words.length).fill(0);
    for (const word of found) {
      const entry = entries.get(word);
      if (entry !== undefined) vector[entry] = (vector[entry] as number) + (weights[entry] as number);
    }
    const length = Math.sqrt(vector.reduce((sum, value) => sum + value * value, 0));
    // A row without any of the words stays at 0.
    return length === 0 ? vector : vector.map((value) => value / length);
  };
}
