// Compares every function with Spark's recorded results for NULL, empty, negative and boundary arguments:
//
//   npm run test:stress -- functions [--only left,right] [--verbose] [--record]
//
// `--verbose` also prints the differences that the guide lists. `--record` first runs the cases without a result on a real Spark,
// which needs a JDK and Maven.
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { createContext } from "../../../src/index.ts";
import { differencesOf, type Difference } from "./compare-case.ts";
import { generateCases, recordedFunctions } from "./generate-cases.ts";
import { isListed, listedKinds } from "./listed-differences.ts";
import { readResults, recordResults } from "./recorded-results.ts";

const { values } = parseArgs({
  options: { only: { type: "string" }, record: { type: "boolean" }, verbose: { type: "boolean" } },
});
const cases = generateCases();
if (values.record === true) await recordResults(cases);
const results = readResults();
const tutti = createContext();
const tally = createTally();
for (const name of chooseNames(recordedFunctions, values.only)) {
  const differences: Difference[] = [];
  for (const one of cases.filter((each) => each.name === name))
    differences.push(...(await differencesOf(tutti, one, results)));
  if (values.verbose === true) for (const { text } of differences.filter(isListed)) console.log(text);
  const problems = [
    ...differences.filter((one) => !isListed(one)).map(({ text }) => text),
    ...listedKinds(name)
      .filter((kind) => differences.every((one) => one.kind !== kind))
      .map((kind) => `the guide lists a difference that does not exist: ${kind}`),
  ];
  tally.record(name, problems.length === 0 ? undefined : problems.join("\n"));
}
await tutti.close();
process.exitCode = tally.finish();
