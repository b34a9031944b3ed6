import type { VNode } from "preact";
import type { AttemptView, JobView } from "../../summary/page-view.ts";
import { bytesText, durationText, partitionText } from "../../summary/texts.ts";
import { numberText } from "./formats.ts";
import { Bar, Table, type Column } from "./table.tsx";

const shownMax = 200;

interface Task extends AttemptView {
  readonly ms: number;
  readonly name: string;
}

/** Lists the attempts of a job, the slowest first, so that a skewed one stands out by its rows and bytes. */
export function TaskList({ job, endMs }: { readonly job: JobView; readonly endMs: number }): VNode | null {
  const stages = new Map(job.stages.map((stage) => [stage.stage, stage]));
  const tasks = job.timeline.attempts.map((attempt): Task => {
    const stage = stages.get(attempt.stage);
    const name = stage === undefined ? String(attempt.partition) : partitionText(attempt.partition, stage);
    return { ...attempt, name, ms: attempt.ranMs ?? (attempt.endMs ?? endMs) - attempt.startMs };
  });
  tasks.sort((left, right) => right.ms - left.ms);
  const [slowest] = tasks;
  if (slowest === undefined) return null;
  const keyOf = ({ stage, partition, worker, startMs }: Task): string => `${stage}.${partition}.${worker}.${startMs}`;
  return (
    <div>
      <h3>{tasks.length > shownMax ? `The ${shownMax} slowest tasks` : "Tasks, the slowest first"}</h3>
      <div class="short">
        <Table id="tasks" columns={columnsOf(slowest.ms)} rows={tasks.slice(0, shownMax)} keyOf={keyOf} />
      </div>
    </div>
  );
}

function columnsOf(msMax: number): readonly Column<Task>[] {
  return [
    { name: "stage", cell: ({ stage }) => stage },
    { name: "partition", cell: ({ name }) => name },
    { name: "time", kind: "number", cell: ({ ms }) => durationText(ms) },
    { name: "", kind: "extra", cell: ({ ms }) => <Bar value={ms} max={msMax} /> },
    { name: "bytes read", kind: "number", cell: ({ readBytes }) => bytesText(readBytes || undefined) },
    { name: "rows read", kind: "number", cell: ({ readRowCount }) => numberText(readRowCount) },
    { name: "rows written", kind: "number", cell: ({ rowCount }) => numberText(rowCount) },
    { name: "bytes written", kind: "number", cell: ({ writtenBytes }) => bytesText(writtenBytes) },
    {
      name: "state",
      cell: ({ outcome }) => <span class={{ running: "busy", failed: "bad" }[outcome as string]}>{outcome}</span>,
    },
    { name: "on", cell: ({ worker }) => worker },
  ];
}
