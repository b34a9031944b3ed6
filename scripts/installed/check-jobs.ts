import { readFileSync } from "node:fs";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { createProject } from "./project.ts";
import { runProgram } from "./run-program.ts";
import { tarballs } from "./tarballs.ts";
import { distantWorkerCommand } from "./distant-worker.ts";

/** Runs a job of each library on threads, and on a worker that has its own installation and cannot see the driver's. */
export async function checkJobs(tally: Tally): Promise<void> {
  const [driver, worker] = [createProject(tarballs()), createProject(tarballs())];
  driver.write("main.ts", readFileSync(path.join(import.meta.dirname, "library-jobs.ts"), "utf8"));
  const workerCommand = distantWorkerCommand(driver, worker);
  for (const [place, args] of Object.entries({ threads: [], "a worker": workerCommand })) {
    await tally.check(`jobs on ${place}`, async () => {
      const output = await runProgram(["main.ts", ...args], { cwd: driver.folder });
      console.log(`on ${place}: ${output.trim().replaceAll("\n", ", ")}`);
    });
  }
}
