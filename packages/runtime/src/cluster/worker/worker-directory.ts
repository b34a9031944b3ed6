import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { hostname } from "node:os";
import path from "node:path";

const prefix = "tutti-worker-";

/** The shortest limit among the systems. A longer path would be cut without an error. */
const socketPathBytesMax = 103;

export interface WorkerDirectory {
  readonly path: string;
  remove(): Promise<void>;
}

/**
 * A worker listens on a socket in its directory. If that refuses connections, the worker is dead. Unlike a process id, this holds across
 * containers. A socket of another machine would refuse them, too, so its name depends on the host.
 */
function socketIn(directory: string): string | undefined {
  const file = path.join(directory, createHash("sha256").update(hostname()).digest("hex").slice(0, 12));
  return process.platform === "win32" || Buffer.byteLength(file) > socketPathBytesMax ? undefined : file;
}

/** Creates the directory of a worker's blocks, and removes those of dead workers beside it. */
export async function openWorkerDirectory(parent: string): Promise<WorkerDirectory> {
  const directory = mkdtempSync(path.resolve(parent, prefix));
  const socket = socketIn(directory);
  const server = createServer((connection) => connection.destroy()).unref();
  // A file system without sockets only loses the clean-up.
  if (socket !== undefined) await once(server.listen(socket), "listening").catch(() => undefined);
  const cleaning = removeDeadDirectories(parent).catch(() => undefined);
  return {
    path: directory,
    async remove() {
      server.close();
      rmSync(directory, { recursive: true, force: true });
      await cleaning;
    },
  };
}

async function removeDeadDirectories(parent: string): Promise<void> {
  for (const name of (await readdir(parent)).filter((one) => one.startsWith(prefix))) {
    const directory = path.resolve(parent, name);
    if (await isDead(directory)) await rm(directory, { recursive: true, force: true }).catch(() => undefined);
  }
}

async function isDead(directory: string): Promise<boolean> {
  const file = socketIn(directory);
  if (file === undefined) return false;
  const socket = connect(file);
  try {
    await once(socket, "connect");
    return false;
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code === "ECONNREFUSED";
  } finally {
    socket.destroy();
  }
}
