// Makes small mistakes (mutants) in the core, one at a time, and checks whether the simulator or a test notices them:
//
//   npm run sim -- mutants [--files GLOB] [--seeds 30] [--no-tests]
//
// scripts/mutants/run-mutants.ts has the other flags. The mutants of mutants/equivalent.ts are left out.
import assert from "node:assert/strict";
import { parseArgs } from "node:util";
import { makeMutants } from "../../../scripts/mutants/make-mutants.ts";
import { quickTestsJudge } from "../../../scripts/mutants/quick-tests-judge.ts";
import { type Judge, runMutants, runnerFlags } from "../../../scripts/mutants/run-mutants.ts";
import { equivalents, isEquivalent, isThat } from "./mutants/equivalent.ts";

/** The number of simulated runs that each mutant gets. */
const runsMax = 64;

const { values } = parseArgs({
  options: {
    ...runnerFlags,
    files: { type: "string" },
    seeds: { type: "string", default: "30" },
    "no-tests": { type: "boolean", default: false },
  },
});
const made = await makeMutants([`packages/consensus/src/core/${values.files ?? "**/*.ts"}`]);
if (values.files === undefined) {
  const stale = equivalents.filter((one) => !made.mutants.some((mutant) => isThat(mutant, one)));
  assert.deepEqual(stale, [], "each equivalent mutant must exist in the code");
}
const seeds: Judge = {
  name: "seeds",
  program: new URL("mutants/seed-process.ts", import.meta.url),
  filters: Array.from({ length: Number(values.seeds) }, (_, index) => String(index + 1)),
  choose: (runs) => runs.slice(0, runsMax),
};
const tests = quickTestsJudge(["packages/consensus/test/core/", "packages/consensus/test/driver/"], Infinity);
const mutants = made.mutants.filter((mutant) => !isEquivalent(mutant));
await runMutants({ ...made, mutants }, values["no-tests"] ? [seeds] : [seeds, tests], values);
