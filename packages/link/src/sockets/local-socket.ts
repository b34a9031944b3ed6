import { closeSync, mkdtempSync, openSync, renameSync, rmdirSync, symlinkSync, unlinkSync } from "node:fs";
import { connect, type Server, type Socket } from "node:net";
import { join, resolve as absolute } from "node:path";

/** Maximum length of a socket path on every Unix: 104 bytes with the final zero on macOS, 108 on Linux. */
const pathBytesMax = 103;

/** Returns the name under which a socket is bound, before it gets its own. */
export function boundNameOf(name: string): string {
  return `${name}.new`;
}

/**
 * Listens on a Unix socket in a directory, or on a named pipe on Windows. The name must be unique on the machine. The caller
 * removes the file. Processes in other containers can connect, too, because the kernel finds the socket by its file.
 */
export async function listenInDirectory(server: Server, directory: string, name: string): Promise<void> {
  const isPipe = process.platform === "win32";
  // Between bind and listen, a socket refuses connections like that of a dead process. So it gets its name afterwards.
  const first = isPipe ? name : boundNameOf(name);
  await withAddress(directory, first, async (path) => {
    await new Promise<void>((resolve, reject) => {
      server.on("error", reject);
      // `exclusive`: a worker of `node:cluster` would otherwise share a listener of the primary process, which may
      // outlive it. `writableAll`: the directory decides who has access. A pipe has no directory.
      server.listen({ path, exclusive: true, writableAll: !isPipe }, resolve);
    });
  });
  try {
    if (!isPipe) renameSync(join(directory, first), join(directory, name));
  } catch (thrown) {
    server.close();
    throw thrown;
  }
}

/** Connects to a listener of `listenInDirectory`. Rejects with the error of Node.js. A later error only closes the socket. */
export function connectInDirectory(directory: string, name: string): Promise<Socket> {
  return withAddress(directory, name, (path) => {
    return new Promise((resolve, reject) => {
      const socket = connect(path, () => resolve(socket)).on("error", reject);
    });
  });
}

/** Calls `use` with a path to the socket that is short enough. */
async function withAddress<Result>(
  directory: string,
  name: string,
  use: (address: string) => Promise<Result>,
): Promise<Result> {
  if (process.platform === "win32") return use(`\\\\.\\pipe\\tutti-${name}`);
  const path = join(directory, name);
  if (Buffer.byteLength(path) <= pathBytesMax) return use(path);
  if (process.platform === "linux") {
    const fd = openSync(directory, "r");
    return use(`/proc/self/fd/${fd}/${name}`).finally(() => closeSync(fd));
  }
  const folder = mkdtempSync("/tmp/tutti-");
  symlinkSync(absolute(directory), join(folder, "d"));
  return use(join(folder, "d", name)).finally(() => {
    unlinkSync(join(folder, "d"));
    rmdirSync(folder);
  });
}
