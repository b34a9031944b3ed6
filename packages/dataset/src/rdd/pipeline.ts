import type { TaskContext } from "@tutti/runtime";
import { createLoop, type Loop, type LoopSink } from "./fuse.ts";
import { openPartitionStep, type AwaitedOperator } from "./partition-steps.ts";
import type { Branch, ElementStep, PartitionStep, Step } from "./program.ts";

/** Processes batches with the steps of a branch. The results go into the stage's sink. */
export interface Pipeline {
  push(batch: readonly unknown[]): Promise<void>;
  /** Call after the last batch. */
  end(): Promise<void>;
}

/** Most stages are a single loop. Partition steps separate loops. */
export function openPipeline(branch: Branch, context: TaskContext, sink: LoopSink): Pipeline {
  const { closures } = context;
  const segments = segmentsOf(branch.steps);
  const stages = segments.map(({ steps, end }): Segment => {
    if (end === undefined) return { loop: createLoop({ steps, closures, sink }), operator: undefined, out: undefined };
    const out: LoopSink = { kind: "push", rows: [] };
    const loop = createLoop({ steps, closures, sink: out });
    return { loop, out, operator: end === "next loop" ? passOn : openPartitionStep(end, branch, context) };
  });
  const feed = async (from: number, batch: readonly unknown[]): Promise<void> => {
    let rows = batch;
    for (let index = from; index < stages.length && rows.length > 0; index += 1) {
      const stage = stages[index];
      stage?.loop(rows);
      if (stage?.operator === undefined) return;
      rows = await stage.operator.push(stage.out.rows.splice(0));
    }
  };
  return {
    push: (batch) => feed(0, batch),
    async end() {
      for (const [index, { operator }] of stages.entries()) {
        if (operator === undefined) continue;
        const rows = await operator.end();
        // The job may have ended during a long function.
        await context.checkpoint();
        await feed(index + 1, rows);
      }
    },
  };
}

type Segment =
  | { readonly loop: Loop; readonly operator: undefined; readonly out: undefined }
  | { readonly loop: Loop; readonly operator: AwaitedOperator; readonly out: Extract<LoopSink, { kind: "push" }> };

/** Connects the two parts of a loop that was too long. */
const passOn: AwaitedOperator = { push: (rows) => rows, end: () => [] };

/** The JavaScript engine does not optimize much larger functions, and its parser can nest only a few thousand loops. */
const stepsOfLoopMax = 100;

interface SegmentSteps {
  readonly steps: ElementStep[];
  end: PartitionStep | "next loop" | undefined;
}

/** Splits the steps after each partition step. The last segment ends in the sink. */
function segmentsOf(steps: readonly Step[]): SegmentSteps[] {
  let open: SegmentSteps = { steps: [], end: undefined };
  const segments = [open];
  const endWith = (end: PartitionStep | "next loop"): void => {
    open.end = end;
    open = { steps: [], end: undefined };
    segments.push(open);
  };
  for (const step of steps) {
    if (!isElementStep(step)) {
      endWith(step);
      continue;
    }
    if (open.steps.length === stepsOfLoopMax) endWith("next loop");
    open.steps.push(step);
  }
  return segments;
}

function isElementStep(step: Step): step is ElementStep {
  return step.kind === "map" || step.kind === "filter" || step.kind === "flatMap";
}
