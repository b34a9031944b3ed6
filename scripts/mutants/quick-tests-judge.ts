import { nearestTests } from "./related-tests.ts";
import type { Judge } from "./run-mutants.ts";

/** Judges by the quick tests whose paths contain one of the filters. Each mutant gets tests that take `msMax` together. */
export function quickTestsJudge(filters: readonly string[], msMax: number): Judge {
  return {
    name: "quick tests",
    program: new URL("test-process.ts", import.meta.url),
    filters,
    choose: (tests, { file }) => nearestTests(tests, { source: file, msMax }),
  };
}
