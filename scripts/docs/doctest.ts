// Compiles and runs the programs of the documents and doc comments on the installed tarballs, and compares what they print with their
// `// => value` comments: npm run doctest [-- [--sources] DOCUMENT…]
// `--sources` runs them on the sources instead, without a build.
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { root } from "../release/published-packages.mjs";
import { checkExclusion } from "./check-exclusion.ts";
import { checkPrograms, programProject } from "./check-programs.ts";
import { documentPrograms } from "./document-programs.ts";

const { values, positionals } = parseArgs({ options: { sources: { type: "boolean" } }, allowPositionals: true });
const programs = documentPrograms(root, positionals.length > 0 ? positionals : undefined);
const tally = createTally();
const check = { ...programProject(values.sources === true), tally };
await checkPrograms(programs, check);
await checkExclusion(programs, check);
process.exitCode = tally.finish();
