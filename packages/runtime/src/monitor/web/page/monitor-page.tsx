import type { VNode } from "preact";
import type { PageQuery, PageView } from "../../summary/page-view.ts";
import { countText } from "../../summary/texts.ts";
import { timeText } from "./formats.ts";
import { JobDetails } from "./job-details.tsx";
import { JobList } from "./job-list.tsx";
import { StreamList } from "./stream-list.tsx";
import { WorkDetails } from "./work-details.tsx";
import { WorkerList } from "./worker-list.tsx";

/** The server of the page does not respond. */
export interface Silence {
  /** The time of its last response. undefined: there was none. */
  readonly sinceMs: number | undefined;
  /** The text of a response that reports an error. "": none. */
  readonly problem: string;
}

export interface PageProps {
  /** undefined: the server has never responded. */
  readonly view: PageView | undefined;
  readonly query: PageQuery;
  /** The job that `view` was asked for. */
  readonly askedJob: string;
  readonly silence: Silence | undefined;
  /** The width of drawings, in pixels. */
  readonly width: number;
}

export function MonitorPage({ view, query, askedJob, silence, width }: PageProps): VNode {
  const { mode, text } = statusOf(view, silence);
  const registered = view?.workers.filter(({ isRegistered }) => isRegistered) ?? [];
  const slotCount = registered.reduce((sum, worker) => sum + worker.slotCount, 0);
  return (
    <div data-mode={mode}>
      <header>
        <h1>{view?.program === undefined ? "Tutti cluster" : `Tutti: ${view.program.program}`}</h1>
        <strong id="mode">{mode}</strong>
        {view?.program !== undefined && (
          <span
            id="program"
            class="soft"
          >{`process ${view.program.pid}, ${countText(view.program.slotCount, "slot")}`}</span>
        )}
        {view?.master !== undefined && view.program === undefined && (
          <>
            <span id="master">{`master ${view.master}${view.term === 0 ? "" : `, term ${view.term}`}`}</span>
            <span
              id="slots"
              class="soft"
            >{`${countText(registered.length, "worker")}, ${countText(slotCount, "slot")}`}</span>
          </>
        )}
      </header>
      <p id="status" role="status" hidden={text === ""}>
        {text}
      </p>
      {view !== undefined && (
        <main>
          {view.program === undefined && <WorkerList workers={view.workers} isLive={mode === "live"} />}
          <StreamList view={view} />
          <JobList view={view} query={query} />
          {view.work !== undefined && <WorkDetails work={view.work} view={view} />}
          {askedJob !== "" && view.work === undefined && <JobDetails view={view} asked={askedJob} width={width} />}
          <h2>Last events</h2>
          <ol id="events" class="wide">
            {view.notices.map(({ number, atMs, text: notice, tone }) => (
              <li key={number} class={tone}>
                <span class="soft">{timeText(atMs)}</span> {notice}
              </li>
            ))}
          </ol>
        </main>
      )}
    </div>
  );
}

/** Returns the title of the tab, so that the tabs of several masters and programs differ. */
export function tabTitleOf({ view, silence }: Pick<PageProps, "view" | "silence">): string {
  const chosen = view?.job ?? view?.work;
  const place = view?.program?.program ?? location.host;
  return [
    ...(chosen ? [`${chosen.job}: ${chosen.title}`] : []),
    `${place} (${statusOf(view, silence).mode})`,
    "Tutti",
  ].join(" · ");
}

function statusOf(view: PageView | undefined, silence: Silence | undefined): { mode: string; text: string } {
  if (view === undefined || silence !== undefined) {
    const server = view?.source.kind === "history" ? "tutti history" : view?.program ? "The program" : "The master";
    const cause = server === "The program" ? "It has ended, or a function blocks its main thread. " : "";
    const since = silence?.sinceMs === undefined ? "" : ` since ${timeText(silence.sinceMs)}`;
    const text = `${server} has not responded${since}, so everything below may be outdated. ${cause}The page keeps asking.`;
    return { mode: "no answer", text: `${text} ${silence?.problem ?? ""}`.trim() };
  }
  const { source, lastEventMs } = view;
  if (source.kind === "live") return { mode: "live", text: "" };
  const until = lastEventMs === undefined ? undefined : `up to its last event at ${timeText(lastEventMs)}`;
  if (source.kind === "history") {
    const text =
      until === undefined ? `${source.file} has no events.` : `This is the event log ${source.file}, ${until}.`;
    return { mode: "history", text };
  }
  const leader = source.leader === undefined ? "No master is elected." : `The master ${source.leader} leads.`;
  const shown =
    until === undefined
      ? "To see the cluster here, give all masters the same --event-log."
      : `The page shows the cluster as this standby knows it, ${until}.`;
  const role = source.problem === undefined ? leader : `It has ${source.problem}.`;
  return { mode: "standby", text: `This master, ${source.address}, is a standby. ${role} ${shown}` };
}
