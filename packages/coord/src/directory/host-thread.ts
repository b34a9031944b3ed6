// The thread that serves a shared directory, so that a blocked event loop of its process delays no other process.
import { parentPort, workerData } from "node:worker_threads";
import { removeClaim } from "./host-claim.ts";
import { serveDirectory } from "./serve-directory.ts";

const { folder, id } = workerData as { readonly folder: string; readonly id: string };
// The thread that started this one may be blocked, so the next host must not wait for it.
process.once("exit", () => removeClaim(folder, id));
// This holds whatever the process's option --unhandled-rejections is.
process.on("unhandledRejection", (thrown) => {
  throw thrown;
});
parentPort?.once("message", () => process.exit());
void serveDirectory(folder, id).then(() => parentPort?.postMessage("serving"));
