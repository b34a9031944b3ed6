import type { Shape } from "../columns/column-types.ts";
import type { DataFrame, QueryOptions } from "../data-frame.ts";

/** Statistics of a frame. Some return a number at once, others a frame. */
export interface FrameStatistics<S extends Shape> {
  /** Returns Pearson's correlation; null: it is undefined. */
  corr(a: keyof S & string, b: keyof S & string, options?: QueryOptions): Promise<number | null>;
  /** Returns the sample covariance; null: it is undefined. */
  cov(a: keyof S & string, b: keyof S & string, options?: QueryOptions): Promise<number | null>;
  /** Returns exact quantiles of a column. `shares` are from 0 to 1. */
  approxQuantile(name: keyof S & string, shares: readonly number[], options?: QueryOptions): Promise<number[]>;
  /**
   * Counts how often values of two columns occur together. Returns a row for each value of `a`, and a column for each
   * value of `b`.
   */
  crosstab(a: keyof S & string, b: keyof S & string, options?: QueryOptions): Promise<DataFrame>;
  /** Returns the values that occur in more than this share of the rows, as arrays. */
  freqItems(
    names: readonly (keyof S & string)[],
    support?: number,
    options?: QueryOptions,
  ): Promise<Record<string, unknown[]>>;
  /** Samples each stratum with its own fraction. Strata without a fraction are omitted. */
  sampleBy(
    name: keyof S & string,
    fractions: ReadonlyMap<string | number | bigint | boolean, number>,
    seed?: number,
  ): DataFrame<S>;
}
