// Runs the documented programs and the examples of the previous release on today's tarballs. They come from the history,
// so the clone must not be shallow. Only those in exceptions.ts may fail, and they must.
//
//   npm run test:interop -- releases [--sources] [--sample] [DOCUMENT… examples/NAME…]
//
//   --sources   runs the programs of documents on the sources, without a build
//   --sample    leaves out the examples, and the programs that doctest runs because they are unchanged
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { checkPrograms, programProject } from "../../scripts/docs/check-programs.ts";
import { documentPrograms, type DocumentProgram } from "../../scripts/docs/document-programs.ts";
import { root } from "../../scripts/release/published-packages.mjs";
import { ExceptedTally, withSteps } from "./excepted-programs.ts";
import { programExceptions } from "./exceptions.ts";
import { releaseTree } from "./release-tree.ts";
import { previousRelease } from "./releases.ts";
import { exampleFolders, exampleTitle, runExamples } from "./run-examples.ts";

const { values, positionals } = parseArgs({
  options: { sources: { type: "boolean" }, sample: { type: "boolean" } },
  allowPositionals: true,
});
const { folder } = releaseTree(previousRelease);
const allExamples = exampleFolders(folder);
const isWhole = positionals.length === 0;
const documents = positionals.filter((name) => !allExamples.map(exampleTitle).includes(name));
const documented = isWhole || documents.length > 0 ? documentPrograms(folder, isWhole ? undefined : documents) : [];

const contentOf = ({ code, isRun, expected }: DocumentProgram): string => JSON.stringify([code, isRun, expected]);
const unchanged = new Set(values.sample ? documentPrograms(root).map(contentOf) : []);
const excepted = new Set(programExceptions.map(({ program }) => program));
const programs = documented.filter((program) => excepted.has(program.title) || !unchanged.has(contentOf(program)));
const examples = allExamples.filter((example) =>
  isWhole ? !values.sample && !values.sources : positionals.includes(exampleTitle(example)),
);

const total = createTally();
const tally = new ExceptedTally(total, programExceptions);
if (isWhole) {
  const titles = new Set([...documented.map(({ title }) => title), ...allExamples.map(exampleTitle)]);
  const unknown = [...excepted].filter((title) => !titles.has(title)).join("\n");
  total.record(`each exception names a program of ${previousRelease}`, unknown || undefined);
}
if (programs.length > 0) {
  const place = programProject(values.sources === true);
  await checkPrograms(withSteps(programs, programExceptions), { ...place, tally, isReleased: true });
}
if (examples.length > 0) await runExamples(examples, { tally });
process.exitCode = tally.finish();
