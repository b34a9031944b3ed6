import type { VNode } from "preact";
import type { PageView, StreamView } from "../../summary/page-view.ts";
import { countText, durationText } from "../../summary/texts.ts";
import { numberText, timeText, toneOf } from "./formats.ts";
import { Remark, Table, type Column } from "./table.tsx";

export function StreamList({ view: { streams } }: { readonly view: PageView }): VNode | null {
  if (streams.length === 0) return null;
  return (
    <section>
      <h2>Streams</h2>
      <Table id="streams" columns={columns} rows={streams} keyOf={({ stream }) => stream} />
    </section>
  );
}

const phaseTexts: Readonly<Record<string, string>> = {
  starting: "opens its sources and sinks",
  waiting: "waits for rows",
  reading: "waits for its sources",
  computing: "waits for the engine",
  writing: "waits for its sink",
  committing: "waits for its checkpoint",
};

function phaseText({ state, phase, phaseMs }: StreamView): string | undefined {
  if (state !== "running" || phase === undefined) return undefined;
  return `${phaseTexts[phase.name] ?? phase.name}, ${durationText(phaseMs)}`;
}

const columns: readonly Column<StreamView>[] = [
  {
    name: "stream",
    kind: "wraps",
    cell: ({ stream, name, label, error }) => (
      <>
        <span title={stream}>{name ?? stream.slice(0, 8)}</span>
        <Remark text={label} />
        <Remark text={error} tone="bad" />
      </>
    ),
  },
  {
    name: "state",
    cell: (stream) => (
      <>
        <span class={toneOf(stream.state)}>{stream.state}</span>
        <Remark text={phaseText(stream)} />
      </>
    ),
  },
  {
    name: "lag",
    about: "input that no finished batch has, in the unit of its source",
    kind: "number",
    cell: ({ lag }) => numberText(lag),
  },
  { name: "rows", kind: "number", cell: ({ rowCount }) => numberText(rowCount) },
  {
    name: "rows/s",
    about: "in the last ten seconds",
    kind: "number",
    cell: ({ recentRowsPerSecond: rate }) => (rate > 0 && rate < 10 ? rate.toFixed(1) : numberText(rate)),
  },
  { name: "batches", kind: "number", cell: ({ batchCount }) => numberText(batchCount) },
  { name: "late", kind: "number", cell: ({ lateRowCount }) => numberText(lateRowCount) },
  { name: "stored", kind: "number", cell: ({ storedRowCount }) => numberText(storedRowCount) },
  { name: "last batches", cell: (stream) => <LastBatches stream={stream} /> },
  { name: "watermark", cell: ({ watermarkMs }) => timeText(watermarkMs) },
];

/** Logs of releases up to 0.1.10 have only the duration of the last batch. */
function LastBatches({ stream: { lastBatches = [], batchCount, batchMs } }: { readonly stream: StreamView }): VNode {
  const [last, ...earlier] = lastBatches.toReversed();
  if (last === undefined) return <>{batchCount === 0 ? "" : durationText(batchMs)}</>;
  const textOf = ({ batch, rowCount, durationMs }: typeof last): string =>
    `#${batch}: ${countText(rowCount, "row")} in ${durationText(durationMs)}`;
  return (
    <details>
      <summary>
        {textOf(last)}
        <Remark text={timeText(last.endedAtMs)} />
      </summary>
      {earlier.map((one) => (
        <div key={one.batch}>
          {textOf(one)}
          <Remark text={timeText(one.endedAtMs)} />
        </div>
      ))}
    </details>
  );
}
