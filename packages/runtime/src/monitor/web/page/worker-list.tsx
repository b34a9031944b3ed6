import type { VNode } from "preact";
import type { WorkerView } from "../../summary/page-view.ts";
import { bytesText, countText } from "../../summary/texts.ts";
import { numberText, toneOf } from "./formats.ts";
import { Remark, Table, type Column } from "./table.tsx";

/** Further stopped and lost workers are folded, so that the jobs stay in sight. */
const shownGoneMax = 2;

export function WorkerList({
  workers,
  isLive,
}: {
  readonly workers: readonly WorkerView[];
  readonly isLive: boolean;
}): VNode {
  const registeredCount = workers.filter(({ isRegistered }) => isRegistered).length;
  const folded = workers.slice(registeredCount + shownGoneMax);
  const keyOf = ({ worker }: WorkerView): string => worker;
  return (
    <section>
      <h2>Workers</h2>
      <Table
        id="workers"
        columns={workerColumns}
        rows={workers.slice(0, registeredCount + shownGoneMax)}
        keyOf={keyOf}
      />
      {folded.length > 0 && (
        <details>
          <summary>{countText(folded.length, "more stopped or lost worker")}</summary>
          <Table id="gone-workers" columns={workerColumns} rows={folded} keyOf={keyOf} />
        </details>
      )}
      <p id="no-workers" class="soft" hidden={!isLive || registeredCount > 0}>
        This cluster has no workers. To add one, run <code>npx tutti worker</code> in your project, with the same{" "}
        <code>--coord</code> and <code>--secret-file</code> as the master.
      </p>
    </section>
  );
}

const workerColumns: readonly Column<WorkerView>[] = [
  { name: "worker", cell: ({ worker }) => worker },
  {
    name: "state",
    kind: "wraps",
    cell: ({ state, remark }) => (
      <>
        <span class={toneOf(state)}>{state}</span>
        <Remark text={remark} />
      </>
    ),
  },
  {
    name: "slots busy",
    kind: "number",
    cell: ({ busySlotCount, slotCount }) => (busySlotCount === undefined ? "" : `${busySlotCount} of ${slotCount}`),
  },
  { name: "tasks done", kind: "number", cell: ({ doneCount }) => numberText(doneCount) },
  { name: "failed", kind: "number", cell: ({ failedCount }) => numberText(failedCount) },
  { name: "memory", kind: "number", cell: ({ residentBytes }) => bytesText(residentBytes) },
  {
    name: "host",
    cell: ({ host, address }) => (
      <>
        {host} <span class="soft">{address}</span>
      </>
    ),
  },
];
