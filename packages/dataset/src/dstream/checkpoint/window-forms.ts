// Tells whether a window can continue with its stored rows.
//
// `window` keeps the rows of each batch, but a call such as `countByWindow` keeps only their result. If a deploy
// replaces one call by the other, it would count results as rows, or add rows as counts.
import { DatasetError } from "../../base/dataset-error.ts";
import type { StreamGraph } from "../stream-graph.ts";
import type { StoredMemory } from "./stored-memories.ts";

/** For each memory, the call that has reduced its batches. null: it is no window, or it has whole rows. */
export type WindowForms = readonly (string | null)[];

/** A part of a commit. */
export interface StoredWindows {
  readonly memories: readonly StoredMemory[];
  /** Releases before 0.2.0 store none. */
  readonly windowForms?: WindowForms;
}

/** The results of these calls have the form of their rows, so they can continue with whole rows. */
const acceptsWholeRows: ReadonlySet<string | null> = new Set(["reduceByWindow", "reduceByKeyAndWindow"]);

export function windowFormsOf({ neededMemories }: StreamGraph): WindowForms {
  return Array.from(neededMemories.values(), (memory) => (memory.kind === "window" ? memory.reducedBy : null));
}

/** Throws `schema-mismatch` unless each window can use the rows that it has stored. */
export function checkWindowForms(checkpoint: string, stored: StoredWindows, present: WindowForms): void {
  const { memories, windowForms } = stored;
  if (windowForms === undefined) return;
  for (const [index, now] of present.entries()) {
    if (memories[index]?.length === 0) continue;
    const before = windowForms[index] ?? null;
    if (before === now || (before === null && acceptsWholeRows.has(now))) continue;
    throw new DatasetError(
      "schema-mismatch",
      `checkpoint ${checkpoint} belongs to another program: its stream ${index} has stored ${textOf(before)}, and now needs ${textOf(now)}; undo the change, or start with another checkpoint directory`,
    );
  }
}

function textOf(form: string | null): string {
  return form === null ? "whole rows" : `the results of ${form}`;
}
