import type { QueryOptions } from "../data-frame.ts";

/** A table or a view. */
export interface CatalogTable {
  /** Its name without the database. */
  readonly name: string;
  /** Its database. null: it is a temporary view. */
  readonly database: string | null;
  /** True if it is a temporary view. */
  readonly isTemporary: boolean;
}

/** A column of a table or a view. */
export interface CatalogColumn {
  /** Its name. */
  readonly name: string;
  /** Its type in Spark SQL, such as `decimal(10,2)`. */
  readonly dataType: string;
  /** Its comment. null: it has none. */
  readonly description: string | null;
  /** True if the table is partitioned by it. */
  readonly isPartition: boolean;
}

/**
 * The tables, views and databases of a context, in its warehouse or on Spark. Names can be qualified, as in
 * `prod.shop.sales`. A lookup waits for earlier commands.
 */
export interface Catalog {
  /** Resolves to true if a table or a view has this name. Spark: `tableExists`. */
  hasTable(name: string, options?: QueryOptions): Promise<boolean>;
  /** Resolves to true if a database has this name. Spark: `databaseExists`. */
  hasDatabase(name: string, options?: QueryOptions): Promise<boolean>;
  /**
   * Lists the tables and views of a database, by default the current one, and the temporary views. Spark: `listTables`.
   */
  tables(database?: string, options?: QueryOptions): Promise<readonly CatalogTable[]>;
  /** Lists the databases of a catalog, by default the current one. Spark: `listDatabases`. */
  databases(catalog?: string, options?: QueryOptions): Promise<readonly string[]>;
  /** Lists the columns of a table or a view. Spark: `listColumns`. */
  columns(table: string, options?: QueryOptions): Promise<readonly CatalogColumn[]>;
  /** Returns the names of the temporary views. Throws if the context can have tables: use `await catalog.tables()`. */
  listTables(): readonly string[];
  /**
   * True if a temporary view has this name. Otherwise it throws if the context can have tables: use
   * `await catalog.hasTable(name)`.
   */
  tableExists(name: string): boolean;
  /** Removes a temporary view. Returns false if it does not exist. */
  dropTempView(name: string): boolean;
}
