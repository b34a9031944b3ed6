import type { ProgressStream } from "@tutti/runtime";
import { checkArguments } from "../base/call-checks.ts";
import { ProgressFeed, type SourceProgress, type StreamProgress } from "../frame/streams/stream-progress.ts";
import type { StreamQuery } from "../frame/streams/stream-query.ts";

/**
 * Shows the progress of a query until it ends: on a terminal one line that is repainted, elsewhere a line for each
 * batch.
 *
 * ```ts
 * import { createContext, struct, t } from "@tutti/dataset";
 * import { memorySink, showStreamProgress, stream } from "@tutti/dataset/streaming";
 *
 * const tutti = createContext();
 * const words = stream(tutti).schema(struct({ word: t.string })).queue();
 * const query = await words.frame.distinct().writeTo(memorySink());
 * const shown = showStreamProgress(query, { write: (text) => console.log(text.replace(/, \d+ rows\/s.*\n/, "")) });
 * words.add({ word: "to" }, { word: "be" }, { word: "to" });
 * words.end();
 * await shown; // => batch 0: 3 rows, 2 in the state
 * await tutti.close();
 * ```
 */
export async function showStreamProgress(query: StreamQuery, output: ProgressStream): Promise<void> {
  checkArguments("showStreamProgress", arguments, 2);
  const isTerminal = output.isTTY === true;
  try {
    for await (const report of query.progress instanceof ProgressFeed ? query.progress.reports() : query.progress) {
      const line = progressLine(report);
      output.write(isTerminal ? `\r\u001b[K${line.slice(0, (output.columns ?? 80) - 1)}` : `${line}\n`);
    }
  } catch {
    // The query reports its error to those who wait for it.
  } finally {
    if (isTerminal) output.write("\n");
  }
}

function progressLine(report: StreamProgress): string {
  const { batch, inputRows, stateRows, lateRows, watermark, processedRowsPerSecond, durationMs } = report;
  const sumOf = (count: (source: SourceProgress) => number): number =>
    report.sources.reduce((sum, one) => sum + count(one), 0);
  const stored = Object.values(stateRows).reduce((sum, count) => sum + count, 0);
  const lag = sumOf(({ lag: amount = 0 }) => amount);
  const bad = sumOf((one) => one.badRecords);
  return [
    `batch ${batch}: ${inputRows} rows`,
    ...(stored === 0 ? [] : [`${stored} in the state`]),
    ...(lateRows === 0 ? [] : [`${lateRows} late`]),
    ...(bad === 0 ? [] : [`${bad} malformed`]),
    ...(lag === 0 ? [] : [`lag ${lag}`]),
    ...(watermark === undefined ? [] : [`watermark ${watermark.toISOString()}`]),
    `${Math.round(processedRowsPerSecond)} rows/s`,
    `${durationMs} ms`,
  ].join(", ");
}
