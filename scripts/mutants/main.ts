// Makes small mistakes (mutants) in any folders, one at a time, and checks whether the quick tests notice them:
//
//   npm run sim -- quick-mutants packages/coord/src/recipes [FOLDER…]
//
//   --tests TEXT,TEXT   uses the test files whose paths contain a text. Default: those of the folders' packages
//   --seconds 20        the time of the tests that each mutant gets
//
// run-mutants.ts has the other flags. The sample has 60 mutants by default.
import { parseArgs } from "node:util";
import { makeMutants } from "./make-mutants.ts";
import { quickTestsJudge } from "./quick-tests-judge.ts";
import { runMutants, runnerFlags } from "./run-mutants.ts";

const { values, positionals: folders } = parseArgs({
  allowPositionals: true,
  options: { ...runnerFlags, tests: { type: "string" }, seconds: { type: "string", default: "20" } },
});
const made = await makeMutants(folders.map((folder) => `${folder}/**/*.ts`));
const filters = values.tests?.split(",") ?? folders.map((folder) => folder.replace(/\/src\b.*/, "/test/"));
await runMutants(made, [quickTestsJudge(filters, Number(values.seconds) * 1000)], { sample: "60", ...values });
