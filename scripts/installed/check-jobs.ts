import { readFileSync } from "node:fs";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { createProject } from "./project.ts";
import { runProgram } from "./run-program.ts";
import { tarballs } from "./tarballs.ts";

/** Runs a job of each library on threads, and on a worker that has its own installation and cannot see the driver's. */
export async function checkJobs(tally: Tally): Promise<void> {
  const [driver, worker] = [createProject(tarballs()), createProject(tarballs())];
  driver.write("main.ts", readFileSync(path.join(import.meta.dirname, "library-jobs.ts"), "utf8"));
  const hideDriver = 'cd "$1" && mount -t tmpfs none "$0" && shift && exec "$@"';
  const workerCommand = [
    ...["unshare", "--map-root-user", "--mount", "sh", "-c", hideDriver, driver.folder, worker.folder],
    ...[process.execPath, "node_modules/.bin/tutti", "worker", "--slots", "2", "--master-wait-ms", "30000"],
  ];
  for (const [place, args] of Object.entries({ threads: [], "a worker": workerCommand })) {
    await tally.check(`jobs on ${place}`, async () => {
      const output = await runProgram(["main.ts", ...args], { cwd: driver.folder });
      console.log(`on ${place}: ${output.trim().replaceAll("\n", ", ")}`);
    });
  }
}
