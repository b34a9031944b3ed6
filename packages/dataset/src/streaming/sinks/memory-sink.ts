import { checkArguments } from "../../base/call-checks.ts";
import type { AnyFrame } from "../../frame/columns/column-types.ts";
import type { DataFrame } from "../../frame/data-frame.ts";

/** Keeps the output of a stream in memory, for tests. `R`: the type of its rows. */
export interface MemorySink<R> {
  /** The rows of all batches, in order. */
  readonly rows: readonly R[];
  /** The rows of the last batch. With the mode `complete`, they are the whole result. */
  readonly lastRows: readonly R[];
  /** Stores the rows of a batch. The query calls it. */
  write(output: { readonly rows: AnyFrame }): Promise<void>;
}

/** Creates a {@link MemorySink}. */
export function memorySink<R extends object = Record<string, unknown>>(): MemorySink<R> {
  checkArguments("memorySink", arguments, 0);
  const rows: R[] = [];
  let lastRows: readonly R[] = [];
  return {
    rows,
    get lastRows() {
      return lastRows;
    },
    async write(output) {
      lastRows = (await (output.rows as DataFrame).collect()) as unknown as readonly R[];
      for (const row of lastRows) rows.push(row);
    },
  };
}
