// Runs each example that has an expected.txt on the installed tarballs: npm run examples [-- [--write] NAME…]
// `--write` updates the expected output.
import { readdirSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { root } from "../../scripts/release/published-packages.mjs";
import { exampleFolders, runExamples } from "./run-examples.ts";

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean", default: false } },
  allowPositionals: true,
});
const examples = path.join(root, "examples");
const folders =
  positionals.length === 0
    ? exampleFolders(root)
    : chooseNames(readdirSync(examples), positionals.join(",")).map((name) => path.join(examples, name));
const tally = createTally();
await runExamples(folders, { tally, writes: values.write, isQuiet: true });
process.exitCode = tally.finish();
