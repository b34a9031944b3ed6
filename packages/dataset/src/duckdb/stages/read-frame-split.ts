import type { TaskMeter } from "@tutti/runtime";
import type { ColumnBatch } from "../../plan/column-batch.ts";
import type { Schema } from "../../plan/data-type.ts";
import { connectEngine } from "../connection/duckdb.ts";
import { fromEngine } from "../connection/engine-error.ts";
import { meterQueries } from "../connection/meter-queries.ts";
import { openFragmentDirectory } from "../../files/fragment-directory.ts";
import { parquetOf, writePieces } from "./parquet-pieces.ts";
import { batchesOf, openQuery } from "../connection/read-chunks.ts";
import { withRoom } from "../sql/with-room.ts";
import type { SplitWork } from "./split-work.ts";

/** Reads a part of a frame with the columns of `schema`. */
export async function* readFrameSplit(
  { timeZone, rows }: SplitWork,
  schema: Schema,
  meter?: TaskMeter,
): AsyncGenerator<ColumnBatch> {
  const directory = await openFragmentDirectory();
  const connection = await connectEngine(timeZone);
  let report: (() => Promise<void>) | undefined;
  try {
    report = meter && (await meterQueries(connection, meter, directory.path));
    if (rows.kind === "query")
      await connection.run(`CREATE OR REPLACE TEMP VIEW "${rows.leaf.name}" AS ${rows.leaf.query}`);
    const files =
      rows.kind === "query" ? [] : await writePieces([rows.pieces], { directory: directory.path, name: "rows" });
    if (rows.kind === "pieces" && files.length === 0) return;
    const opened = await withRoom(async (isWide) => {
      const query = rows.kind === "pieces" ? `SELECT * FROM ${parquetOf(files)}` : isWide ? rows.wideQuery : rows.query;
      return await openQuery(query, schema, { connection });
    });
    yield* batchesOf(opened, undefined);
  } catch (thrown) {
    throw fromEngine(thrown);
  } finally {
    connection.close();
    await report?.();
    await directory.remove();
  }
}
