import type { TableSink, TableSource } from "@tutti/dataset";
import { checkArguments } from "../shared/check-store-options.ts";
import { checkCassandraOptions, type CassandraOptions } from "./cassandra-options.ts";
import { openTable } from "./open-table.ts";
import type { CassandraSplit } from "./read-split.ts";
import { beginWrite, type CassandraInsert } from "./write-rows.ts";

/** A source for `read.from`, and a sink for `write.to` and `writeTo`. */
export interface CassandraTable extends TableSource<CassandraSplit>, TableSink<CassandraInsert, null> {}

/**
 * Describes a table of Cassandra, without connecting. Tasks read ranges of tokens, and a written row replaces the one
 * with its key.
 *
 * ```ts no-run
 * import { cassandraTable } from "@tutti/connectors/cassandra";
 * import { createContext } from "@tutti/dataset";
 *
 * const tutti = createContext();
 * const shop = { contactPoints: ["localhost"], localDataCenter: "datacenter1", keyspace: "shop" };
 * const totals = tutti.read.from(cassandraTable({ ...shop, table: "sales" })).groupBy("town").count();
 * await totals.write.mode("append").to(cassandraTable({ ...shop, table: "totals" }));
 * await tutti.close();
 * ```
 */
export function cassandraTable(options: CassandraOptions): CassandraTable {
  checkArguments("cassandraTable", arguments, 1);
  const checked = checkCassandraOptions(options);
  const table: CassandraTable = {
    name: checked.name,
    announcesChanges: true,
    allowsDryRun: true,
    isUpsert: true,
    writesInPlace: true,
    open: ({ signal }) => openTable(checked, signal),
    begin: (job) => beginWrite(checked, job),
  };
  // A getter that is not enumerable, so that logging the table does not show them.
  return Object.defineProperty(table, "secrets", { get: () => checked.secrets });
}
