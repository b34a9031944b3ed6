// The owner of a temporary directory listens on a socket in it. If that rejects connections, the owner is dead. Unlike a process id, this
// holds across containers. A socket of another machine would reject them, too, so its name tells the host and the kernel.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { hostname } from "node:os";
import path from "node:path";
import type { LifeSocket } from "@tutti/link/sockets";

/** Most programs never spill, and need not load node:net. */
const sockets = (): Promise<typeof import("@tutti/link/sockets")> => import("@tutti/link/sockets");

/** Returns hashes of the host's name, which outlasts a reboot, and of the boot id, which containers share. */
function machineIds(): readonly string[] {
  const ids = [hostname()];
  try {
    ids.push(readFileSync("/proc/sys/kernel/random/boot_id", "utf8"));
  } catch {
    // Only Linux has it.
  }
  return ids.map((id) => createHash("sha256").update(id).digest("hex").slice(0, 12));
}

/** Marks a directory as this process's. undefined: its file system has no sockets, which only loses the clean-up. */
export async function claimDirectory(directory: string): Promise<LifeSocket | undefined> {
  if (process.platform === "win32") return undefined;
  const socket = await (await sockets()).openLifeSocket(directory, "new-owner").catch(() => undefined);
  // A socket rejects connections between `bind` and `listen`, so it gets its name afterwards.
  await rename(path.join(directory, "new-owner"), path.join(directory, machineIds().join("-"))).catch(() => undefined);
  return socket;
}

/** Removes the directories with this prefix whose owners are proved dead. It never rejects, because they may be another user's. */
export async function removeDeadDirectories(parent: string, prefix: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => [])) {
    const directory = path.resolve(parent, name);
    if (name.startsWith(prefix) && (await isDead(directory).catch(() => false)))
      await rm(directory, { recursive: true, force: true }).catch(() => undefined);
  }
}

async function isDead(directory: string): Promise<boolean> {
  const own = machineIds();
  const socket = (await readdir(directory)).find((name) => name.split("-").some((id) => own.includes(id)));
  return socket !== undefined && (await (await sockets()).hasListener(directory, socket)) === false;
}
