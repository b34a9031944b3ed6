import type { VNode } from "preact";
import type { JobRow, PageView } from "../../summary/page-view.ts";
import { durationText } from "../../summary/texts.ts";
import { addressWith } from "./address.ts";
import { timeText, toneOf } from "./formats.ts";
import { marksOf, titleOf } from "./job-list.tsx";

export interface OutcomeProps {
  readonly row: JobRow & { readonly why?: string | undefined; readonly stack?: string | undefined };
  readonly view: PageView;
  readonly facts?: readonly string[];
}

/** The head of the details of a job or of other work: its title, its state and its error. */
export function Outcome({ row, view, facts = [] }: OutcomeProps): VNode {
  const { job, state, startedAtMs, endedAtMs = view.nowMs, why, stack } = row;
  const all = [`started ${timeText(startedAtMs)}`, durationText(endedAtMs - startedAtMs), ...facts, marksOf(row, view)];
  return (
    <>
      <h2 id="title">{`${job}: ${titleOf(row)}`}</h2>
      <p id="facts">
        <span class={toneOf(state)}>{state}</span>, {all.filter((fact) => fact !== "").join(", ")}{" "}
        <a href={addressWith({ job: "" })}>close</a>
      </p>
      {state === "unfinished" && <p class="soft">Its program or its master has ended, and no event has the outcome.</p>}
      {why !== undefined && (
        <p id="error" class="bad">
          {why}
        </p>
      )}
      {stack !== undefined && (
        <pre id="stack" class="wide">
          {stack}
        </pre>
      )}
    </>
  );
}
