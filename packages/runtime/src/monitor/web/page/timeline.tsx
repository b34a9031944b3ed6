import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import type { AttemptView, JobView } from "../../summary/page-view.ts";
import { countText, durationText } from "../../summary/texts.ts";
import { colorOf } from "./formats.ts";

const left = 64;
const rowHeight = 16;

/** Colors repeat after this number of stages, so the legend names no more. */
const legendStagesMax = 7;

export interface TimelineProps {
  readonly job: JobView;
  /** The end of the job, or else the current time. */
  readonly endMs: number;
  readonly width: number;
}

/** Draws the attempts of each worker over time, in as many rows as run at once. */
export function Timeline(props: TimelineProps): VNode {
  const { job, endMs, width } = props;
  // The picture of an ended job is the same in each response, and can have a thousand bars.
  return useMemo(() => drawTimeline(props), [job.key, job.state, job.timeline.droppedCount, endMs, width]);
}

function drawTimeline({ job: { timeline, startedAtMs, stages }, endMs, width }: TimelineProps): VNode {
  const spanMs = Math.max(1, endMs - startedAtMs);
  const xOf = (atMs: number): number =>
    left + (Math.min(Math.max(atMs - startedAtMs, 0), spanMs) / spanMs) * (width - left - 12);
  const attempts = timeline.attempts.toSorted((one, other) => one.startMs - other.startMs);
  const marks: VNode[] = [];
  let y = 8;
  for (const worker of [...new Set(attempts.map((attempt) => attempt.worker))].sort()) {
    /** The time until which each row is taken. */
    const rows: number[] = [];
    for (const attempt of attempts.filter((one) => one.worker === worker)) {
      const untilMs = attempt.endMs ?? endMs;
      const free = rows.findIndex((takenMs) => takenMs <= attempt.startMs + spanMs / 100);
      const row = free < 0 ? rows.length : free;
      rows[row] = Math.max(untilMs, rows[row] ?? 0);
      const x = xOf(attempt.startMs);
      marks.push(
        drawAttempt(attempt, untilMs, { x, y: y + row * rowHeight, width: Math.max(1.5, xOf(untilMs) - x - 1) }),
      );
    }
    marks.push(
      <text x={4} y={y + 11}>
        {worker}
      </text>,
    );
    y += rowHeight * rows.length + 8;
  }
  const doneCount = stages.reduce((sum, stage) => sum + stage.doneCount, 0);
  const unseenCount = doneCount - timeline.droppedCount - attempts.filter(({ outcome }) => outcome === "done").length;
  const dropped = `${countText(timeline.droppedCount, "attempt")} of this job ${timeline.droppedCount === 1 ? "is" : "are"} no longer kept`;
  return (
    <>
      <div class="wide" hidden={attempts.length === 0}>
        <svg id="timeline" role="img" aria-label="tasks of each worker over time" width={width} height={y + 20}>
          {marks}
          <text class="soft" x={left} y={y + 12}>
            0 s
          </text>
          <text class="soft" text-anchor="end" x={width - 12} y={y + 12}>
            {durationText(spanMs)}
          </text>
        </svg>
      </div>
      <ul id="legend" hidden={attempts.length === 0}>
        {stages.slice(0, legendStagesMax).map(({ stage }) => (
          <li>
            <i style={{ background: colorOf(stage) }} />
            {stages.length > legendStagesMax + stage
              ? `stages ${stage}, ${stage + legendStagesMax}, …`
              : `stage ${stage}`}
          </li>
        ))}
        {["failed", "running", "stopped", "speculative"].map((kind) => (
          <li>
            <i class={kind} />
            {kind}
          </li>
        ))}
      </ul>
      <p id="unseen" class="soft" hidden={unseenCount <= 0}>
        {`${countText(unseenCount, "task")} had finished under another master. Give all masters the same --event-log to see them.`}
      </p>
      <p id="dropped" class="soft" hidden={timeline.droppedCount === 0}>
        {attempts.length === 0 ? `${dropped}.` : `${dropped}; the picture has the longest and the failed ones.`}
      </p>
    </>
  );
}

function drawAttempt(attempt: AttemptView, untilMs: number, place: { x: number; y: number; width: number }): VNode {
  const { stage, partition, worker, startMs, isSpeculative, outcome } = attempt;
  const kind = isSpeculative ? "speculative attempt, " : "";
  return (
    <rect
      {...place}
      class={isSpeculative ? `${outcome} speculative` : outcome}
      data-task={`${stage}.${partition}`}
      height={13}
      rx={2}
      fill={colorOf(stage)}
    >
      <title>{`stage ${stage}, partition ${partition} on ${worker}, ${kind}${outcome}, ${durationText(untilMs - startMs)}`}</title>
    </rect>
  );
}
