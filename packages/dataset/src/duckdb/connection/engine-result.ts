import type { DuckDBDataChunk, DuckDBMaterializedResult, DuckDBResult } from "@duckdb/node-api";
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

const ownChunksMax = 4;

interface ResultParts {
  readonly result: DuckDBResult | DuckDBMaterializedResult;
  readonly native: <T>(run: () => Promise<T>) => Promise<T>;
}

export function openResult({ result, native }: ResultParts): EngineResult {
  let fetchedCount = 0;
  const fetchChunk = (): Promise<DuckDBDataChunk | null> | DuckDBDataChunk | null => {
    // A small result is read in this thread, which saves two round trips to the thread pool. Others let the event loop turn.
    if (!("getChunk" in result) || result.chunkCount > ownChunksMax) return result.fetchChunk();
    return fetchedCount < result.chunkCount ? result.getChunk(fetchedCount++) : null;
  };
  return {
    columns: () =>
      native(() => {
        const names = result.columnNames();
        return Promise.resolve(result.columnTypes().map((type, index) => ({ name: names[index] ?? "", type })));
      }),
    next: (read) =>
      native(async () => {
        const chunk = await fetchChunk();
        return chunk === null || chunk.rowCount === 0 ? undefined : read(chunk);
      }),
  };
}
