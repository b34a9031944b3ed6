import { rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { connectInDirectory, listenInDirectory } from "./local-socket.ts";

/**
 * A listening socket in a directory. It shows that its process lives, because the system closes it when the process or its
 * thread ends. It stays open while the process is paused.
 */
export interface LifeSocket {
  /** Sets whether the socket keeps the process alive. At first it does not. */
  keepProcess(isKept: boolean): void;
  /** Closes the socket and removes its file. */
  close(): void;
}

/** Listens under a name that is unique on the machine. Rejects with the error of Node.js if the file system has no sockets. */
export async function openLifeSocket(directory: string, name: string): Promise<LifeSocket> {
  const watchers = new Set<Socket>();
  const server = createServer((socket) => {
    watchers.add(socket);
    socket.on("error", () => undefined).on("close", () => watchers.delete(socket));
    socket.resume().unref();
  });
  await listenInDirectory(server, directory, name);
  server.unref();
  return {
    keepProcess: (isKept) => void (isKept ? server.ref() : server.unref()),
    close: () => {
      server.close();
      for (const socket of watchers) socket.destroy();
      try {
        rmSync(join(directory, name), { force: true });
      } catch {
        // The directory may have become read-only. Others then remove the file, as after a kill.
      }
    },
  };
}

/** True if a process listens under the name, false if none does, undefined if it cannot be determined. */
export async function hasListener(directory: string, name: string): Promise<boolean | undefined> {
  const found = await watchListener(directory, name);
  if (typeof found !== "object") return found;
  found.destroy();
  return true;
}

/** Like `hasListener`, but returns a connection if it gets one. That connection closes at the latest with the listener. */
export function watchListener(directory: string, name: string): Promise<Socket | boolean | undefined> {
  return connectInDirectory(directory, name).then(
    (socket) => socket.resume().unref(),
    ({ code = "" }: NodeJS.ErrnoException) => {
      // A copied socket can be an ordinary file.
      if (["ECONNREFUSED", "ENOENT", "ENOTSOCK"].includes(code)) return false;
      return code === "EAGAIN" ? true : undefined;
    },
  );
}
