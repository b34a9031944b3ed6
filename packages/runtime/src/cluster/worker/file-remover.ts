import { rmSync } from "node:fs";

/** The thread that removes the files also sends the heartbeats, and a job can leave tens of thousands. */
const turnMsMax = 20;

/** Removes files at once, and in later turns of the event loop if there are too many for one. */
export class FileRemover {
  readonly #pending: Set<string> = new Set();
  #nextTurn: NodeJS.Immediate | undefined;

  remove(files: readonly string[]): void {
    for (const file of files) this.#pending.add(file);
    if (this.#nextTurn === undefined) this.#removeSome();
  }

  /** Call this before a file is written, because an earlier one of its name may still wait. */
  finish(file: string): void {
    if (this.#pending.delete(file)) removeFile(file);
  }

  readonly #removeSome = (): void => {
    this.#nextTurn = undefined;
    const untilMs = performance.now() + turnMsMax;
    for (const file of this.#pending) {
      if (performance.now() > untilMs) {
        this.#nextTurn = setImmediate(this.#removeSome);
        return;
      }
      this.finish(file);
    }
  };
}

function removeFile(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch {
    // The file goes with the worker's directory. The next write reports a broken disk.
  }
}
