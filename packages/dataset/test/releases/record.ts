// Adds the calls that results.txt lacks, with their results on the working tree:
//
//   node --conditions=@tutti/source --no-warnings packages/dataset/test/releases/record.ts
import assert from "node:assert/strict";
import { appendFileSync, globSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { callText, resultText, type Call, type RecordedCall } from "./call.ts";
import { generateCandidates, type Candidates } from "./candidates.ts";
import { createEvaluator, type Outcomes } from "./evaluator.ts";
import { timeZone, type Api } from "./operands.ts";
import { formatRecord, parseRecord, readBlocks, recordFile } from "./record-file.ts";

/** Functions and methods that compute no value of their own, or need a second frame. */
const unrecorded = /^(expr|exists|ud[at]?f|\.(constructor|expression|as|outer|(asc|desc)\w*))$/;

const sources = path.resolve(import.meta.dirname, "../../src");
const load = (file: string): Promise<object> => import(pathToFileURL(path.join(sources, file)).href) as Promise<object>;
const api = (await load("index.ts")) as Api;
const { functionNames } = (await load("plan/functions/registry.ts")) as { functionNames: readonly string[] };
const modules = await Promise.all(globSync("frame/functions/*.ts", { cwd: sources }).map(load));
const columnFunctions = [
  ...Object.keys(api).filter((name) => modules.some((module) => name in module)),
  ...Object.getOwnPropertyNames(Object.getPrototypeOf(api.col("n"))).map((name) => `.${name}`),
].filter((name) => !unrecorded.test(name));

const tutti = api.createContext({ timeZone, engineThreads: 1 });
const evaluator = createEvaluator(api, tutti);
const earlier = readBlocks().flatMap(parseRecord);
const known = new Set(earlier.map(callText));
const missing = new Set([...functionNames.map((name) => `SQL's ${name}`), ...columnFunctions]);
const blocks: string[] = [];
for (const candidates of generateCandidates(api, columnFunctions)) {
  const accepted = await acceptedCalls(candidates);
  for (const { entryPoint, template } of new Set(accepted.map(({ form }) => form))) {
    const names = entryPoint === "columns" ? template.match(/\.?\w+(?=\()/g) : [`SQL's ${candidates.name}`];
    for (const name of names ?? []) missing.delete(name);
  }
  const added = accepted.filter((call) => !known.has(callText(call)));
  for (const call of added) known.add(callText(call));
  const text = formatRecord(added);
  assert.deepEqual(linesOf(parseRecord(text)), linesOf(added), `the record of ${candidates.name} can be read back`);
  blocks.push(text);
  if (blocks.length % 100 === 0) console.log(`${known.size} calls, up to ${candidates.name}`);
}
await tutti.close();
assert.equal(missing.size, 0, `each function needs a valid call; add to extra-forms.ts: ${[...missing].join(", ")}`);
appendFileSync(recordFile, `\n${blocks.join("")}`.slice(0, -1));

/** Returns the calls that the analyzer accepts. A call that fails for the input's values has only a type. */
async function acceptedCalls({ forms, argLists, isRepeatable }: Candidates): Promise<readonly RecordedCall[]> {
  const calls = argLists.flatMap((args) => forms.map((form) => ({ form, args })));
  const types = await evaluator.typesOf(calls, 1);
  const values = await evaluator.valuesOf(calls.filter((call) => isRepeatable && textOf(types, call) !== undefined));
  // No program depends on a form that always fails, such as `ntile(0)`.
  if (isRepeatable && calls.every((call) => textOf(values, call) === undefined)) return [];
  return calls.flatMap((call) => {
    const type = textOf(types, call);
    return type === undefined ? [] : { ...call, type, value: textOf(values, call) };
  });
}

function textOf(outcomes: Outcomes, call: Call): string | undefined {
  const outcome = outcomes.get(call);
  return typeof outcome === "string" ? outcome : undefined;
}

function linesOf(calls: readonly RecordedCall[]): readonly string[] {
  return calls.map((call) => `${callText(call)} ${resultText(call)}`).sort();
}
