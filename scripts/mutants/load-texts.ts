// Every process and thread of a test run imports this first. It replaces sources while they load, so the checkout never changes.
import { appendFileSync, readFileSync } from "node:fs";
import path from "node:path";
import { loadOtherTexts } from "../../packages/testkit/src/other-texts.ts";
import type { Texts } from "./make-mutants.ts";

const folder = process.env["MUTANT_RUN"];
/** Tests may replace the clock. */
const now = Date.now;
/** A thread can serve many tests and does not see where one ends, so it reports a place again after this time. */
let repeatMs = 50;
const reportedAt = new Map<string, number>();

/** Appends to the trace of the run, which has the tests and the mutants that they reach, in order. */
function trace(line: string): void {
  if (folder !== undefined) appendFileSync(path.join(folder, "trace.txt"), `${line}\n`);
}

function reachMutants(...ids: string[]): void {
  for (const id of ids) {
    if (now() - (reportedAt.get(id) ?? -Infinity) < repeatMs) continue;
    reportedAt.set(id, now());
    trace(`mutant ${id}`);
  }
}

/** Notes that the following mutants are reached by this test, or by the shared code of this file. */
export function traceTest(id: string): void {
  // This thread sees each test begin, so one report for each test is enough.
  repeatMs = Infinity;
  reportedAt.clear();
  trace(`test ${id}`);
}

if (folder !== undefined) {
  const texts = JSON.parse(readFileSync(path.join(folder, "texts.json"), "utf8")) as Texts;
  Object.assign(globalThis, { reachMutants });
  loadOtherTexts((url) => texts[url]);
}
