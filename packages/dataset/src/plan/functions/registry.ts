import { DatasetError } from "../../base/dataset-error.ts";
import { nearestNames, suggest } from "../nearest-names.ts";
import type { Resolved } from "../resolved-plan.ts";
import { aggregates } from "./aggregate-functions.ts";
import { arithmeticFunctions } from "./arithmetic.ts";
import { clockFunctions } from "./time/clock-functions.ts";
import { collectionFunctions } from "./collection-functions.ts";
import { basicFunctions } from "./core-functions.ts";
import { csvFunctions } from "./csv-functions.ts";
import { dateFunctions } from "./time/date-functions.ts";
import { formatFunctions } from "./format-functions.ts";
import type { FunctionEntry, Origin, Volatility } from "./function-entry.ts";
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

/** The entries of all functions. */
export const functionEntries: readonly FunctionEntry[] = [
  ...[arithmeticFunctions, predicates, basicFunctions, mathFunctions, stringFunctions, regexFunctions, formatFunctions],
  ...[dateFunctions, timeArithmetic, intervalFunctions, collectionFunctions, structFunctions, higherOrderFunctions],
  ...[generators, jsonFunctions, csvFunctions, hashFunctions, aggregates, windowFunctions, streamStates, userCalls],
  ...[clockFunctions, variantFunctions, [averageOfParts], nthExtremes, vectorFunctions],
]
  .flat()
  .flatMap((entry) => entry.name.split(" ").map((name) => ({ ...entry, name })));

const byName: ReadonlyMap<string, FunctionEntry> = new Map(
  functionEntries.toReversed().flatMap((entry) => [entry.name, ...(entry.aliases ?? [])].map((name) => [name, entry])),
);

/** Returns the function of a name or an alias, in Spark's spelling. */
export function functionOf(name: string): FunctionEntry | undefined {
  return byName.get(name);
}

/** The names of the functions for users, without aliases. */
export const functionNames: readonly string[] = functionEntries.flatMap((one) => (one.visibility ? [] : one.name));

/** Like {@link functionOf}. Throws `unknown-function` if a call from this origin has no such function. */
export function entryNamed(name: string, origin: Origin): FunctionEntry {
  const entry = byName.get(name);
  if (entry !== undefined && (entry.visibility !== "signed" || origin === "column")) return entry;
  const hint = nearestNames(name, functionNames).length > 0 ? `; ${suggest(name, functionNames)}` : "";
  throw new DatasetError("unknown-function", `unknown function ${JSON.stringify(name)}${hint}`);
}

/** undefined: the expression is no call, or its result depends only on its arguments. */
export function volatilityOf(expression: Resolved): Volatility | undefined {
  if (expression.kind !== "call") return undefined;
  const volatility = byName.get(expression.name)?.volatility;
  return typeof volatility === "function" ? volatility(expression.args) : volatility;
}
