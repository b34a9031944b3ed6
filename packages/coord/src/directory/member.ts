import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers";
import { boundNameOf, connectToOwner, type LifeSocket, openLifeSocket, socketRealmOf } from "@tutti/link/sockets";
import { randomHex } from "@tutti/stdx/files";

/**
 * A thread that shows by a socket in a folder that it lives. Its id is the password of its sessions, so the stored
 * sessions name their owners.
 */
export interface Member extends LifeSocket {
  /** 16 bytes in hex: 4 for the realm of its socket, 4 for its process id, and 8 random ones. */
  readonly id: string;
}

const pollMsMax = 250;

/** Opens the socket of a new member. Its file is named by `prefix` and the id. `onWatcher`: see `openLifeSocket`. */
export async function openMember(folder: string, prefix: string = "", onWatcher?: () => void): Promise<Member> {
  const id = socketRealmOf(folder) + process.pid.toString(16).padStart(8, "0") + randomHex(16);
  const socket = await openLifeSocket(folder, prefix + id, onWatcher);
  try {
    // A pipe has no file by which others could find it.
    if (process.platform === "win32") writeFileSync(join(folder, prefix + id), "");
    // While this file and the process exist, a probe on macOS takes a refused connection for a full backlog.
    else if (process.platform !== "linux") writeFileSync(join(folder, boundNameOf(prefix + id)), "");
  } catch (thrown) {
    socket.close();
    throw thrown;
  }
  return { ...socket, id };
}

/** Returns the ids of the members that have a file, dead or alive. */
export function listMembers(folder: string, prefix: string = ""): readonly string[] {
  const ids = readdirSync(folder).flatMap((name) => (name.startsWith(prefix) ? [name.slice(prefix.length)] : []));
  return ids.filter((id) => /^[\da-f]{32}$/.test(id));
}

/** Returns the process id in a member's id, or in the name of its file. */
function pidOf(name: string): number {
  return Number.parseInt(name.slice(-24, -16), 16);
}

/** True if one member can tell whether the other lives. */
export function isSameRealm(id: string, other: string): boolean {
  return id.slice(0, 8) === other.slice(0, 8);
}

/** A watch for the end of a member. It does not keep the process alive. */
export interface MemberWatch {
  /** Resolves after the first probe: with true if the member has ended. */
  readonly hasEnded: Promise<boolean>;
  stop(): void;
}

/**
 * Calls `onEnd` when the member with this file has ended. A paused member has not. It must be of this process's realm.
 */
export function watchMember(folder: string, name: string, onEnd: () => void): MemberWatch {
  let isStopped = false;
  let connection: { destroy(): void } | undefined;
  // The locked file of macOS may be released a moment after the socket, so the first pauses are short.
  let pollMs = 1;
  const probe = async (): Promise<boolean> => {
    const found = await connectToOwner({ proof: "socket", directory: folder, name, pid: pidOf(name) });
    if (typeof found === "object") connection = found.once("close", probeAgain);
    if (isStopped) connection?.destroy();
    if (isStopped || typeof found === "object") return false;
    if (found === "dead") return (onEnd(), true);
    pollMs = Math.min(2 * pollMs, pollMsMax);
    setTimeout(probeAgain, pollMs).unref();
    return false;
  };
  const probeAgain = (): void => void (isStopped || probe());
  const stop = (): void => {
    isStopped = true;
    connection?.destroy();
  };
  return { hasEnded: probe(), stop };
}
