// Compares generated pipelines over pairs with 0.1.6, which shuffles every input: on each executor, and on clusters of both releases.
import assert from "node:assert/strict";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { root } from "../../scripts/release/published-packages.mjs";
import { createProject } from "./project.ts";
import { releaseSources } from "./release-tree.ts";
import type { KeyedResults } from "./run-keyed-pipelines.ts";

function run(args: readonly string[]): KeyedResults {
  const program = path.join(import.meta.dirname, "run-keyed-pipelines.ts");
  const command = [process.execPath, "--conditions=@tutti/source", "--no-warnings", program, ...args];
  return JSON.parse(createProject().run(command)) as KeyedResults;
}

export async function checkShuffles(tally: Tally): Promise<void> {
  const old = releaseSources("0.1.6");
  const expected = run([old, "0"]).pipelines;
  const setups = {
    "in process": [root, "0"],
    "on threads": [root, "2"],
    "on workers": [root, root, root],
    "with a worker of 0.1.6": [root, root, old],
    "with a driver and master of 0.1.6": [old, root, root],
  };
  for (const [name, args] of Object.entries(setups)) {
    await tally.check(`pipelines over pairs give the partitions of 0.1.6 ${name}`, () => {
      const { pipelines, compressionError = "" } = run(args);
      assert.deepEqual(pipelines, expected);
      assert.match(compressionError, args.at(-1) === old ? /compression requires .* on all workers/ : /^$/);
    });
  }
}
