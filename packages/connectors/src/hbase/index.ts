/**
 * Tables of Apache HBase. Requires `@tutti/coord` to find the servers through ZooKeeper.
 *
 * @module
 */
export { hbaseTable, type HBaseTable } from "./hbase-table.ts";
export type { HBaseOptions } from "./hbase-options.ts";

// Stored jobs name their tasks by this entry.
/** @internal */
export { readHBaseSplit } from "./read-rows.ts";
/** @internal */
export { writeHBaseRows } from "./write-rows.ts";
