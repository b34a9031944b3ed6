// Repeats the recorded calls on today's code, and prints a `Replay` as JSON.
import { scaledSample } from "@tutti/testkit";
import * as api from "../../src/index.ts";
import { callText, resultText } from "./call.ts";
import { createEvaluator } from "./evaluator.ts";
import { timeZone } from "./operands.ts";
import { readRecords } from "./record-file.ts";

export interface Replay {
  readonly typeCount: number;
  readonly valueCount: number;
  /** A line `call: recorded result => today's result` for each call that differs. */
  readonly differences: readonly string[];
}

const calls = readRecords();
const tutti = api.createContext({ timeZone, engineThreads: 1 });
const evaluator = createEvaluator(api, tutti);
const types = await evaluator.typesOf(calls);
// A value costs far more than a type.
const alike = Map.groupBy(
  calls.filter(({ value }) => value !== undefined),
  ({ form, type }) => `${form.entryPoint} ${form.template} ${type}`,
);
const values = await evaluator.valuesOf([...alike.values()].flatMap((same) => scaledSample(same, { stride: 5 })));
await tutti.close();

const errorText = (error: Error): string => `error ${error instanceof api.DatasetError ? error.code : error.message}`;
const differences = calls.flatMap((call) => {
  const [type = "", value] = [types.get(call), values.get(call) ?? call.value];
  const today =
    type instanceof Error
      ? errorText(type)
      : resultText({ type, value: value instanceof Error ? errorText(value) : value });
  return today === resultText(call) ? [] : `${callText(call)}: ${resultText(call)} => ${today}`;
});
console.log(JSON.stringify({ typeCount: types.size, valueCount: values.size, differences } satisfies Replay, null, 1));
