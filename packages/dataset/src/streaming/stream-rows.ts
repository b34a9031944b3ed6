import { isFromIteration } from "@tutti/stdx";
import { checkArguments } from "../base/call-checks.ts";
import type { RowOf, Shape } from "../frame/columns/column-types.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { sessionOf } from "../frame/data-frame-handle.ts";
import { oneByOne } from "../values/one-by-one.ts";
import { streamBatches } from "../frame/session/stream-batches.ts";
import type { StreamOptions } from "../frame/streams/stream-query.ts";

/**
 * Runs a stream and returns its rows, like `for await (const row of frame)`, but with the options of `writeTo`. A batch
 * is committed when the loop asks for the row after it. Leaving the loop stops the query.
 *
 * ```ts
 * import { count, createContext, struct, t } from "@tutti/dataset";
 * import { stream, streamRows } from "@tutti/dataset/streaming";
 *
 * const tutti = createContext();
 * const words = stream(tutti).schema(struct({ word: t.string })).queue();
 * words.add({ word: "to" }, { word: "to" });
 * const counts = words.frame.groupBy("word").agg(() => ({ n: count() }));
 * for await (const row of streamRows(counts, { mode: "update" })) {
 *   console.log(row); // => { word: 'to', n: 2n }
 *   break;
 * }
 * await tutti.close();
 * ```
 */
export function streamRows<S extends Shape>(
  frame: DataFrame<S>,
  options: StreamOptions = {},
): AsyncIterableIterator<RowOf<S>> {
  checkArguments("streamRows", arguments, 2);
  if (isFromIteration(arguments)) options = {};
  return oneByOne((leaving) =>
    streamBatches<RowOf<S>>(
      { leaving, closing: sessionOf(frame).streams.closing, stopping: options.signal },
      (target) => frame.writeTo(target, options),
    ),
  );
}
