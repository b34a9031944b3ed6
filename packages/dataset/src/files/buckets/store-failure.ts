import { ownDetailsOf, withDetails } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { isRejection, loanFor } from "./lent-logins.ts";

interface Rejection {
  readonly status: number;
  /** The code and the message of the store. Each may be empty. */
  readonly reasons: readonly string[];
  readonly isWrite: boolean;
  /** The remedy for the statuses 401 and 403. undefined: the reason says all. */
  readonly remedy: string | undefined;
}

/** Returns the error for a rejected request. It names the object and the reason, never the credentials. */
export function storeFailure(url: string, { status, reasons, isWrite, remedy }: Rejection): DatasetError {
  // The store's message may quote the request.
  if (!isWrite && isRejection(status) && loanFor(url) !== undefined)
    return denied(
      "unreadable",
      `${url}: the store has rejected the credentials that the catalog has lent, with ${status}; check the table's rights and storage in the catalog`,
      "loan",
    );
  let code: DatasetErrorCode = isWrite ? "write-failed" : "unreadable";
  if (status === 404) code = "not-found";
  if (status === 412) code = "output-exists";
  const what = `${url}: the store responded with ${status} ${reasons.filter(Boolean).join(": ")}`.trimEnd();
  if (status !== 401 && status !== 403) return new DatasetError(code, what);
  return denied(code, remedy === undefined ? what : `${what.replace(/\.$/, "")}; ${remedy}`, "bucket");
}

function denied(code: DatasetErrorCode, message: string, by: "bucket" | "loan"): DatasetError {
  return withDetails(new DatasetError(code, message), { kind: "denied", by });
}

/**
 * True for the error of a request that a bucket has denied. A cause does not count, because earlier requests may have
 * had effects.
 */
export function isDenied(thrown: unknown): boolean {
  return ownDetailsOf(thrown).some((one) => one.kind === "denied" && (one.by === "bucket" || one.by === "loan"));
}
