import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";

/**
 * Runs a program as in a container: it is process 1, can write only to an empty `/tmp`, and gets SIGTERM after it has printed two
 * lines. Returns its output. Needs Linux with user namespaces; otherwise the output is the error of unshare.
 */
export async function runAsContainer(folder: string, command: readonly string[]): Promise<string> {
  // The mounts exist in this namespace only. The project lies below /tmp, so it is first mounted elsewhere.
  const [program = "", ...args] = command;
  const start = [
    `mount --bind "${path.dirname(folder)}" /mnt`,
    `mount --bind "${path.dirname(process.execPath)}" /media`,
    "mount -t tmpfs tmpfs /tmp",
    "mount -o remount,bind,ro /mnt",
    "mount -o remount,bind,ro /",
    `cd /mnt/${path.basename(folder)}`,
    // The end of this process sends SIGTERM to the program.
    `exec unshare --pid --fork --mount-proc --kill-child=SIGTERM /media/${program} ${args.join(" ")}`,
  ].join(" && ");
  const child = spawn("unshare", ["--map-root-user", "--mount", "sh", "-c", start], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  const collect = (chunk: Buffer): void => {
    output += chunk.toString("utf8");
    if (output.split("\n").length === 3) child.kill("SIGKILL");
  };
  child.stdout.on("data", collect);
  child.stderr.on("data", collect);
  const timer = setTimeout(() => child.kill("SIGKILL"), 60_000);
  await once(child, "close");
  clearTimeout(timer);
  return output;
}
