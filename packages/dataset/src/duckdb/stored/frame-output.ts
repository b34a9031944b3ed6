import type { TaskContext } from "@tutti/runtime";
import { runNative } from "@tutti/runtime/internal";
import { QueryScope } from "../../base/queries/query-scope.ts";
import { reserveDirectory } from "../../files/fragment-directory.ts";
import { localFiles } from "../../files/local-files.ts";
import { RowBuffer, type SizedRows } from "../../frame/computed/row-buffer.ts";
import type { FrameOutput, FrameSink } from "../../rdd/frame-sink.ts";
import { createPieceOutput } from "../stages/piece-output.ts";

/** The result of one task of `toDF`: few rows themselves, the names of files, or neither if the worker keeps them. */
export interface PartitionSummary {
  readonly rowCount: number;
  readonly bytes: number;
  readonly rows: SizedRows | undefined;
  readonly files: readonly string[];
}

/**
 * Stores the rows of a task as Parquet. The first slice, which the driver gets, has the summary. Without a directory of
 * the driver, the files go into the second slice, which stays on the worker.
 */
export function openFrameOutput(sink: FrameSink, context: TaskContext, signal: AbortSignal): FrameOutput {
  const own = reserveDirectory();
  const pieces = createPieceOutput(2, context);
  const files: string[] = [];
  const directory = sink.directory ?? own.path;
  const buffer = new RowBuffer(sink.schema, directory, async (rows) => {
    // A task with few rows does not load the engine.
    const { writeRowFile } = await runNative(() => import("./write-row-file.ts"));
    const file = await writeRowFile(rows, { directory, scope: QueryScope.root(signal) });
    if (sink.directory !== undefined) return void files.push(file);
    await pieces.add(1, file, rows.rowCount);
    await localFiles.remove(file);
  });
  return {
    append: (rows) => buffer.append(rows),
    async finish() {
      const summary: PartitionSummary = { ...(await buffer.finish(sink.returnedBytesMax)), files };
      return { slices: [[summary], pieces.finish().slices[1] ?? []], rowCount: summary.rowCount };
    },
    release: own.remove,
  };
}
