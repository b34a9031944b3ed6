import type { VNode } from "preact";
import type { FunctionTime, PlanLine } from "../../../core/query-profile.ts";
import type { PageView, WorkView } from "../../summary/page-view.ts";
import { durationText } from "../../summary/texts.ts";
import { numberText } from "./formats.ts";
import { Outcome } from "./outcome.tsx";
import { Bar, Table, type Column } from "./table.tsx";

/** Deeper operators are not indented further, so that their texts keep some room. */
const depthMax = 16;

export function WorkDetails({ work, view }: { readonly work: WorkView; readonly view: PageView }): VNode {
  const { amount, failedCount = 0, queuedMs = 0, plan = [], functions = [] } = work;
  const facts = [
    amount,
    failedCount === 0 ? "" : `${numberText(failedCount)} failed`,
    queuedMs < 1 ? "" : `${durationText(queuedMs)} of waiting for the engine`,
  ];
  const msMax = Math.max(0, ...[...plan, ...functions].map(({ ms = 0 }) => ms));
  const lines = plan.map((line, index) => ({ ...line, index }));
  return (
    <section id="job" key={work.key} tabIndex={-1}>
      <Outcome row={work} view={view} facts={facts} />
      {functions.length > 0 && (
        <div>
          <h3>JavaScript functions</h3>
          <Table
            id="functions"
            columns={[functionColumn, ...measureColumns(msMax)]}
            rows={functions}
            keyOf={({ name }) => name}
          />
        </div>
      )}
      {plan.length > 0 && (
        <div>
          <h3>Plan: each operator is above its inputs, and its time excludes theirs</h3>
          <Table
            id="plan"
            columns={[operatorColumn, ...measureColumns(msMax)]}
            rows={lines}
            keyOf={({ index }) => index}
          />
        </div>
      )}
    </section>
  );
}

const functionColumn: Column<FunctionTime> = { name: "function", kind: "wraps", cell: ({ name }) => name };

const operatorColumn: Column<PlanLine> = {
  name: "operator",
  kind: "wraps",
  cell: ({ depth, text }) =>
    depth === 0 ? (
      <strong>{text}</strong>
    ) : (
      <div class="operator" style={{ "--depth": Math.min(depth, depthMax) - 1 }}>
        {text}
      </div>
    ),
};

function measureColumns(msMax: number): readonly Column<Pick<PlanLine, "rowCount" | "ms">>[] {
  return [
    { name: "rows", kind: "number", cell: ({ rowCount }) => numberText(rowCount) },
    { name: "time", about: "the sum over all threads and tasks", kind: "number", cell: ({ ms }) => durationText(ms) },
    { name: "", kind: "extra", cell: ({ ms }) => <Bar value={ms} max={msMax} /> },
  ];
}
