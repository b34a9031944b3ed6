// The reasons for another attempt of a query. None of them changes its meaning.
import { detailOf, messageOf } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { fromEngine } from "../connection/engine-error.ts";
import type { Attempt, Guess } from "./attempt.ts";
import type { QueryInputs } from "./query-inputs.ts";

/** Ends an attempt whose part of the input has too few rows for the query's limit. */
export class TooFewRows extends Error {}

export interface Failure {
  readonly thrown: unknown;
  readonly attempt: Attempt;
  /** undefined: the statement is that of a task or a stream, whose inputs are fixed. */
  readonly inputs: QueryInputs | undefined;
}

export interface Retry {
  readonly name: Guess | "replacedFiles";
  /** The maximum number of further attempts for this reason. */
  readonly limit: number;
  /** True if a query with JavaScript functions may make the guess, although another attempt calls them again. */
  readonly repeatsFunctions?: true;
  /** True if the next attempt lists its files and opens its tables again. */
  readonly reopens?: true;
  /** Returns the next attempt. undefined: the failure has another cause. */
  readonly next: (failure: Failure) => Attempt | undefined | Promise<Attempt | undefined>;
}

/** Returns a retry without a guess, for the errors that show it to be wrong. */
function without(name: Guess, isRefuted: (thrown: unknown) => boolean): Retry {
  const next: Retry["next"] = ({ thrown, attempt }) =>
    attempt.hasGuessed(name) && isRefuted(thrown) ? attempt.next(name) : undefined;
  return { name, limit: 1, next };
}

/** The same for a guess that the SQL checks itself. */
function withoutGuarded(name: "dataRows" | "finiteDoubles"): Retry {
  return without(name, (thrown) => detailOf(fromEngine(thrown), "wrong-guess")?.guess === name);
}

function engineMessageOf(thrown: unknown): string {
  return messageOf(thrown instanceof DatasetError ? thrown.cause : thrown);
}

const tooNarrow =
  /^Out of Range Error: (?:Overflow in \w+ of DECIMAL\(\d+\)|Needed scale \d+)|^Conversion Error: Casting value .* to type DECIMAL\(38,\d+\) failed/;
const badValue = /^(?:Conversion|Invalid Input|Out of Range) Error: /;

/** The first row that explains a failure decides the next attempt. */
export const retries: readonly Retry[] = [
  // The start of a remote text file has enough rows. Its last row may be cut, so any error counts.
  without("fileStart", () => true),
  // The first row groups of remote Parquet files have enough rows. Otherwise four times as many may.
  {
    name: "firstRows",
    limit: 32,
    reopens: true,
    next({ thrown, attempt }) {
      const { countMin = 0, count = 0 } = attempt.firstRows ?? {};
      const more = { countMin: 4 * Math.max(1, countMin, count) };
      return thrown instanceof TooFewRows ? attempt.next(undefined, more) : undefined;
    },
  },
  // Decimals of up to 18 digits give results that fit into 64 bits.
  without("narrowDecimals", (thrown) => tooNarrow.test(engineMessageOf(thrown))),
  // The doubles of a write of JSON need no quotes, as NaN does.
  withoutGuarded("finiteDoubles"),
  // A column of CSV that the sample always fills shows that no later row is empty or a header.
  withoutGuarded("dataRows"),
  // The statistics are right. Otherwise a rewritten plan may keep many values that cannot spill.
  { ...without("rewrites", (thrown) => fromEngine(thrown).code === "out-of-memory"), repeatsFunctions: true },
  // No value fails that the SQL computes only so that the engine plans it faster.
  without("extraValues", (thrown) => badValue.test(engineMessageOf(thrown))),
  // Text files need no copy and no larger buffers. Each attempt knows a further trait of some file.
  {
    name: "regularFiles",
    limit: 10_000,
    repeatsFunctions: true,
    next: async ({ thrown, attempt, inputs }) =>
      (await inputs?.learnFrom(thrown, attempt)) === true ? attempt.next() : undefined,
  },
  // This is no guess: a writer has removed files of a table since the query opened it.
  {
    name: "replacedFiles",
    limit: 20,
    reopens: true,
    next: async ({ thrown, attempt, inputs }) =>
      (await inputs?.isOvertaken(thrown)) === true ? attempt.next() : undefined,
  },
];
