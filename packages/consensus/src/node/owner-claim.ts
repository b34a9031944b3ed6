import { randomUUID } from "node:crypto";
import { open, readFile, rm, stat } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { openLifeSocket } from "@tutti/link/sockets";
import { createMutex } from "@tutti/stdx";
import { renameWithRetry } from "@tutti/stdx/files";

/** Time between two heartbeats of an owner. */
const beatMs = 2000;

const prefix = "owner-";
const claimPattern = /^owner-([\da-f-]{36})$/;

/** True if a file in a data directory belongs to the lock, not to the log. */
export function isClaimName(name: string): boolean {
  return name.startsWith(prefix);
}

/** Returns the id of a claim from its file name; undefined for other files. */
export function claimIdOf(name: string): string | undefined {
  return claimPattern.exec(name)?.[1];
}

export function claimNameOf(id: string): string {
  return `${prefix}${id}`;
}

export function socketNameOf(id: string): string {
  return `${prefix}${id}.sock`;
}

/** Content of a claim: the process that owns the directory or is about to take it. */
export interface Claimant {
  readonly pid: number;
  readonly host: string;
  readonly since: string;
  /** Identifies one boot of a kernel. Containers on a host share it. */
  readonly kernel: string;
  /** Device number of the mounted file system. */
  readonly device: number;
  readonly hasSocket: boolean;
  /** Number of heartbeats so far; 0 before the process owns the directory. */
  readonly beats: number;
}

/** This process's claim to a directory. */
export interface Claim {
  readonly id: string;
  /** Marks this process as the owner, and starts the heartbeat. */
  own(): Promise<void>;
  withdraw(): Promise<void>;
}

/** Publishes a claim of this process. Its socket listens before others can see the claim. */
export async function makeClaim(directory: string): Promise<Claim> {
  const id = randomUUID();
  const path = join(directory, claimNameOf(id));
  const socket = await openLifeSocket(directory, socketNameOf(id)).catch(() => undefined);
  const about: Omit<Claimant, "beats"> = {
    pid: process.pid,
    host: hostname(),
    since: new Date().toISOString(),
    kernel: await readKernel(),
    device: (await stat(directory)).dev,
    hasSocket: socket !== undefined,
  };
  const write = async (target: string, beats: number): Promise<void> => {
    const file = await open(target, beats === 0 ? "w" : "r+");
    try {
      // The length is constant, so that a heartbeat overwrites the previous one completely.
      await file.write(`${JSON.stringify(about).slice(0, -1)},"beats":${String(beats).padStart(12)}}\n`, 0);
    } finally {
      await file.close();
    }
  };
  try {
    await write(`${path}.new`, 0);
    await renameWithRetry(`${path}.new`, path);
  } catch (thrown) {
    socket?.close();
    throw thrown;
  }
  let beats = 0;
  const heartbeats = createMutex();
  let timer: NodeJS.Timeout | undefined;
  return {
    id,
    own: async () => {
      await write(path, (beats += 1));
      timer = setInterval(() => {
        heartbeats.run(() => write(path, (beats += 1))).catch(() => undefined);
      }, beatMs);
      timer.unref();
    },
    withdraw: async () => {
      clearInterval(timer);
      await heartbeats.settled();
      // The directory may have become read-only. The next owner then removes the files, as after a kill.
      await rm(path, { force: true }).catch(() => undefined);
      socket?.close();
    },
  };
}

/** Identifies the boot of the kernel. Uses the host name on other systems than Linux. */
export async function readKernel(): Promise<string> {
  const boot = await readFile("/proc/sys/kernel/random/boot_id", "utf8").catch(() => "");
  return boot.trim() || hostname();
}
