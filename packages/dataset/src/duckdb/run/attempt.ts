import type { QueryRun } from "../../frame/session/frame-engine.ts";
import type { FirstRows } from "../scan/first-rows.ts";

/** An assumption that makes a query cheaper. If it is wrong, the attempt fails. `retries.ts` describes each. */
export type Guess =
  | "fileStart"
  | "firstRows"
  | "narrowDecimals"
  | "finiteDoubles"
  | "dataRows"
  | "rewrites"
  | "extraValues"
  | "regularFiles";

export interface AttemptRun extends QueryRun {
  readonly attempt: Attempt;
}

/** One run of a query: the guesses that it may make, those that it has made, and whether it has delivered rows. */
export class Attempt {
  /** The rows of remote Parquet files on which the query tries to reach its limit. undefined: it reads all. */
  readonly firstRows: FirstRows | undefined;
  /** True once the program or a sink may have rows. No other attempt can follow then. */
  hasDelivered: boolean = false;
  readonly #allowed: readonly Guess[];
  readonly #made: Set<Guess> = new Set();

  constructor(allowed: readonly Guess[], firstRows?: FirstRows) {
    this.#allowed = allowed;
    this.firstRows = firstRows;
  }

  mayGuess(guess: Guess): boolean {
    return this.#allowed.includes(guess);
  }

  /** Makes a guess if it is allowed. False: the caller must take the form that is right for all input. */
  guess(guess: Guess): boolean {
    if (this.mayGuess(guess)) this.#made.add(guess);
    return this.#made.has(guess);
  }

  /** Without an argument: true if the attempt has made any guess. */
  hasGuessed(guess?: Guess): boolean {
    return guess === undefined ? this.#made.size > 0 : this.#made.has(guess);
  }

  /** Returns the following attempt. `wrong`: a guess that it must not make. */
  next(wrong?: Guess, firstRows: FirstRows | undefined = this.firstRows): Attempt {
    return new Attempt(
      this.#allowed.filter((guess) => guess !== wrong),
      firstRows,
    );
  }
}
