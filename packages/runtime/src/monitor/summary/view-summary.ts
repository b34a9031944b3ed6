import type { WorkerReport } from "./reports.ts";
import type { EventSummary } from "./event-summary.ts";
import type { Surroundings } from "./job-summary.ts";
import type { JobPage, JobRow, JobView, PageQuery, PageSource, PageView, WorkView } from "./page-view.ts";
import { countText, cutText } from "./texts.ts";

const pageLength = 20;

/** The jobs that a page can reach. */
export interface JobIndex {
  /** In the order of {@link compareRows}. */
  readonly rows: readonly JobRow[];
  /** undefined: the details cannot be read. */
  readonly viewOf: (key: string) => JobView | WorkView | undefined;
  /** Sentences about missing jobs and events. */
  readonly omissions: readonly string[];
}

export interface ViewParts extends Surroundings {
  readonly source: PageSource;
  readonly index: JobIndex;
}

/** Returns the data of one page. Its size does not depend on the age of the cluster. */
export function viewSummary(summary: EventSummary, query: PageQuery, parts: ViewParts): PageView {
  const { source, nowMs, workers, index } = parts;
  const { cluster, streams } = summary;
  const chosen = query.job === "" ? undefined : index.rows.find(({ key, job }) => [key, job].includes(query.job));
  const view = chosen && index.viewOf(chosen.key);
  return {
    source,
    nowMs,
    lastEventMs: summary.lastMs,
    master: cluster.master,
    program: cluster.program,
    term: cluster.term,
    cluster: cluster.number,
    workers: cluster.workers.views(workers),
    streams: streams.views(nowMs),
    jobs: pageOf(index.rows, query),
    job: view !== undefined && "stages" in view ? view : undefined,
    work: view !== undefined && "kind" in view ? view : undefined,
    notices: summary.notices.toReversed(),
    omissions: [
      ...index.omissions,
      ...droppedText(cluster.workers.droppedCount, "stopped or lost worker"),
      ...droppedText(streams.droppedCount, "ended stream"),
    ],
  };
}

/** Returns the view of a running master or program. `workers`: undefined unless it is a master that leads. */
export function viewLive(
  { summary, hasSkipped }: { readonly summary: EventSummary; readonly hasSkipped: boolean },
  query: PageQuery,
  { source, workers }: { readonly source: PageSource; readonly workers: readonly WorkerReport[] | undefined },
): PageView {
  const nowMs = Date.now();
  const around = { nowMs, workers: workers ?? summary.reportWorkers(nowMs) };
  const droppedCount = summary.jobs.droppedCount + summary.work.droppedCount;
  const droppedFailedCount = summary.jobs.droppedFailedCount + summary.work.droppedFailedCount;
  const omissions = [
    ...droppedText(droppedCount, "ended job", ` ${droppedFailedCount.toLocaleString("en")} of them failed.`),
    ...(hasSkipped ? ["This master has read only the end of its event log."] : []),
  ];
  if (omissions.length > 0) omissions.push("tutti history FILE shows every job of an event log.");
  const jobs = [...summary.jobs.all(), ...summary.work.all()];
  const index: JobIndex = {
    rows: jobs.map((job) => job.row(around)).sort(compareRows),
    viewOf: (key) => jobs.findLast((job) => job.key === key)?.view(around),
    omissions,
  };
  return viewSummary(summary, query, { ...around, source, index });
}

/** Open jobs come first, and then the newest. */
export function compareRows(left: JobRow, right: JobRow): number {
  const byEnd = Number(left.endedAtMs !== undefined) - Number(right.endedAtMs !== undefined);
  return byEnd || right.startedAtMs - left.startedAtMs || numberOf(right) - numberOf(left);
}

function numberOf({ job }: JobRow): number {
  return Number.parseInt(job.slice(1), 10);
}

function pageOf(all: readonly JobRow[], { state, name, from }: PageQuery): JobPage {
  const part = name.trim().toLowerCase();
  const isNamed = ({ job, title, remark }: JobRow): boolean =>
    part === "" || job === part || `${title}\n${remark}`.toLowerCase().includes(part);
  const matches = all.filter((row) => (state === "" || row.state === state) && isNamed(row));
  // A page starts at a job instead of a position, so that new jobs do not move it.
  const found = from === "" ? 0 : matches.findIndex(({ key }) => key === from);
  const offset = found < 0 ? Math.max(0, matches.length - pageLength) : found;
  return {
    rows: matches.slice(offset, offset + pageLength).map((row) => ({ ...row, remark: cutText(row.remark, 160) })),
    offset,
    matchCount: matches.length,
    newer: offset > pageLength ? matches[offset - pageLength]?.key : offset > 0 ? "" : undefined,
    older: matches[offset + pageLength]?.key,
  };
}

function droppedText(count: number, noun: string, more: string = ""): readonly string[] {
  return count === 0 ? [] : [`${countText(count, noun)} ${count === 1 ? "is" : "are"} no longer kept.${more}`];
}
