/** A wrong result of a release that a later one corrects. */
export interface Correction {
  /** Shows why the recorded result was wrong. That Spark has another convention is not a reason. */
  readonly reason: string;
  /** The lines that `results.long.test.ts` reports for it. */
  readonly differences: readonly string[];
}

export const corrections: readonly Correction[] = [];
