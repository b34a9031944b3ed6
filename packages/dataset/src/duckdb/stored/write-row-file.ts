import path from "node:path";
import { randomUuid } from "@tutti/stdx/files";
import type { QueryScope } from "../../base/queries/query-scope.ts";
import type { SizedRows } from "../../frame/computed/row-buffer.ts";
import { connectEngine, useConnection } from "../connection/engine-instance.ts";
import { parquetColumns } from "../sql/exchange-columns.ts";
import { exchangeFormat } from "../stages/parquet-pieces.ts";

/** Readers hold a row group for each thread, also under the smallest memory limit. */
const groupBytes = 2 * 1024 * 1024;

export interface RowFileTarget {
  readonly directory: string;
  readonly scope: QueryScope;
}

/** Writes rows into a new Parquet file, and returns its path. */
export async function writeRowFile(rows: SizedRows, { directory, scope }: RowFileTarget): Promise<string> {
  const id = randomUuid();
  const file = path.join(directory, `${id}.parquet`);
  const source = `tutti_local('${id}', '${rows.schema.map((_, index) => index).join(",")}')`;
  const format = `${exchangeFormat}, ROW_GROUP_SIZE ${Math.ceil((rows.rowCount * groupBytes) / rows.bytes)}`;
  await useConnection(connectEngine({ scope }), async (connection) => {
    connection.loans.lendRows(id, rows);
    await connection.copy(`SELECT ${parquetColumns(rows.schema)} FROM ${source}`, file, format);
  });
  return file;
}
