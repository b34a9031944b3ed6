import { QueryScope } from "../../base/queries/query-scope.ts";
import type { ColumnBatch } from "../../plan/types/column-batch.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import { connectEngine } from "../connection/engine-instance.ts";
import { fromEngine } from "../connection/engine-error.ts";
import { meterBytes, profileStatements } from "../profile/engine-profile.ts";
import { openFragmentDirectory } from "../../files/fragment-directory.ts";
import { parquetOf, writePieces } from "./parquet-pieces.ts";
import { batchesOf, openQuery } from "../connection/read-chunks.ts";
import { exchangeColumns } from "../sql/exchange-columns.ts";
import { partitionFiles } from "../stored/partition-files.ts";
import { storedRowsSql } from "../stored/stored-rows-sql.ts";
import type { SplitTask, SplitWork } from "./split-work.ts";

/** Reads a part of a frame with the columns of `schema`. */
export async function* readFrameSplit(
  { rows, ...options }: SplitWork,
  schema: Schema,
  { meter, signal, blocks }: SplitTask,
): AsyncGenerator<ColumnBatch> {
  const directory = await openFragmentDirectory(options.spillDirectory);
  const scope = QueryScope.root(signal);
  const connection = await connectEngine({ ...options, scope });
  try {
    if (meter) await profileStatements(connection, directory.path, (profile) => meterBytes(profile, meter));
    if (rows.kind === "query") {
      const { leaf } = rows;
      const target = { directory: directory.path, scope };
      const sql = "query" in leaf ? leaf.query : storedRowsSql(leaf.stored, await partitionFiles(blocks, target));
      await connection.run(`CREATE OR REPLACE TEMP VIEW "${leaf.name}" AS ${sql}`);
    }
    const files =
      rows.kind === "query" ? [] : await writePieces([rows.pieces], { directory: directory.path, name: "rows" });
    if (rows.kind === "pieces" && files.length === 0) return;
    const query = rows.kind === "query" ? rows.wideQuery : `SELECT ${exchangeColumns(schema)} FROM ${parquetOf(files)}`;
    yield* batchesOf(await openQuery(query, schema, { connection }));
  } catch (thrown) {
    throw fromEngine(thrown);
  } finally {
    await connection.close();
    await directory.remove();
  }
}
