import type { VNode } from "preact";
import { cutText } from "../../summary/texts.ts";
import type { JobStageReport } from "../../summary/reports.ts";
import { colorOf } from "./formats.ts";

const boxHeight = 34;
const rowHeight = 52;
const margin = 12;

/** Generous width of a character, in pixels. */
const characterWidth = 7;

export interface GraphProps {
  readonly stages: readonly JobStageReport[];
  readonly width: number;
}

/**
 * Draws the stages in one column, each below its inputs. An input from the stage above is a short arrow. All others run
 * in lanes to the left of the column, so that no edge crosses a box, and any graph fits the width of the page.
 */
export function StageGraph({ stages, width: fullWidth }: GraphProps): VNode {
  const height = topOf(stages.at(-1)?.stage ?? 0) + boxHeight + margin;
  // A tall graph has a scroll bar.
  const width = height > 600 ? fullWidth - 16 : fullWidth;
  const lanes = lanesOf(stages);
  const laneCount = [...lanes.values()].reduce((count, lane) => Math.max(count, lane + 1), 0);
  const laneWidth = Math.min(18, width / 4 / Math.max(1, laneCount));
  const left = margin + (laneCount === 0 ? 0 : 10 + laneCount * laneWidth);
  return (
    <div class="wide tall">
      <svg id="graph" role="img" aria-label="stages and their inputs" width={width} height={height}>
        {stages.flatMap(({ stage, reads }) => {
          const laneX = left - 10 - ((lanes.get(stage) ?? 0) + 1) * laneWidth;
          return [...new Set(reads)].map((read) => drawEdge(read, stage, left, laneX));
        })}
        {stages.map((stage) => drawStage(stage, left, width - margin - left))}
      </svg>
    </div>
  );
}

function topOf(stage: number): number {
  return margin + stage * rowHeight;
}

/** Gives each stage with distant inputs a lane that is free from its first input on. All its edges join there. */
function lanesOf(stages: readonly JobStageReport[]): ReadonlyMap<number, number> {
  const lanes = new Map<number, number>();
  /** The last stage that each lane leads to. */
  const ends: number[] = [];
  for (const { stage, reads } of stages) {
    const first = reads.reduce((least, read) => Math.min(least, read), stage);
    if (first >= stage - 1) continue;
    const free = ends.findIndex((end) => end <= first);
    const lane = free < 0 ? ends.length : free;
    ends[lane] = stage;
    lanes.set(stage, lane);
  }
  return lanes;
}

/** An edge has the color of its reader. */
function drawEdge(read: number, stage: number, left: number, laneX: number): VNode {
  const from = topOf(read);
  const to = topOf(stage);
  const d =
    read === stage - 1
      ? `M${left + 28} ${from + boxHeight}V${to}m-4 -6l4 6l4 -6`
      : `M${left} ${from + 24}H${laneX + 4}q-4 0 -4 4V${to + 6}q0 4 4 4H${left}m-6 -4l6 4l-6 4`;
  return <path data-edge={`${read}>${stage}`} d={d} fill="none" stroke={colorOf(stage)} stroke-width={1.5} />;
}

function drawStage(
  { stage, name, doneCount, taskCount, failedCount }: JobStageReport,
  x: number,
  width: number,
): VNode {
  const y = topOf(stage);
  const share = taskCount === 0 ? 1 : doneCount / taskCount;
  const title = `${stage}: ${name}`;
  const hasFailed = failedCount > 0 && doneCount < taskCount;
  const counts = `${failedCount === 0 ? "" : `${failedCount} failed, `}${doneCount} of ${taskCount}`;
  const lengthMax = Math.max(4, Math.floor((width - 24) / characterWidth) - counts.length);
  return (
    <g data-stage={stage} class={hasFailed ? "failed" : undefined}>
      <title>{title}</title>
      <rect x={x} y={y} width={width} height={boxHeight} rx={4} fill="var(--back)" stroke={colorOf(stage)} />
      <rect x={x} y={y + boxHeight - 5} width={width * share} height={5} rx={2} fill={colorOf(stage)} />
      <text x={x + 8} y={y + 19}>
        {cutText(title, lengthMax)}
      </text>
      <text class="soft" text-anchor="end" x={x + width - 8} y={y + 19}>
        {counts}
      </text>
    </g>
  );
}
