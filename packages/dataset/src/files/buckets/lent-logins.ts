// A catalog can lend the credentials for the files of a table. They serve only reads of the listed objects, while a
// query needs them.
import { detailOf } from "@tutti/stdx";
import { untilAborted } from "../../base/aborted.ts";
import type { HttpStream } from "../http/http-client.ts";
import { changesStore, type StoreRequest } from "./store-request.ts";

/**
 * Credentials for one kind of store, as plain data.
 * @internal
 */
export interface LentLogin {
  /** The keys for S3, and the address if it is not that of the environment. */
  readonly s3?: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string | undefined;
    readonly region?: string | undefined;
    readonly endpoint?: string | undefined;
    /** True if the catalog says that the store expects the bucket in the host name. */
    readonly isVirtualHosted?: boolean;
  };
  /** A shared access signature of Azure, or an access token of Google. */
  readonly token?: string;
  /** undefined: it is unknown. */
  readonly expiration?: Date | undefined;
}

/**
 * Returns valid credentials. They are newer than `stale`, if the lender has any.
 * @internal
 */
export type Loan = (signal: AbortSignal | undefined, stale?: LentLogin) => Promise<LentLogin>;

/**
 * Asks a catalog for credentials after the store has denied those of this process. Resolves when their loans exist, if
 * there are any.
 * @internal
 */
export type Lender = () => Promise<void>;

/** Both by the URLs of objects, with their main scheme. Each query that reads an object has its own entry. */
const loans = new Map<string, readonly Loan[]>();
const lenders = new Map<string, readonly Lender[]>();

/** Returns the function that ends the loan. */
export function addLoan(urls: readonly string[], loan: Loan): () => void {
  return register(loans, urls, (signal, stale) => loan(signal, stale));
}

/** Returns the function that removes the lender. */
export function addLender(urls: readonly string[], lender: Lender): () => void {
  return register(lenders, urls, () => lender());
}

function register<Entry>(entries: Map<string, readonly Entry[]>, urls: readonly string[], own: Entry): () => void {
  for (const url of urls) entries.set(url, [...(entries.get(url) ?? []), own]);
  return () => {
    for (const url of urls) {
      const others = entries.get(url)?.filter((one) => one !== own) ?? [];
      if (others.length > 0) entries.set(url, others);
      else entries.delete(url);
    }
  };
}

/**
 * Returns the latest loan for an object. It may belong to another query, so the next one takes over if it ends during a
 * renewal.
 */
export function loanFor(url: string): Loan | undefined {
  const loan = loans.get(url)?.at(-1);
  if (loan === undefined) return undefined;
  return (signal, stale) =>
    loan(signal, stale).catch((thrown: unknown) => {
      const other = loans.get(url)?.includes(loan) === true ? undefined : loanFor(url);
      if (other === undefined) throw thrown;
      return other(signal, stale);
    });
}

/**
 * Sends a request with the credentials that are lent for its object, if there are any. After a rejection, it renews or
 * borrows them once.
 */
export async function withLoan(
  url: string,
  request: StoreRequest,
  open: (lent: LentLogin | undefined) => Promise<HttpStream>,
): Promise<HttpStream> {
  const loan = changesStore(request) ? undefined : loanFor(url);
  const lent = await loan?.(request.signal);
  const response = await open(lent);
  if (changesStore(request) || !isRejection(response.status)) return response;
  if (loan === undefined) {
    for (const lender of lenders.get(url) ?? []) await untilAborted(lender, request.signal);
    return loanFor(url) === undefined ? response : await withLoan(url, request, open);
  }
  const renewed = await loan(request.signal, lent);
  return renewed === lent ? response : await open(renewed);
}

/** S3 responds to an expired token with 400. */
export function isRejection(status: number): boolean {
  return status === 400 || status === 401 || status === 403;
}

/**
 * True if a store has rejected the credentials that a catalog has lent, also in a task.
 * @internal
 */
export function isRejectedLoan(thrown: unknown): boolean {
  return detailOf(thrown, "denied")?.by === "loan";
}
