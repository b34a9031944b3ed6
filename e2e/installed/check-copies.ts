// Runs generated RDD pipelines in process on 0.1.3, on 0.1.4 and on today's sources.
// A pipeline that only reads must have the result of 0.1.3, and one that changes its rows that of 0.1.4.
import assert from "node:assert/strict";
import path from "node:path";
import { pathToFileURL } from "node:url";
import type { Tally } from "@tutti/testkit";
import { root } from "../../scripts/release/published-packages.mjs";
import { projectIn } from "./project.ts";
import { releaseSources } from "./release-tree.ts";
import type { PipelineResult } from "./run-pipelines.ts";

const pipelineCount = 600;

function resultsIn(folder: string): readonly PipelineResult[] {
  const entry = pathToFileURL(path.join(folder, "packages/dataset/src/index.ts")).href;
  const program = path.join(import.meta.dirname, "run-pipelines.ts");
  return JSON.parse(
    projectIn(folder).run([process.execPath, "--conditions=@tutti/source", program, entry, String(pipelineCount)]),
  ) as PipelineResult[];
}

export async function checkCopies(tally: Tally): Promise<void> {
  const ofReading = resultsIn(releaseSources("0.1.3"));
  const ofChanging = resultsIn(releaseSources("0.1.4"));
  for (const [index, today] of resultsIn(root).entries()) {
    await tally.check(today.name, () => {
      assert.deepEqual(today.values, (today.onlyReads ? ofReading : ofChanging)[index]!.values);
      if (today.hasCopiedResult) assert.equal(today.ownCount, 0);
      else if (today.onlyReads) assert.equal(today.ownCount, today.rowCount);
    });
  }
}
