import type { TableSink, TableSource } from "@tutti/dataset";
import { checkArguments } from "../shared/check-store-options.ts";
import { checkHBaseOptions, type HBaseOptions, type MappedTable } from "./hbase-options.ts";
import { openTable, type HBaseSplit } from "./read-rows.ts";
import { beginWrite } from "./write-rows.ts";

/** A source for `read.from`, and a sink for `write.to` and `writeTo`. */
export interface HBaseTable extends TableSource<HBaseSplit>, TableSink<MappedTable, null> {}

/**
 * Describes a table of HBase and the types of its cells, without connecting. A task reads a region, and a written row
 * replaces the one with its key.
 *
 * ```ts no-run
 * import { hbaseTable } from "@tutti/connectors/hbase";
 * import { createContext, struct, t } from "@tutti/dataset";
 *
 * const tutti = createContext();
 * const schema = struct({ id: t.string, town: t.string.nullable(), amount: t.long.nullable() });
 * const sales = hbaseTable({ masters: ["localhost:16000"], table: "sales", schema, key: "id", family: "d" });
 * await tutti.read.from(sales).groupBy("town").count().show();
 * await tutti.close();
 * ```
 */
export function hbaseTable(options: HBaseOptions): HBaseTable {
  checkArguments("hbaseTable", arguments, 1);
  const table = checkHBaseOptions(options);
  return {
    name: table.name,
    announcesChanges: true,
    allowsDryRun: true,
    isUpsert: true,
    writesInPlace: true,
    open: () => openTable(table, options.schema.schema),
    begin: (job) => beginWrite(table, job),
  };
}
