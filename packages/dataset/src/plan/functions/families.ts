import { aggregates } from "./aggregate-functions.ts";
import { arithmeticFunctions } from "./arithmetic.ts";
import { clockFunctions } from "./time/clock-functions.ts";
import { collectionFunctions } from "./collection-functions.ts";
import { basicFunctions } from "./core-functions.ts";
import { csvFunctions } from "./csv-functions.ts";
import { dateFunctions } from "./time/date-functions.ts";
import { formatFunctions } from "./format-functions.ts";
import { generators } from "./generators.ts";
import { hashFunctions } from "./hash-functions.ts";
import { intervalFunctions } from "./time/intervals.ts";
import { jsonFunctions } from "./json/json-functions.ts";
import { higherOrderFunctions } from "./lambda-functions.ts";
import { mathFunctions } from "./math-functions.ts";
import { averageOfParts, nthExtremes } from "./partial-aggregates.ts";
import { predicates } from "./predicates.ts";
import { regexFunctions } from "./regex-functions.ts";
import { streamStates } from "./stream-states.ts";
import { stringFunctions } from "./string-functions.ts";
import { structFunctions } from "./struct-functions.ts";
import { timeArithmetic } from "./time/time-arithmetic.ts";
import { userCalls } from "./user-functions.ts";
import { variantFunctions } from "./json/variant-functions.ts";
import { windowFunctions } from "./window-functions.ts";
import { vectorFunctions } from "./vector-functions.ts";
import type { FunctionEntry } from "./function-entry.ts";

/** Returns related functions. In the built package, they are compiled at the first call. */
export type Family = () => readonly FunctionEntry[];

/** All families, in the order in which functions are listed and suggested. No name or alias is in two of them. */
export const families: readonly Family[] = [
  () => arithmeticFunctions,
  () => predicates,
  () => basicFunctions,
  () => mathFunctions,
  () => stringFunctions,
  () => regexFunctions,
  () => formatFunctions,
  () => dateFunctions,
  () => timeArithmetic,
  () => intervalFunctions,
  () => collectionFunctions,
  () => structFunctions,
  () => higherOrderFunctions,
  () => generators,
  () => jsonFunctions,
  () => csvFunctions,
  () => hashFunctions,
  () => aggregates,
  () => windowFunctions,
  () => streamStates,
  () => userCalls,
  () => clockFunctions,
  () => variantFunctions,
  () => [averageOfParts],
  () => nthExtremes,
  () => vectorFunctions,
];

/** A search for a name tries these families first. They are small, or most programs use them. */
export const commonFamilies: readonly Family[] = [
  () => predicates,
  () => basicFunctions,
  () => aggregates,
  () => arithmeticFunctions,
  () => structFunctions,
  () => windowFunctions,
  () => userCalls,
  () => generators,
];

/** Returns an entry for each name of a family. */
export function entriesOf(family: Family): readonly FunctionEntry[] {
  return family().flatMap((entry) => entry.name.split(" ").map((name) => ({ ...entry, name })));
}
