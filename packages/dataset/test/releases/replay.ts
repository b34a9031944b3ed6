// Repeats the recorded calls on today's code, and prints a `Replay` as JSON. `--write` stores today's results.
import { writeFileSync } from "node:fs";
import { scaledSample } from "@tutti/testkit";
import * as api from "../../src/index.ts";
import { callText, resultText, type RecordedCall } from "./call.ts";
import { createEvaluator } from "./evaluator.ts";
import { timeZone } from "./operands.ts";
import { formatRecord, parseRecord, readBlocks, recordFile } from "./record-file.ts";

export interface Replay {
  readonly typeCount: number;
  readonly valueCount: number;
  /** A line `call: recorded result => today's result` for each call that differs. */
  readonly differences: readonly string[];
}

const blocks = readBlocks().map((text) => ({ text, calls: parseRecord(text) }));
const calls = blocks.flatMap((block) => block.calls);
const tutti = api.createContext({ timeZone, engineThreads: 1 });
const evaluator = createEvaluator(api, tutti);
const types = await evaluator.typesOf(calls);
// A value costs far more than a type, so values are sampled.
const valued = calls.filter(({ value }) => value !== undefined);
const alike = Map.groupBy(valued, ({ form, type }) => `${form.entryPoint} ${form.template} ${type}`);
const sample = new Set([...alike.values()].flatMap((same) => scaledSample(same, { stride: 5 })));
const values = await evaluator.valuesOf(valued.filter((call) => sample.has(call) || types.get(call) !== call.type));
await tutti.close();

const errorText = (error: Error): string => `error ${error instanceof api.DatasetError ? error.code : error.message}`;
function todaysText(call: RecordedCall): string {
  const [type = "", value] = [types.get(call), values.get(call) ?? call.value];
  if (type instanceof Error) return errorText(type);
  return resultText({ type, value: value instanceof Error ? errorText(value) : value });
}

/** Returns nothing for a call that is rejected, and no value for one that fails. */
function withTodaysResult(call: RecordedCall): readonly RecordedCall[] {
  const [type, value] = [types.get(call), values.get(call) ?? call.value];
  return typeof type === "string" ? [{ ...call, type, value: typeof value === "string" ? value : undefined }] : [];
}

const differs = (call: RecordedCall): boolean => todaysText(call) !== resultText(call);
if (process.argv.includes("--write")) {
  const texts = blocks.map((one) =>
    one.calls.some(differs) ? formatRecord(one.calls.flatMap(withTodaysResult)) : one.text,
  );
  writeFileSync(recordFile, texts.join(""));
}
const differences = calls
  .filter(differs)
  .map((call) => `${callText(call)}: ${resultText(call)} => ${todaysText(call)}`);
console.log(JSON.stringify({ typeCount: types.size, valueCount: values.size, differences } satisfies Replay, null, 1));
