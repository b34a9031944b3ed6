import { Readable } from "node:stream";
import { createBackoff, type RetryPolicy } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { bodyOf, type HttpAnswer, type HttpStream } from "../http/http-client.ts";
import { unreachable } from "../unreachable.ts";

export interface StoreRequest {
  readonly method?: "GET" | "HEAD" | "PUT" | "POST" | "DELETE";
  /** Parameters without a value are not sent. */
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** True if the response may be large. */
  readonly isLarge?: boolean;
  /** Ends the retries. The first attempt is always sent. */
  readonly signal?: AbortSignal | undefined;
}

/** Retries after 408, 5xx or a network error. AWS: `max_attempts`. */
export const storeRetries: RetryPolicy = { attemptsMax: 5, firstDelayMs: 200, delayMsMax: 5000 };
/** Retries after 429 and 503. A store throttles for some seconds while it splits a busy prefix. S3A: `fs.s3a.retry.throttle.limit`. */
const throttleRetries: RetryPolicy = { timeoutMs: 30_000, firstDelayMs: 200, delayMsMax: 5000 };

/** One request to a service. */
export interface Exchange {
  /** The object with its scheme, for messages. */
  readonly url: string;
  /** Sends one attempt. */
  readonly send: (hasLogin: boolean) => Promise<HttpStream>;
  /** Rejects with the remedy if there are no credentials. */
  readonly logIn: () => Promise<unknown>;
  readonly bucket: string;
  /** Buckets that were read without a login, because no credentials were found. The search can take seconds. */
  readonly publicBuckets: Set<string>;
  /** True if a response asks for a login, although its status is neither 401 nor 403. */
  readonly wantsLogin?: (response: HttpStream) => boolean;
  /** Decides when to repeat a failed attempt. undefined: its status decides. */
  readonly review?: (response: HttpAnswer) => "at once" | "later" | undefined;
}

/** Sends a request with retries. Only the body of a range arrives later. Without credentials, tries a read without a login. */
export async function openStore(request: StoreRequest, exchange: Exchange): Promise<HttpStream> {
  const { logIn, bucket, publicBuckets, wantsLogin } = exchange;
  const hasCredentials = (): Promise<boolean> =>
    logIn().then(
      () => true,
      () => false,
    );
  if (!changesStore(request) && (publicBuckets.has(bucket) || !(await hasCredentials()))) {
    const response = await openRetrying(request, exchange, false).catch(async (thrown: unknown) => {
      // Missing credentials are the more likely cause.
      await logIn();
      throw thrown;
    });
    if (response.status !== 401 && response.status !== 403 && wantsLogin?.(response) !== true) {
      publicBuckets.add(bucket);
      return response;
    }
    publicBuckets.delete(bucket);
  }
  // Throws the reason if there are still no credentials.
  return await openRetrying(request, exchange, true);
}

async function openRetrying(
  request: StoreRequest,
  { url, send, review }: Exchange,
  hasLogin: boolean,
): Promise<HttpStream> {
  const [backoff, throttle] = [createBackoff(storeRetries, request), createBackoff(throttleRetries, request)];
  const attempt = async (): Promise<HttpStream> => {
    const response = await send(hasLogin);
    // A listing that breaks off is repeated. The reader of a range continues by itself.
    const isWhole = response.status < 300 && request.headers?.["range"] === undefined;
    return isWhole ? { ...response, body: Readable.from([await bodyOf(response.body)]) } : response;
  };
  for (;;) {
    const response = await attempt().catch(async (thrown: unknown) => {
      if (thrown instanceof DatasetError || !(await backoff.wait()))
        throw unreachable(url, thrown, changesStore(request));
    });
    if (response === undefined) continue;
    const { status } = response;
    if (status < 300) return response;
    // Reading the body frees the connection during the delay.
    const body = await bodyOf(response.body).catch(() => Buffer.alloc(0));
    const verdict = review?.({ ...response, body });
    if (verdict === "at once") continue;
    const isTransient = verdict === "later" || status === 408 || status === 429 || (status >= 500 && status !== 501);
    const retries = status === 503 || status === 429 ? throttle : backoff;
    if (!isTransient || !(await retries.wait())) return { ...response, body: Readable.from([body]) };
  }
}

/** Returns a response of `openStore` with its body. */
export async function withBody(response: HttpStream): Promise<HttpAnswer> {
  return { ...response, body: await bodyOf(response.body) };
}

export function changesStore({ method = "GET" }: StoreRequest): boolean {
  return method !== "GET" && method !== "HEAD";
}

/** Adds parameters to an address. */
export function withQuery(address: string | URL, query: StoreRequest["query"] = {}): URL {
  const url = new URL(address);
  for (const [name, value] of Object.entries(query)) if (value !== undefined) url.searchParams.set(name, value);
  url.search = url.search.replaceAll("+", "%20");
  return url;
}

/** Escapes all characters of a key except letters, digits and `/-._~`. */
export function encodeKey(key: string): string {
  return encodeURIComponent(key)
    .replaceAll("%2F", "/")
    .replaceAll(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}
