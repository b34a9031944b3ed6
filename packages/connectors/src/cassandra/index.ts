/**
 * Tables of Apache Cassandra. Requires the package `cassandra-driver`.
 *
 * @module
 */
export { cassandraTable, type CassandraTable } from "./cassandra-table.ts";
export type { CassandraConsistency, CassandraOptions } from "./cassandra-options.ts";

// Stored jobs name their tasks by this entry.
/** @internal */
export { readCassandraSplit } from "./read-split.ts";
/** @internal */
export { writeCassandraRows } from "./write-rows.ts";
