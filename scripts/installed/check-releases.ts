// Runs the documented programs and the examples of each release on today's tarballs. They come from the history, so the clone must
// not be shallow: npm run test:interop -- releases [--only COMMIT,…]
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { checkPrograms } from "../docs/check-programs.ts";
import { documentPrograms } from "../docs/document-programs.ts";
import { createProject } from "./project.ts";
import { releaseTree } from "./release-tree.ts";
import { exampleFolders, runExamples } from "./run-examples.ts";
import { doctestPackages } from "./tarballs.ts";

const releases = ["812b837", "e5ff32e", "806f5c3e"];

/** Lines that a release printed, and what they are today. Only a reworded message or a corrected result may stand here. */
const changedLines = new Map([
  [
    '[unknown-column] "amuont" is none of the columns here; did you mean "amount"?',
    '[unknown-column] column "amuont" not found; did you mean "amount"? (in filter',
  ],
  ['the text "31/04/2024" is no date', 'cannot parse "31/04/2024" as date'],
  // A rounding error of kurtosis.
  ["-1.4999999999999787", "-1.5"],
  // 806f5c3e itself prints 37 %, unlike its expected.txt.
  ["  23   43 %   36 %", "  23   43 %   37 %"],
]);

const { values } = parseArgs({ options: { only: { type: "string" } } });
const project = createProject(doctestPackages());
const tally = createTally();
for (const release of chooseNames(releases, values.only)) {
  console.log(`── release ${release}`);
  const tree = releaseTree(release);
  const programs = documentPrograms(tree.folder).map((program) => ({
    ...program,
    expected: program.expected.map(({ source, printed }) => ({
      source,
      printed: changedLines.get(printed) ?? printed,
    })),
  }));
  await checkPrograms(programs, { project, tally });
  await runExamples(exampleFolders(tree.folder), { tally, changedLines });
}
process.exitCode = tally.finish();
