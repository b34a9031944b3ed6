import { mkdirSync, rmdirSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
import { reserveDirectory, type ReservedDirectory } from "./fragment-directory.ts";

/** Creating and removing the directory takes a tenth of a short query, so it outlasts pauses up to this length. */
const pauseMsMax = 100;

/** A query may run a few statements. This number of them in a row shows a loop of queries. */
const loopUsesMin = 4;

/**
 * The directory for the spill files of an engine. The engine would create it readable by all users, so it exists, as a
 * private one, while a connection runs statements. An idle thread may be terminated, and must not leave it behind.
 */
export class SpillDirectory {
  readonly #reserved: ReservedDirectory;
  #userCount: number = 0;
  /** The number of uses since the last longer pause. */
  #useCount: number = 0;
  #releasedAtMs: number = -Infinity;
  /** Set while the directory exists only for the next query of a loop. */
  #waiting: NodeJS.Timeout | undefined;

  /** `parent`: default is the system's temporary directory. */
  constructor(parent: string | undefined) {
    this.#reserved = reserveDirectory(parent);
  }

  get path(): string {
    return this.#reserved.path;
  }

  /** Keeps the directory until the returned function is called, and beyond that while it has files. */
  use(): () => void {
    this.#userCount += 1;
    if (this.#userCount === 1) {
      this.#useCount = performance.now() - this.#releasedAtMs < pauseMsMax ? this.#useCount + 1 : 1;
      if (!this.#endWait()) tryTo(() => mkdirSync(this.path, { mode: 0o700 }));
    }
    return () => {
      this.#userCount -= 1;
      if (this.#userCount > 0) return;
      this.#releasedAtMs = performance.now();
      if (!isMainThread || this.#useCount < loopUsesMin) tryTo(() => rmdirSync(this.path));
      else this.#waiting = setTimeout(() => this.removeIfIdle(), pauseMsMax).unref();
    };
  }

  /** Removes the directory if it only waits for another query. */
  removeIfIdle(): void {
    if (this.#endWait()) tryTo(() => rmdirSync(this.path));
  }

  remove(): Promise<void> {
    this.#endWait();
    return this.#reserved.remove();
  }

  /** True if the directory was waiting. */
  #endWait(): boolean {
    const waiting = this.#waiting;
    clearTimeout(waiting);
    this.#waiting = undefined;
    return waiting !== undefined;
  }
}

function tryTo(change: () => void): void {
  try {
    change();
  } catch {
    // The directory has files, or cannot be written. The engine reports the latter if a query has to spill.
  }
}
