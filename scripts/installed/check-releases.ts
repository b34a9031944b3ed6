// Runs the documented programs and the examples of each release on today's tarballs. They come from the history, so the clone must
// not be shallow: npm run test:interop -- releases [--only COMMIT,…]
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { checkPrograms } from "../docs/check-programs.ts";
import { documentPrograms } from "../docs/document-programs.ts";
import { root } from "../release/published-packages.mjs";
import { createProject } from "./project.ts";
import { exampleFolders, runExamples } from "./run-examples.ts";
import { doctestPackages } from "./tarballs.ts";

const releases = ["812b837", "e5ff32e", "806f5c3e"];

const { values } = parseArgs({ options: { only: { type: "string" } } });
const project = createProject(doctestPackages());
const tally = createTally();
for (const release of chooseNames(releases, values.only)) {
  console.log(`── release ${release}`);
  const tree = createProject();
  tree.run(["git", "-C", root, "archive", "--output", path.join(tree.folder, "tree.tar"), release]);
  tree.run(["tar", "-xf", "tree.tar"]);
  await checkPrograms(documentPrograms(tree.folder), { project, tally });
  await runExamples(exampleFolders(tree.folder), { tally });
}
process.exitCode = tally.finish();
