// Two processes share a lock through a directory. Ann is killed while she holds it, and Bob gets it.
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { withLock } from "@tutti/coord/recipes";

const [role, given = ""] = process.argv.slice(2);

if (role === "ann") {
  await withLock({ directory: given }, "report", async () => {
    process.send?.("holding");
    await setTimeout(60_000);
  });
} else {
  // Your processes would name a fixed directory, such as /var/lib/shop.
  const directory = await mkdtemp(path.join(tmpdir(), "lock-"));
  const ann = fork(import.meta.filename, ["ann", directory]);
  await once(ann, "message");
  console.log("in a shared directory, ann holds the lock");

  const result = await withLock({ directory }, "report", () => "written", { skipIfBusy: true });
  console.log("bob does not wait:", result ?? "skipped");

  ann.kill("SIGKILL");
  console.log("ann is killed, and bob tries again:", await withLock({ directory }, "report", () => "written"));
  await rm(directory, { recursive: true });

  await import("./on-a-server.ts");
}
