import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { documentPrograms, type DocumentProgram } from "../../scripts/docs/document-programs.ts";
import { publishedPackages, root } from "../../scripts/release/published-packages.mjs";
import type { Project } from "./project.ts";
import { runProgram } from "./run-program.ts";

/** Returns the main job of each package: the first program of its README. */
export function mainPrograms(): readonly DocumentProgram[] {
  return publishedPackages().map(
    ({ folder }) =>
      documentPrograms(root, [`${folder}/README.md`]).find(({ isRun }) => isRun) ??
      assert.fail(`${folder}/README.md has no program that runs`),
  );
}

export interface JobCheck {
  readonly tally: Tally;
  /** Starts a worker, and lacks `--master`. Default: the jobs run only on threads. */
  readonly workerCommand?: readonly string[];
  /** Default: this Node.js. */
  readonly node?: string;
}

/** Runs a job of each library of dataset on threads, and on a worker. */
export async function checkJobs(driver: Project, { tally, workerCommand, node }: JobCheck): Promise<void> {
  driver.write("main.ts", readFileSync(path.join(import.meta.dirname, "library-jobs.ts"), "utf8"));
  for (const [place, args] of Object.entries({ threads: [], "a worker": workerCommand })) {
    if (args === undefined) continue;
    await tally.check(`jobs on ${place}`, async () => {
      const output = await runProgram(["main.ts", ...args], { cwd: driver.folder, node });
      console.log(`on ${place}: ${output.trim().replaceAll("\n", ", ")}`);
    });
  }
}
