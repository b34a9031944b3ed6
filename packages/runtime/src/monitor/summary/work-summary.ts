import type { JobRow, WorkView } from "./page-view.ts";
import type { WorkReport } from "./reports.ts";
import { countText, cutText, durationText, remarkLengthMax } from "./texts.ts";

const nouns: Readonly<Record<WorkReport["kind"], string | undefined>> = {
  query: "row",
  map: "item",
  actor: "call",
  generator: "value",
  call: undefined,
};

/** A query, a map, an actor, a generator or a call, as its reports describe it. */
export class WorkSummary {
  /** The number of its cluster or program in the event log. */
  readonly cluster: number;
  #report: WorkReport;
  #lastMs: number = 0;

  constructor(report: WorkReport, cluster: number) {
    this.#report = report;
    this.cluster = cluster;
  }

  get job(): string {
    return this.#report.work;
  }

  /** Its address. The id is not enough, because each program counts from 1. */
  get key(): string {
    return `${this.job}-${this.#report.startedAtMs.toString(36)}`;
  }

  /** undefined: it is running. Work with a failed item counts as failed, so that it is kept longer. */
  get end(): { readonly outcome: string } | undefined {
    const { state, failedCount = 0 } = this.#report;
    return state === "running" ? undefined : { outcome: failedCount > 0 ? "failed" : state };
  }

  get size(): number {
    return this.#report.plan?.length ?? 0;
  }

  apply(report: WorkReport, atMs: number): void {
    const { endedAtMs: _, ...earlier } = this.#report;
    this.#report = { ...earlier, ...report };
    this.#lastMs = atMs;
  }

  /** Call this when its reports have stopped. A later one reopens it. */
  interrupt(): void {
    if (this.end === undefined) this.#report = { ...this.#report, state: "unfinished", endedAtMs: this.#lastMs };
  }

  row(): JobRow {
    const { work: job, label, state, startedAtMs, endedAtMs, doneCount = 0, totalCount = 0 } = this.#report;
    const about = { key: this.key, cluster: this.cluster, job, title: cutText(label, 500), state, isDetached: false };
    const remark = cutText(remarkOf(this.#report), remarkLengthMax);
    return {
      ...about,
      startedAtMs,
      endedAtMs,
      doneCount,
      taskCount: totalCount,
      amount: amountOf(this.#report),
      remark,
    };
  }

  view(): WorkView {
    return { ...this.#report, ...this.row() };
  }
}

function amountOf({ kind, doneCount, totalCount }: WorkReport): string {
  const noun = nouns[kind];
  if (noun === undefined || doneCount === undefined) return "";
  if (totalCount === undefined) return countText(doneCount, noun);
  return `${doneCount.toLocaleString("en")} of ${countText(totalCount, noun)}`;
}

function remarkOf({ kind, state, failedCount = 0, why, functions: [slowest] = [] }: WorkReport): string {
  if (why === undefined)
    return slowest === undefined ? "" : `${durationText(slowest.ms)} in the function ${slowest.name}`;
  if (state === "failed" || failedCount === 0) return why;
  return `${countText(failedCount, nouns[kind] ?? "call")} failed; the last: ${why}`;
}
