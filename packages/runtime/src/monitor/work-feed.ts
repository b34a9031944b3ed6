import type { JobEvents, WorkCounts } from "../core/job-events.ts";
import type { EventSource } from "../executor/executor.ts";
import { listenTo } from "./listen-to.ts";
import type { WorkReport } from "./summary/reports.ts";

/** Changes of running work are reported this often. A single call is listed only if it fails, or runs that long. */
const reportEveryMs = 1000;

/** The program has ended such work itself. */
const canceledCodes: ReadonlySet<string | undefined> = new Set(["canceled", "executor-closed"]);

const letters: Readonly<Record<WorkReport["kind"], string>> = {
  query: "q",
  map: "m",
  actor: "a",
  generator: "g",
  call: "c",
};

type Changes = Partial<WorkReport>;

interface OpenWork {
  readonly about: WorkReport;
  /** The fields that the next report adds. undefined: none is due. */
  changes: Changes | undefined;
  /** The last profile's plan. A report leaves it out while it stays the same. */
  plan?: WorkReport["plan"];
}

/** Turns the events of the work that a driver runs itself into reports, for its own monitor or for a master. */
export class WorkFeed {
  /** By `q7` for a query and `w7` for other work. */
  readonly #open: Map<string, OpenWork> = new Map();
  readonly #report: (report: WorkReport) => void;
  readonly #stopListening: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(events: EventSource<JobEvents>, report: (report: WorkReport) => void) {
    this.#report = report;
    this.#stopListening = listenTo(events, {
      queryStarted: ({ queryId, label }) => this.#start(`q${queryId}`, "query", label),
      queryProfiled: ({ queryId, plan, functions }) => {
        const open = this.#open.get(`q${queryId}`);
        if (open === undefined) return;
        this.#change(open, { functions, ...(plan !== open.plan && { plan }) });
        open.plan = plan;
      },
      queryFinished: ({ queryId, outcome, error, rowCount, queuedMs }) =>
        this.#finish(`q${queryId}`, { ...endOf(outcome, error), doneCount: rowCount, queuedMs }),
      workStarted: ({ workId, kind, label }) => this.#start(`w${workId}`, kind, label),
      workProgressed: (event) => this.#change(this.#open.get(`w${event.workId}`), countsOf(event)),
      workFinished: (event) =>
        this.#finish(`w${event.workId}`, { ...countsOf(event), ...endOf(event.outcome, event.error) }),
    });
  }

  close(): void {
    this.#stopListening();
    clearTimeout(this.#timer);
    this.#open.clear();
  }

  #start(key: string, kind: WorkReport["kind"], label: string): void {
    const work = letters[kind] + key.slice(1);
    const open: OpenWork = {
      about: { work, kind, label, state: "running", startedAtMs: Date.now() },
      changes: undefined,
    };
    this.#open.set(key, open);
    if (kind === "call") this.#change(open, {});
    else this.#report(open.about);
  }

  #change(open: OpenWork | undefined, changes: Changes): void {
    if (open === undefined) return;
    open.changes = { ...open.changes, ...changes };
    this.#reportLater();
  }

  #reportLater(): void {
    this.#timer ??= setTimeout(() => this.#reportChanges(), reportEveryMs).unref();
  }

  #reportChanges(): void {
    this.#timer = undefined;
    const nowMs = Date.now();
    for (const open of this.#open.values()) {
      const { about, changes } = open;
      if (changes === undefined) continue;
      if (about.kind === "call" && nowMs - about.startedAtMs < reportEveryMs) this.#reportLater();
      else {
        open.changes = undefined;
        this.#report({ ...about, ...changes });
      }
    }
  }

  #finish(key: string, end: Changes): void {
    const open = this.#open.get(key);
    if (open === undefined) return;
    this.#open.delete(key);
    const { about, changes } = open;
    const endedAtMs = Date.now();
    const isQuickCall = about.kind === "call" && changes !== undefined && endedAtMs - about.startedAtMs < reportEveryMs;
    if (!isQuickCall || end.state === "failed") this.#report({ ...about, ...changes, ...end, endedAtMs });
  }
}

function countsOf({ doneCount, failedCount, totalCount, error }: WorkCounts): Changes {
  return { doneCount, failedCount, totalCount, why: error?.message, stack: error?.stack };
}

function endOf(outcome: "succeeded" | "failed", error: WorkCounts["error"]): Changes {
  const isCanceled = outcome === "failed" && canceledCodes.has(error?.code);
  return { state: isCanceled ? "canceled" : outcome, why: error?.message, stack: error?.stack };
}
