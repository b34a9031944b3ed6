import { checkCount, checkFraction, checkSeed } from "../../base/check-argument.ts";
import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { OptionChecker } from "../../base/option-checker.ts";
import { checkModelData, createModelFrom, numbersOf, type ModelData } from "../create-model.ts";
import { withBlocks } from "../data/feature-blocks.ts";
import { findFactors } from "./find-factors.ts";
import { numberRatings, readIds, type RatingId } from "./read-ratings.ts";
import { addRatings } from "./rating-column.ts";
import type { Estimator, FitOptions, LabelValue, Model } from "../stage.ts";
import { checkFitOptions, mlOptionChecker } from "../ml-options.ts";

/** Options of {@link als}. */
export interface AlsOptions<U extends string, I extends string, R extends string> {
  /** Columns with the ids of users and items: texts or numbers. */
  readonly user: U;
  readonly item: I;
  /** Column with the rating; with `alpha`, a count. */
  readonly rating: R;
  /** Number of factors that describe each user and item. Default: 10. */
  readonly rank?: number;
  /** Number of rounds. Each finds the users' factors and then the items'. After ten, one start in ten is still far from the best factors. Default: 20. Spark: `maxIter`. */
  readonly rounds?: number;
  /** Penalty on the squares of the factors, above 0, times the number of ratings. Default: 0.1. Spark: `regParam`. */
  readonly ridge?: number;
  /**
   * For counts instead of ratings (implicit feedback), such as how often a user has played a song. Predicts from 0 to 1 whether a user
   * likes an item, and each unit of a count adds this confidence. Spark: `implicitPrefs` and `alpha`.
   */
  readonly alpha?: number;
  /** The same seed and rows give the same factors, apart from rounding. Default: 0. */
  readonly seed?: number;
}

/** Plain data of an {@link AlsModel}. */
export interface AlsModelData extends ModelData {
  readonly kind: "als";
  readonly user: string;
  readonly item: string;
  readonly users: readonly RatingId[];
  readonly items: readonly RatingId[];
  /** In the order of the users and the items. The rating of a pair is the sum of the products of its factors. */
  readonly userFactors: readonly (readonly number[])[];
  readonly itemFactors: readonly (readonly number[])[];
  /** Squared errors and penalties after each round. They never rise. */
  readonly costs: readonly number[];
}

type Pairs<U extends string, I extends string> = { readonly [K in U | I]: string | number | bigint };

/** Adds the column `prediction`, the rating of a pair. NULL if the user or the item is unknown. */
export interface AlsModel<U extends string = string, I extends string = string>
  extends AlsModelData, Model<Pairs<U, I>, { readonly prediction: number | null }, AlsModelData> {
  /** Returns the items with the highest predictions for a user, also those that the user has rated. Empty: the user is unknown. */
  recommend(user: RatingId, count?: number): readonly { readonly item: RatingId; readonly prediction: number }[];
}

const defaultRidge = 0.1;

const checkNames: OptionChecker<AlsOptions<string, string, string>> = mlOptionChecker<
  AlsOptions<string, string, string>
>(
  { user: true, item: true, rating: true, rank: true, rounds: true, ridge: true, alpha: true, seed: true },
  { foreign: { regParam: { use: "ridge", isHarmful: (value) => ![0, defaultRidge].includes(Number(value)) } } },
);

/** Recommends items to users by the ratings of users with a similar taste: alternating least squares. */
export function als<const U extends string, const I extends string, const R extends string>(
  options: AlsOptions<U, I, R>,
): Estimator<Pairs<U, I> & { readonly [K in R]: LabelValue }, AlsModel<U, I>> {
  checkNames("als", options);
  const { user, item, rating, rank = 10, rounds = 20, ridge = defaultRidge, alpha, seed = 0 } = options;
  checkSeed("als", seed);
  checkCount("als: rounds", rounds, 1);
  checkCount("als: rank", rank, 1);
  checkFraction("als: alpha", alpha ?? 0, Infinity);
  if (!(ridge > 0 && ridge < Infinity))
    throw new DatasetError("invalid-argument", `als: ridge must be a finite positive number, got ${shorten(ridge)}`);
  const kind = "als";
  const modelOf = (fitted: Omit<AlsModelData, "kind" | "user" | "item">): AlsModel<U, I> => {
    const data: AlsModelData = { kind, user, item, ...fitted };
    const model = createModelFrom<AlsModel<U, I>>(data, (frame) => addRatings(frame, data));
    return Object.freeze({ ...model, recommend: (id: RatingId, count?: number) => recommend(data, id, count) });
  };
  const estimator = {
    async fit(frame: unknown, given?: FitOptions): Promise<AlsModel<U, I>> {
      const fitOptions = checkFitOptions("fit", given);
      const users = await readIds(frame, user, fitOptions);
      const items = await readIds(frame, item, fitOptions);
      const read = { frame: numberRatings(frame, { user, item, rating }), numbers: ["user", "item", "rating"] };
      return await withBlocks({ ...read, isKept: true }, fitOptions, async (blocks) => {
        const counts = { userCount: users.length, itemCount: items.length };
        return modelOf({
          users,
          items,
          ...(await findFactors(blocks, { ...counts, rank, rounds, ridge, alpha, seed })),
        });
      });
    },
    load(data: unknown): AlsModel<U, I> {
      const given = checkModelData(data, { kind, user, item });
      const { users, items, userFactors, itemFactors, costs } = given as unknown as AlsModelData;
      const factorsOf = (lists: unknown, ids: unknown): (readonly number[])[] => {
        if (!Array.isArray(ids) || ids.length === 0)
          throw new DatasetError(
            "invalid-argument",
            `load: users and items must be arrays of ids, got ${shorten(ids)}`,
          );
        return ids.map((_, index) => numbersOf(lists ?? {}, String(index), rank));
      };
      return modelOf({
        ...{ users, items },
        userFactors: factorsOf(userFactors, users),
        itemFactors: factorsOf(itemFactors, items),
        costs: numbersOf(given, "costs", Array.isArray(costs) ? costs.length : 1),
      });
    },
  };
  return estimator as unknown as Estimator<Pairs<U, I> & { readonly [K in R]: LabelValue }, AlsModel<U, I>>;
}

function recommend(
  { users, items, userFactors, itemFactors }: AlsModelData,
  user: RatingId,
  count: number = 10,
): ReturnType<AlsModel["recommend"]> {
  checkCount("recommend: count", count);
  const own = userFactors[users.indexOf(user)];
  if (own === undefined) return [];
  return items
    .map((item, index) => {
      const factors = itemFactors[index] as readonly number[];
      return { item, prediction: own.reduce((sum, value, i) => sum + value * (factors[i] as number), 0) };
    })
    .toSorted((a, b) => b.prediction - a.prediction)
    .slice(0, count);
}
