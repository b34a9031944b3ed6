import { DatasetError } from "../../base/dataset-error.ts";

/** Returns the error for a part of a stream that only this process can run. */
export function cannotMove(what: string, remedy: string): DatasetError {
  return new DatasetError(
    "cannot-travel",
    `${what} cannot run on Spark; ${remedy}, or run the stream with createContext()`,
  );
}
