import type { DuckDBDataChunk, DuckDBResult } from "@duckdb/node-api";
import type { EngineColumn } from "./engine-connection.ts";

/** A result that is read chunk by chunk. */
export interface EngineResult {
  columns(): Promise<readonly EngineColumn[]>;
  /**
   * Reads the next chunk with `read`, and returns its result; undefined: there are no more rows. Throws the engine's
   * error if the query failed, possibly after some chunks. `read` must copy everything that it needs from the chunk.
   */
  next<T>(read: (chunk: DuckDBDataChunk) => T): Promise<T | undefined>;
}

interface ResultParts {
  readonly result: DuckDBResult;
  readonly native: <T>(run: () => Promise<T>) => Promise<T>;
}

export function openResult({ result, native }: ResultParts): EngineResult {
  return {
    columns: () =>
      native(() => {
        const names = result.columnNames();
        return Promise.resolve(result.columnTypes().map((type, index) => ({ name: names[index] ?? "", type })));
      }),
    next: (read) =>
      native(async () => {
        const chunk = await result.fetchChunk();
        return chunk === null || chunk.rowCount === 0 ? undefined : read(chunk);
      }),
  };
}
