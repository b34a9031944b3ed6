// Compiles and runs the programs of the documents and doc comments on the installed tarballs, and compares what they print with their
// `// => value` comments: npm run doctest [-- [--sources] DOCUMENT…]
// `--sources` runs them on the sources instead, without a build.
import { globSync, rmSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { createProject, projectIn } from "../../e2e/installed/project.ts";
import { doctestPackages } from "../../e2e/installed/tarballs.ts";
import { root, sourceCondition } from "../release/published-packages.mjs";
import { checkExclusion } from "./check-exclusion.ts";
import { checkPrograms, type ProgramCheck } from "./check-programs.ts";
import { documentPrograms } from "./document-programs.ts";

const { values, positionals } = parseArgs({ options: { sources: { type: "boolean" } }, allowPositionals: true });
const programs = documentPrograms(root, positionals.length > 0 ? positionals : undefined);
const tally = createTally();
const check = (options: ProgramCheck): Promise<void> =>
  checkPrograms(programs, options).then(() => checkExclusion(programs, options));
if (values.sources) {
  const project = projectIn(path.join(root, "examples/doctest/.gen"));
  rmSync(project.folder, { recursive: true, force: true });
  const declarations = globSync("packages/*/src/**/*.d.ts", { cwd: root }).map((file) => path.join(root, file));
  await check({ project, tally, conditions: [sourceCondition], declarations });
} else {
  await check({ project: createProject(doctestPackages()), tally });
}
process.exitCode = tally.finish();
