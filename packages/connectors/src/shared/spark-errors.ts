import type { DatasetError, DatasetErrorCode } from "@tutti/dataset";
import { sparkStringText } from "@tutti/dataset/internal";
import { invalidArgument } from "./check-store-options.ts";

/** Returns the error for an option or a guarantee that Spark does not have. */
export function notOnSpark(what: string, remedy: string): DatasetError {
  return invalidArgument(`${what} is not supported on Spark; ${remedy}, or use createContext()`);
}

/** Returns Spark SQL that fails its query with one of our errors. */
export function failureSql(code: DatasetErrorCode, message: string): string {
  return `raise_error(${sparkStringText(`tutti:${code}:${message}`)})`;
}
