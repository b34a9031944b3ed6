import type { Field, SparkCluster } from "@tutti/dataset";
import { failureSql } from "../../shared/spark-errors.ts";
import { tableSql } from "./spark-change.ts";

/** Unlike `DESCRIBE DETAIL`, this statement does not read the list of files. */
export async function partitionColumnsOf(root: string, cluster: SparkCluster): Promise<readonly string[]> {
  const names = (await cluster.sql(`DESCRIBE TABLE ${tableSql(root)}`)).map((row) => row["col_name"] as string);
  const start = names.indexOf("# Partition Information");
  return start < 0 ? [] : names.slice(start + 2).map((name) => name.replace(/^`(.*)`$/s, "$1").replaceAll("``", "`"));
}

/** Returns SQL that fails for an empty string in a partition column, which Spark would store as NULL. */
export function storedSql(sql: string, { name, type }: Field, partitionBy: readonly string[]): string {
  if (type.kind !== "string" || !partitionBy.includes(name)) return sql;
  const message = `the partition column ${JSON.stringify(name)} has an empty string, which would be read as NULL`;
  return `if(${sql} = '', ${failureSql("invalid-value", message)}, ${sql})`;
}
