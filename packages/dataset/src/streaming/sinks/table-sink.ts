import { FrameActions } from "../../frame/frame-actions.ts";
import { callStore } from "../../frame/tables/store-error.ts";
import type { AnyTableSink } from "../../frame/tables/table-sink.ts";
import { writeToSink } from "../../frame/tables/write-to-sink.ts";
import type { OutputMode, SinkQuery, StreamSink } from "../../frame/streams/stream-sink.ts";

/** Writes each batch of a stream as one job of a table's sink. */
export function tableStreamSink(sink: AnyTableSink, outputMode: OutputMode): StreamSink {
  const mode = outputMode === "complete" ? "overwrite" : "append";
  let queryId: string | undefined;
  let report: SinkQuery["reportLastBatch"];
  return {
    location: `table:${sink.name}`,
    modes: sink.isUpsert === true ? ["append", "update", "complete"] : ["append", "complete"],
    async open(id, query) {
      const lastBatch = (await callStore(sink, () => sink.lastBatch?.(id))) ?? -1;
      report = sink.lastBatch === undefined ? undefined : query?.reportLastBatch;
      report?.(Number(lastBatch), sink.name);
      if (lastBatch === -1 && (await callStore(sink, () => sink.hasBatches?.())) === true)
        query?.reportOtherQuery?.(sink.name);
      queryId = id;
    },
    async write({ batch, rows, signal }) {
      if (queryId === undefined || !(rows instanceof FrameActions)) throw new TypeError("the sink is not open");
      if (mode === "append" && (await rows.isEmpty())) return;
      await writeToSink(rows.session, rows.plan, {
        sink,
        mode,
        partitionBy: [],
        stream: { queryId, batch },
        options: { signal },
      });
      report?.(batch, sink.name);
    },
  };
}
