import type { WorkerReport } from "./reports.ts";
import { closedReason, type WorkerEvent } from "./logged-event.ts";
import type { WorkerView } from "./page-view.ts";
import { exclusionTexts, workerStateOf } from "./texts.ts";

/** Number of stopped and lost workers that stay listed. */
const goneMax = 20;

interface WorkerSummary {
  readonly about: Pick<WorkerReport, "worker" | "host" | "address" | "slotCount">;
  isPaused: boolean;
  exclusion: { readonly reason: string; readonly untilMs: number } | undefined;
  /** Why the worker is gone. undefined: it is registered. */
  reason: string | undefined;
  doneCount: number;
  failedCount: number;
}

/** The workers of one cluster. */
export class WorkerSummaries {
  /** Gone workers are in the order in which they left. */
  readonly #workers: Map<string, WorkerSummary> = new Map();
  droppedCount = 0;

  apply(event: WorkerEvent, atMs: number): void {
    const known = this.#workers.get(event.worker);
    if (event.event === "workerJoined") {
      const { worker, slotCount, host = "", address = "" } = event;
      const { doneCount = 0, failedCount = 0 } = known ?? {};
      const state = { isPaused: false, exclusion: undefined, reason: undefined, doneCount, failedCount };
      this.#workers.set(worker, { about: { worker, slotCount, host, address }, ...state });
    }
    if (known === undefined) return;
    if (event.event === "workerLost") this.#lose(known, event.reason);
    else if (event.event === "workerPaused") known.isPaused = event.isPaused;
    else if (event.event === "workerExcluded" && event.stage === undefined)
      known.exclusion = { reason: event.reason, untilMs: atMs + event.forMs };
    else if (event.event === "workerReleased" && event.stage === undefined) known.exclusion = undefined;
  }

  countTask(worker: string | undefined, count: "doneCount" | "failedCount"): void {
    const known = this.#workers.get(worker ?? "");
    if (known !== undefined) known[count] += 1;
  }

  /** Call this after an election. Each worker registers with the new master itself. */
  disconnectAll(): void {
    for (const one of this.#workers.values()) one.reason ??= "it has not registered with the last elected master";
  }

  /** Returns the registered workers as their events describe them, with the number of tasks that each runs. */
  reports(nowMs: number, runningCountOf: (worker: string) => number): readonly WorkerReport[] {
    const registered = [...this.#workers.values()].filter(({ reason }) => reason === undefined);
    return registered.map(({ about, isPaused, exclusion }) => {
      const forMs = Math.max(0, (exclusion?.untilMs ?? 0) - nowMs);
      const exclusions = exclusion === undefined ? [] : [{ stage: undefined, reason: exclusion.reason, forMs }];
      const busySlotCount = Math.min(about.slotCount, runningCountOf(about.worker));
      return { ...about, busySlotCount, isUp: true, isPaused, isDraining: false, exclusions, residentBytes: undefined };
    });
  }

  /** Returns the registered workers, and then those that are gone. */
  views(registered: readonly WorkerReport[]): readonly WorkerView[] {
    const views = registered.map((report): WorkerView => {
      const { doneCount = 0, failedCount = 0 } = this.#workers.get(report.worker) ?? {};
      const remark = exclusionTexts(report).join("\n");
      return { ...report, isRegistered: true, state: workerStateOf(report), remark, doneCount, failedCount };
    });
    for (const { about, reason, doneCount, failedCount } of this.#gone().reverse()) {
      const state =
        reason === closedReason ? { state: "stopped", remark: "" } : { state: "lost", remark: reason ?? "" };
      views.push({ ...about, ...state, isRegistered: false, doneCount, failedCount });
    }
    return views;
  }

  /** Drops the workers that left first. */
  trim(): void {
    for (const { about } of this.#gone().slice(0, -goneMax)) {
      this.#workers.delete(about.worker);
      this.droppedCount += 1;
    }
  }

  #lose(one: WorkerSummary, reason: string): void {
    one.reason = reason;
    this.#workers.delete(one.about.worker);
    this.#workers.set(one.about.worker, one);
    this.trim();
  }

  #gone(): WorkerSummary[] {
    return [...this.#workers.values()].filter(({ reason }) => reason !== undefined);
  }
}
