import type { VNode } from "preact";
import type { JobRow, PageQuery, PageView } from "../../summary/page-view.ts";
import { durationText } from "../../summary/texts.ts";
import { addressWith } from "./address.ts";
import { numberText, timeText, toneOf } from "./formats.ts";
import { Remark, Table, type Column } from "./table.tsx";

const states: readonly JobRow["state"][] = ["running", "waiting", "failed", "succeeded", "canceled", "unfinished"];

export function JobList({ view, query }: { readonly view: PageView; readonly query: PageQuery }): VNode {
  const { rows, offset, matchCount, newer, older } = view.jobs;
  const filter = (changes: Partial<PageQuery>): void => location.replace(addressWith({ ...changes, from: "" }));
  const none = query.state === "" && query.name === "" ? "no jobs" : "no job matches";
  const range = `${numberText(offset + 1)} to ${numberText(offset + rows.length)} of ${numberText(matchCount)}`;
  return (
    <section>
      <h2>Jobs, queries and calls</h2>
      <div class="controls">
        <select
          id="state"
          aria-label="state of jobs"
          value={query.state}
          onChange={({ currentTarget }) => filter({ state: currentTarget.value })}
        >
          <option value="">all states</option>
          {states.map((state) => (
            <option value={state}>{state}</option>
          ))}
        </select>
        <input
          id="name"
          type="search"
          aria-label="name, error or id"
          placeholder="name, error or id"
          value={query.name}
          onInput={({ currentTarget }) => filter({ name: currentTarget.value })}
        />
        <nav aria-label="pages of jobs">
          <span id="range" class="soft">
            {matchCount === 0 ? none : range}
          </span>
          <PageLink name="newest" from={newer === undefined ? undefined : ""} />
          <PageLink name="newer" from={newer} />
          <PageLink name="older" from={older} />
          <PageLink name="oldest" from={older === undefined ? undefined : "oldest"} />
        </nav>
      </div>
      <Table
        id="jobs"
        columns={columnsOf(view)}
        rows={rows}
        keyOf={({ key }) => key}
        attributesOf={({ key, job }) => ({
          "data-job": job,
          "aria-current": key === (view.job ?? view.work)?.key,
          onClick: (event: MouseEvent) => choose(key, event),
        })}
      />
      <p id="omissions" class="soft" hidden={view.omissions.length === 0}>
        {view.omissions.join(" ")}
      </p>
    </section>
  );
}

/** `from`: undefined if there is no such page. */
function PageLink({ name, from }: { readonly name: string; readonly from: string | undefined }): VNode {
  return (
    <a id={name} {...(from !== undefined && { href: addressWith({ from }) })}>
      {name}
    </a>
  );
}

/** A click anywhere in a row chooses its job, unless it has selected text or opens another tab. */
function choose(job: string, { ctrlKey, metaKey, shiftKey, currentTarget }: MouseEvent): void {
  const selection = getSelection();
  const hasSelected = selection?.isCollapsed === false && selection.containsNode(currentTarget as Node, true);
  if (ctrlKey || metaKey || shiftKey || hasSelected) return;
  if (location.hash === addressWith({ job })) document.getElementById("job")?.scrollIntoView();
  else location.hash = addressWith({ job });
}

/** Returns the words that set a job apart from an ordinary one. */
export function marksOf({ isDetached, cluster }: JobRow, view: PageView): string {
  return [
    isDetached ? ["detached"] : [],
    cluster === view.cluster ? [] : [view.program ? "earlier run" : "earlier cluster"],
  ]
    .flat()
    .join(", ");
}

export function titleOf({ title }: JobRow): string {
  return title === "" ? "(its start is not in the event log)" : title;
}

function columnsOf(view: PageView): readonly Column<JobRow>[] {
  return [
    { name: "job", cell: ({ key, job }) => <a href={addressWith({ job: key })}>{job}</a> },
    {
      name: "name",
      kind: "wraps",
      cell: (row) => (
        <>
          <span>{titleOf(row)}</span> <span class="soft">{marksOf(row, view)}</span>
          <Remark text={row.remark} />
        </>
      ),
    },
    { name: "state", cell: ({ state }) => <span class={toneOf(state)}>{state}</span> },
    {
      name: "done",
      about: "the tasks of a job, or the rows, items or calls of other work",
      kind: "number",
      cell: ({ amount }) => amount,
    },
    {
      name: "duration",
      kind: "number",
      cell: ({ startedAtMs, endedAtMs = view.nowMs }) => durationText(endedAtMs - startedAtMs),
    },
    { name: "started", cell: ({ startedAtMs }) => timeText(startedAtMs) },
    {
      name: "",
      kind: "extra",
      cell: ({ doneCount, taskCount, endedAtMs }) =>
        endedAtMs === undefined && taskCount > 0 && <progress max={taskCount} value={doneCount} />,
    },
  ];
}
