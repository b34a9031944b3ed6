import type { VNode } from "preact";
import type { PageView } from "../../summary/page-view.ts";
import { bytesText, durationText, partitionText, slowTaskText } from "../../summary/texts.ts";
import type { JobStageReport, TaskTimes } from "../../summary/reports.ts";
import { addressWith } from "./address.ts";
import { numberText } from "./formats.ts";
import { Outcome } from "./outcome.tsx";
import { StageGraph } from "./stage-graph.tsx";
import { Table, type Column } from "./table.tsx";
import { TaskList } from "./task-list.tsx";
import { Timeline } from "./timeline.tsx";

export interface DetailsProps {
  readonly view: PageView;
  /** The key or id in the address. */
  readonly asked: string;
  readonly width: number;
}

export function JobDetails({ view, asked, width }: DetailsProps): VNode {
  const { job } = view;
  if (job === undefined) {
    const remedy = view.source.kind === "history" ? "" : " tutti history FILE shows every job of an event log.";
    return (
      <section id="job" tabIndex={-1}>
        <h2 id="title">{asked.split("-")[0]}</h2>
        <p>
          This job is unknown here, or no longer kept.{remedy} <a href={addressWith({ job: "" })}>close</a>
        </p>
      </section>
    );
  }
  const { endedAtMs = view.nowMs, slowestTasks } = job;
  const splits = job.stages.filter(({ splitPartitions }) => splitPartitions !== undefined);
  return (
    <section id="job" key={job.key} tabIndex={-1}>
      <Outcome row={job} view={view} />
      {job.waitsFor !== undefined && <p id="waits">waits for {job.waitsFor}</p>}
      {slowestTasks.length > 0 && (
        <div>
          <h3>Slowest running tasks</h3>
          <ol id="slowest">
            {slowestTasks.map((task) => (
              <li key={`${task.stage}.${task.partition}.${task.worker}`}>{slowTaskText(task)}</li>
            ))}
          </ol>
        </div>
      )}
      {job.stages.length === 0 ? (
        <p class="soft">No stages of this job are known here.</p>
      ) : (
        <div>
          <h3>Stages</h3>
          <StageGraph stages={job.stages} width={width} />
          <h3>Bytes and task durations</h3>
          <Table id="stages" columns={stageColumns} rows={job.stages} keyOf={({ stage }) => stage} />
          {splits.map(({ stage, splitPartitions = [] }) => (
            <p key={stage} class="split soft">
              {`Stage ${stage} has split these skewed partitions among several tasks: ${splitPartitions.join(", ")}.`}
            </p>
          ))}
          <TaskList job={job} endMs={endedAtMs} />
          <h3>{view.program === undefined ? "Tasks by worker" : "Tasks by thread"}</h3>
          <Timeline job={job} endMs={endedAtMs} width={width} />
        </div>
      )}
    </section>
  );
}

type BytesName = "inputBytes" | "shuffleReadBytes" | "outputBytes" | "spilledBytes";

function bytesColumn(name: string, about: string, field: BytesName): Column<JobStageReport> {
  return { name, about, kind: "number", cell: (stage) => bytesText(stage[field]) };
}

function timeColumn(name: string, field: keyof TaskTimes): Column<JobStageReport> {
  return { name, kind: "number", cell: ({ ran }) => durationText(ran?.[field]) };
}

const stageColumns: readonly Column<JobStageReport>[] = [
  { name: "stage", cell: ({ stage, name }) => <span title={name}>{stage}</span> },
  { name: "rows", about: "rows that the stage wrote", kind: "number", cell: ({ rowCount }) => numberText(rowCount) },
  bytesColumn("read", "from files and from the driver", "inputBytes"),
  bytesColumn("shuffle read", "from earlier stages", "shuffleReadBytes"),
  bytesColumn("shuffle write", "for later stages, or for the driver", "outputBytes"),
  bytesColumn("spilled", "to temporary files, for lack of memory", "spilledBytes"),
  timeColumn("min", "shortestMs"),
  timeColumn("median", "medianMs"),
  timeColumn("p95", "p95Ms"),
  {
    name: "max",
    about: "also of tasks that have not finished",
    kind: "number",
    cell: ({ slowestMs }) => durationText(slowestMs),
  },
  {
    name: "slowest partition",
    kind: "wraps",
    cell: (stage) =>
      stage.slowestPartition !== undefined &&
      [partitionText(stage.slowestPartition, stage), ...(stage.slowestWorker ? [stage.slowestWorker] : [])].join(
        " on ",
      ),
  },
];
