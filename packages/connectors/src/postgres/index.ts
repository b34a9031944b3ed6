/**
 * Tables and queries of PostgreSQL 14 or newer. Requires the package `pg`.
 *
 * @module
 */
export { postgresTable, type PostgresTable } from "./postgres-table.ts";
export type { PostgresOptions, PostgresParameter, PostgresTls } from "./postgres-options.ts";
export type { ReconnectOptions } from "../shared/with-retries.ts";

// Stored jobs name their tasks by this entry.
/** @internal */
export { readPostgresSplit } from "./read-split.ts";
/** @internal */
export { writePostgresRows } from "./write-rows.ts";
