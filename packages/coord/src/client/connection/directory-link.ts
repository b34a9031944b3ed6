import type { DirectoryLife } from "../../core/client/connection-life.ts";
import type { Request } from "../../protocol/requests.ts";

/** The lock of a lease. */
export interface HeldLock {
  /** The path with the chroot. */
  readonly path: string;
  readonly isShared: boolean;
}

/** A process of this machine that works under a lock. */
export interface LockWorker {
  readonly sessionId: bigint;
  readonly pid: number;
}

/** The side of a shared directory that its session uses. Its hosts recognize a write that is sent again. */
export interface DirectoryLink extends DirectoryLife {
  /**
   * True if the member has served itself at first. Its program is not told when the session moves from host to host.
   */
  readonly hasBegunAlone: boolean;
  /** Call it before a request is sent. It may close the channel. */
  announce(request: Request): void;
  /** True if a host is starting, or has written the log within this time. */
  isBusyWithin(ms: number): boolean;
  /** Gives up the membership after the session has ended. */
  leave(): Promise<void>;
  /** Keeps the process alive during a call of a session with `unref`. */
  readonly onCall?: (call: Promise<unknown>) => void;
  /**
   * True once after each removal of the directory. The next connection then goes to a new tree, so call it only if the
   * session renews itself.
   */
  startsOver(): boolean;
  /**
   * Shows to other processes, without a file, that this session works under a lock. Returns a function that ends this.
   * undefined: the directory was removed, so the lock must not be granted.
   */
  markWork(lock: HeldLock, sessionId: bigint): (() => void) | undefined;
  /** Returns the processes whose marks exclude this lock, at least those from before the session's last connection. */
  findWorkers(lock: HeldLock): readonly LockWorker[];
}
