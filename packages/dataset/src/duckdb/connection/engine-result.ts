import type { DuckDBDataChunk, DuckDBResult } from "@duckdb/node-api";
import { DatasetError } from "../../base/dataset-error.ts";
import type { EngineColumn, EngineConnection } from "./engine-connection.ts";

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
  readonly sql: string;
  readonly connection: EngineConnection;
  readonly native: <T>(run: () => Promise<T>) => Promise<T>;
}

/** `ResultReturnType.INVALID` of the binding: what the engine says of a result with an error. */
const invalid = 0;

export function openResult({ result, sql, connection, native }: ResultParts): EngineResult {
  return {
    columns: () =>
      native(() => {
        const names = result.columnNames();
        return Promise.resolve(result.columnTypes().map((type, index) => ({ name: names[index] ?? "", type })));
      }),
    async next(read) {
      const next = await native(async () => {
        const chunk = await result.fetchChunk();
        if (chunk !== null && chunk.rowCount > 0) return { value: read(chunk) };
        // The binding gives the same null for a failure as for the end.
        return Number(result.returnType) === invalid ? "failed" : "ended";
      });
      if (next === "failed") throw await failureOf(sql, connection);
      return next === "ended" ? undefined : next.value;
    },
  };
}

/** The binding does not pass on the message of a stream that failed. The same query, without its rows, fails with it again. */
async function failureOf(sql: string, connection: EngineConnection): Promise<unknown> {
  try {
    await connection.run(`SELECT max(hash(COLUMNS(*))) FROM (${sql})`);
  } catch (thrown) {
    return thrown;
  }
  return new DatasetError(
    "query-failed",
    "the engine failed while it read the result, and gave no reason when the query ran again",
  );
}
