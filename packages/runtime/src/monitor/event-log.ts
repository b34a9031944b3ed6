import { closeSync, fstatSync, openSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { RuntimeError } from "../runtime-error.ts";
import { EventSummary } from "./summary/event-summary.ts";
import type { LoggedEvent } from "./summary/logged-event.ts";
import { applyLine, eventVersion, readLines } from "./summary/read-events.ts";
import { LineFile } from "./line-file.ts";

/** A master reads at most this much of the file at once, about 130,000 events, because a takeover waits for it. */
const readBytesMax = 32 * 1024 * 1024;

/** Events of a cluster or a program: their summary in memory, and optionally a file with one line of JSON each. */
export class EventLog {
  readonly summary: EventSummary = new EventSummary();
  /** True if the summary lacks a part of the file. */
  hasSkipped = false;
  readonly #path: string | undefined;
  readonly #warn: (problem: string) => void;
  #file: LineFile | undefined;
  /** The summary has the lines of the file with this inode up to `#position`. */
  #inode: bigint | undefined;
  #position = 0;
  /** The names under which this log has written. The summary has those lines already. */
  readonly #ownNames: Set<string> = new Set();
  readonly #warned: Set<"read" | "write"> = new Set();

  /** Appends to the file. It throws only if it cannot open the file; later failures go to `warn`. */
  constructor(path: string | undefined, warn: (problem: string) => void) {
    this.#warn = warn;
    if (path === undefined) return;
    this.#path = resolve(path);
    try {
      this.#file = new LineFile(path);
    } catch (cause) {
      throw new RuntimeError("invalid-argument", `cannot write the event log ${path}: ${String(cause)}`, { cause });
    }
  }

  write(event: string, told: Readonly<Record<string, unknown>>): void {
    // Monotonic times of this process mean nothing to readers.
    const { atMs: _atMs, ...rest } = told;
    const at = new Date();
    const line = { v: eventVersion, at: this.#file && at.toISOString(), event, ...rest };
    const logged = line as unknown as LoggedEvent;
    this.summary.apply(logged, at.getTime());
    if (this.#file === undefined) return;
    this.#ownNames.add(logged.master);
    try {
      const { inode, start, end } = this.#file.append(JSON.stringify(line));
      if (inode === this.#inode && start === this.#position) this.#position = end;
    } catch (thrown) {
      this.#warnOnce("write", `cannot write the event log ${this.#path}, so it will lack events: ${String(thrown)}`);
    }
  }

  /** Reads the lines that earlier and other masters have appended to the file. */
  catchUp(): void {
    if (this.#path === undefined) return;
    this.#file?.recheckEnd();
    try {
      // The read of a pipe would wait for this master's own output.
      if (statSync(this.#path).isFile()) this.#readNew(this.#path);
    } catch (thrown) {
      const effect = "the page shows only the events that this master has seen";
      this.#warnOnce("read", `cannot read the event log ${this.#path}: ${String(thrown)}; ${effect}`);
    }
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  #readNew(path: string): void {
    const file = openSync(path, "r");
    try {
      const { ino, size } = fstatSync(file, { bigint: true });
      const end = Number(size);
      // The file was rotated or truncated.
      if (ino !== this.#inode || end < this.#position) this.#position = 0;
      this.#inode = ino;
      const start = Math.max(this.#position, end - readBytesMax);
      this.hasSkipped ||= start > this.#position;
      const apply = (event: LoggedEvent, atMs: number): void => {
        if (!this.#ownNames.has(event.master)) this.summary.apply(event, atMs);
      };
      for (const line of readLines(file, { start, end }))
        this.#position = applyLine(line, apply) || line.isComplete ? line.end : line.start;
    } finally {
      closeSync(file);
    }
  }

  #warnOnce(kind: "read" | "write", problem: string): void {
    if (!this.#warned.has(kind)) this.#warn(problem);
    this.#warned.add(kind);
  }
}
