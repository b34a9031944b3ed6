import type { Project } from "./project.ts";

/** The arguments of Node.js that start a worker in a project. They lack `--master`. */
export const workerArguments: readonly string[] = [
  "node_modules/@tutti/runtime/dist/tutti.js",
  ...["worker", "--slots", "2", "--master-wait-ms", "30000"],
];

/** Returns the command of a worker that has its own installation and cannot see the driver's folder. It lacks `--master`. */
export function distantWorkerCommand(
  driver: Project,
  worker: Project,
  node: string = process.execPath,
): readonly string[] {
  const hideDriver = 'cd "$1" && mount -t tmpfs none "$0" && shift && exec "$@"';
  return [
    ...["unshare", "--map-root-user", "--mount", "sh", "-c", hideDriver, driver.folder, worker.folder],
    node,
    ...workerArguments,
  ];
}
