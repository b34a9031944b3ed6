// Repeats the recorded calls on today's code, and prints a `Replay` as JSON.
import { scaledSample } from "@tutti/testkit";
import * as api from "../../src/index.ts";
import { callText, resultText } from "./call.ts";
import { corrections } from "./corrections.ts";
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
// A value costs far more than a type, so values are sampled. Known differences are always included, so that their lines are the same
// at each scale.
const valued = calls.filter(({ value }) => value !== undefined);
const alike = Map.groupBy(valued, ({ form, type }) => `${form.entryPoint} ${form.template} ${type}`);
const sample = new Set([...alike.values()].flatMap((same) => scaledSample(same, { stride: 5 })));
const listed = corrections.flatMap((one) => one.differences);
const values = await evaluator.valuesOf(
  valued.filter((call) => {
    const start = `${callText(call)}: `;
    return sample.has(call) || types.get(call) !== call.type || listed.some((line) => line.startsWith(start));
  }),
);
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
