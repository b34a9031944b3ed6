/**
 * Tables and queries of MySQL and MariaDB. Requires the package `mysql2`.
 *
 * @module
 */
export { mysqlTable, type MysqlTable } from "./mysql-table.ts";
export type { MysqlOptions, MysqlParameter, MysqlTls } from "./mysql-options.ts";
export type { ReconnectOptions } from "../shared/with-retries.ts";
