import { createMutex, timerMsMax } from "@tutti/stdx";
import type { Clock } from "../../clock.ts";
import type { LoggedJob, LoggedName } from "../../core/master-state.ts";
import type { NameAnswer, NameQuestion, NumberedJob } from "../wire/driver-messages.ts";
import type { MasterLog } from "./master-log.ts";

interface NameParts {
  readonly log: MasterLog;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** How long a name lives after its last use. */
  readonly retentionMs: number;
}

/** Keeps the receipts of detached programs. A name lives until some time after its last use and its last job. */
export class DetachedNames {
  readonly #parts: NameParts;
  /** A change must see the receipts of all earlier ones. */
  readonly #turns = createMutex();
  #cancelExpiry: (() => void) | undefined;

  constructor(parts: NameParts) {
    this.#parts = parts;
    this.#planExpiry();
  }

  /** Repeating a question has no further effect. */
  use({ name, changes }: NameQuestion): Promise<NameAnswer> {
    const { log } = this.#parts;
    return this.#turns.run(async () => {
      const stored = log.state.names.get(name)?.receipts;
      // A name may expire while its program is idle.
      const isRejected = (changes ?? []).some(
        ({ id, expected, receipt }) => stored?.has(id) === true && ![expected, receipt].includes(stored.get(id)),
      );
      // A master that was replaced would miss the receipts of its successor.
      if (isRejected || (stored ?? changes) === undefined) await log.confirm();
      else await this.#append(name, changes?.map(({ id, receipt }) => [id, receipt]) ?? []);
      if (changes !== undefined) return { isRejected, receipts: new Map(), numbered: new Map() };
      return { isRejected, receipts: new Map(stored), numbered: this.#numbered(name) };
    });
  }

  /** Deletes a receipt. Returns false if no name has it. */
  forget(id: string): Promise<boolean> {
    return this.#turns.run(async () => {
      const [name] = [...this.#parts.log.state.names].find(([, { receipts }]) => receipts.has(id)) ?? [];
      if (name !== undefined) await this.#append(name, [[id, ""]]);
      return name !== undefined;
    });
  }

  close(): void {
    this.#cancelExpiry?.();
  }

  async #append(name: string, receipts: readonly (readonly [string, string | null])[]): Promise<void> {
    await this.#parts.log.append({ kind: "name", name, atMs: this.#parts.clock.wallMs(), receipts });
    if (this.#cancelExpiry === undefined) this.#planExpiry();
  }

  #jobsOf(name: string): readonly LoggedJob[] {
    // The name of another program may begin with this one.
    const isOwn = ({ request }: LoggedJob): boolean => request.slice(0, request.lastIndexOf("/")) === name;
    return [...this.#parts.log.state.jobs.values()].filter((job) => job.body !== undefined && isOwn(job));
  }

  #numbered(name: string): ReadonlyMap<number, NumberedJob> {
    const numbered = new Map<number, NumberedJob>();
    for (const { request, body, end } of this.#jobsOf(name)) {
      if (body?.shape === undefined || (end !== undefined && end.result === undefined)) continue;
      numbered.set(Number(request.slice(name.length + 1)), { shape: body.shape, receipt: end?.receipt });
    }
    return numbered;
  }

  #leftMs(name: string, { usedAtMs }: LoggedName): number {
    const nowMs = this.#parts.clock.wallMs();
    const lastMs = this.#jobsOf(name).reduce((last, { end }) => Math.max(last, end?.atMs ?? nowMs), usedAtMs);
    return lastMs + this.#parts.retentionMs - nowMs;
  }

  #planExpiry(): void {
    const { log, clock, signal } = this.#parts;
    this.#cancelExpiry?.();
    this.#cancelExpiry = undefined;
    if (log.state.names.size === 0 || signal.aborted) return;
    const waitMs = [...log.state.names].reduce((least, name) => Math.min(least, this.#leftMs(...name)), timerMsMax);
    const expire = async (): Promise<void> => {
      for (const [name, logged] of [...log.state.names])
        if (this.#leftMs(name, logged) <= 0) await log.append({ kind: "nameExpired", name });
      this.#planExpiry();
    };
    // A master that cannot write has lost its leadership.
    this.#cancelExpiry = clock.after(Math.max(1, waitMs), () => void this.#turns.run(expire).catch(() => undefined));
  }
}
