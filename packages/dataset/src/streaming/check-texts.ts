import { DatasetError } from "../base/dataset-error.ts";
import type { FrameSession } from "../frame/frame-host.ts";
import type { TextPlan } from "../plan/resolved-plan.ts";
import { BatchPlans } from "./batch-plans.ts";
import { streamLeafOf } from "./stream-leaves.ts";
import { walkStream, type StreamPlan } from "./stream-plan.ts";

/**
 * Refuses SQL texts that combine rows, because a stream would apply them to each batch. A text can be a condition, or a list of
 * expressions. An aggregate among them shows in its result for no rows, which is a row.
 */
export async function checkTexts(session: FrameSession, stream: StreamPlan): Promise<void> {
  const texts: TextPlan[] = [];
  walkStream(stream, (one) => {
    if (one.kind === "sql" && readsStream({ ...stream, root: one })) texts.push(one);
  });
  const plans = new BatchPlans(session);
  for (const text of texts) {
    const holes = text.holes.map((hole) =>
      hole.kind === "frame" ? { ...hole, plan: plans.inMemory([], hole.plan.schema) } : hole,
    );
    const isCombining = !isSimple(text) || (await plans.frame({ ...text, holes }).count()) > 0;
    if (isCombining)
      throw new DatasetError(
        "invalid-plan",
        "SQL on a stream supports only filters and row-level expressions; use the frame methods instead",
      );
  }
}

function readsStream(stream: StreamPlan): boolean {
  let isFound = false;
  walkStream(stream, (one) => {
    isFound ||= one.kind === "local" && streamLeafOf(one.attachment) !== undefined;
  });
  return isFound;
}

/** True for the texts of `filter` and `selectExpr`, without windows over other rows. */
function isSimple({ parts: [before = "", after = "", ...others], views }: TextPlan): boolean {
  const isSelection = /^SELECT .* FROM $/s.test(before) && (after === "" || after.startsWith(" WHERE "));
  return isSelection && others.length === 0 && views.length === 0 && !/\b(over|distinct|limit)\b/i.test(before + after);
}
