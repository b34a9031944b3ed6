import { sqlName } from "../../plan/functions/sql-type.ts";

/** Returns a lambda function in SQL. */
export function sqlLambda(parameters: readonly string[], body: string): string {
  return `lambda ${parameters.map(sqlName).join(", ")}: ${body}`;
}
