import { DuckDBTableFunction, VARCHAR } from "@duckdb/node-api";
import bindings from "@duckdb/node-bindings";
import { DatasetError } from "../../base/dataset-error.ts";
import type { SizedRows } from "../../frame/computed/row-buffer.ts";
import type { RowsInMemory } from "../../values/rows-in-memory.ts";
import { toEngineType } from "./engine-type.ts";
import { writerOf, type ColumnWriter } from "./value-writer.ts";

const chunkRowsMax = 2048;
/** Copying a chunk blocks the event loop, so rows with large arrays or strings come in smaller chunks. */
const chunkBytesMax = 512 * 1024;

/**
 * Creates the table function `tutti_local(id, columns)`, which reads these columns of the rows with this id. Values are
 * copied only while the engine scans them.
 */
export function createLocalRowsFunction(rowsOf: (id: string) => RowsInMemory | undefined): DuckDBTableFunction {
  return DuckDBTableFunction.create({
    name: "tutti_local",
    parameterTypes: [VARCHAR, VARCHAR],
    bindFunction: (bind) => {
      const rows = rowsOf(String(bind.getParameter(0)));
      if (rows === undefined)
        throw new DatasetError("invalid-plan", "the in-memory rows of this query are not registered");
      const indexes = String(bind.getParameter(1)).split(",").map(Number);
      const columns = indexes.map((index) => {
        const type = rows.schema[index]?.type ?? { kind: "null" };
        bind.addResultColumn(`c${index}`, toEngineType(type));
        return { write: writerOf(type), values: rows.columns[index] ?? [] };
      });
      bind.setCardinality(rows.rowCount, true);
      bind.setBindData({ columns, rowCount: rows.rowCount, chunkRows: chunkRowsOf(rows) });
    },
    initFunction: (init) => {
      init.setInitData({ next: 0 });
      init.setMaxThreads(1);
    },
    mainFunction: (info, output) => {
      const { columns, rowCount, chunkRows } = info.bindData as unknown as BoundRows;
      const state = info.initData as { next: number };
      const count = Math.min(chunkRows, rowCount - state.next);
      output.rowCount = count;
      if (count === 0) return;
      for (const [index, { write, values }] of columns.entries())
        write(bindings.data_chunk_get_vector(output.chunk, index), values.slice(state.next, state.next + count));
      state.next += count;
    },
  });
}

function chunkRowsOf({ rowCount, bytes = 0 }: RowsInMemory & Partial<SizedRows>): number {
  return bytes === 0 ? chunkRowsMax : Math.min(chunkRowsMax, Math.ceil((rowCount * chunkBytesMax) / bytes));
}

interface BoundRows {
  readonly chunkRows: number;
  readonly columns: readonly { readonly write: ColumnWriter; readonly values: readonly unknown[] }[];
  readonly rowCount: number;
}
