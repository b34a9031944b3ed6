import { aggregates, tryAverage } from "./aggregate-functions.ts";
import { basicFunctions } from "./core-functions.ts";
import { collectionFunctions } from "./collection-functions.ts";
import { dateFunctions, sessionOfRow } from "./date-functions.ts";
import type { FunctionRow } from "./function-row.ts";
import { engineCall, jsCall } from "./js-call.ts";
import { jsonFunctions } from "./json-functions.ts";
import { higherOrderFunctions } from "./lambda-functions.ts";
import { mathFunctions } from "./math-functions.ts";
import { operators } from "./operators.ts";
import { averageOfParts } from "./partial-aggregates.ts";
import { regexFunctions } from "./regex-functions.ts";
import { streamStates } from "./stream-states.ts";
import { stringFunctions } from "./string-functions.ts";
import { windowFunctions } from "./window-functions.ts";
import { loweredFunctions } from "./sql-functions.ts";

const groups: readonly (readonly FunctionRow[])[] = [
  operators,
  basicFunctions,
  mathFunctions,
  stringFunctions,
  regexFunctions,
  dateFunctions,
  collectionFunctions,
  higherOrderFunctions,
  jsonFunctions,
  aggregates,
  windowFunctions,
  [jsCall, engineCall],
];

const rows: readonly FunctionRow[] = groups.flat();

/** All functions by name, including those that only the planner calls. */
const byName: ReadonlyMap<string, FunctionRow> = new Map(
  [...rows, averageOfParts, tryAverage, sessionOfRow, ...streamStates, ...loweredFunctions].map((row) => [
    row.name,
    row,
  ]),
);

/** Returns the function of a name, in Spark's spelling. */
export function functionOf(name: string): FunctionRow | undefined {
  return byName.get(name);
}

export const functionNames: readonly string[] = rows.map(({ name }) => name);
