import { Readable } from "node:stream";
import { AwsV4Signer } from "aws4fetch";
import { createBackoff, type RetryPolicy } from "@tutti/stdx";
import { DatasetError, type DatasetErrorCode } from "../../base/dataset-error.ts";
import { bodyOf, openHttp, type HttpAnswer, type HttpStream } from "../http/http-client.ts";
import { textIn } from "../text-in.ts";
import { unreachable } from "../unreachable.ts";
import { findAwsSettings, type AwsSettings } from "./aws-settings.ts";

export interface S3Request {
  readonly method?: "GET" | "HEAD" | "PUT" | "POST" | "DELETE";
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** True if the answer may be large. */
  readonly isLarge?: boolean;
  /** Ends the retries. The first attempt is always sent. */
  readonly signal?: AbortSignal | undefined;
}

/** Retries after 5xx, `RequestTimeout` or a network error. AWS: `max_attempts`. */
export const s3Retries: RetryPolicy = { attemptsMax: 5, firstDelayMs: 200, delayMsMax: 5000 };
/** Retries after 429 and 503. S3 throttles for some seconds while it splits a busy prefix. S3A: `fs.s3a.retry.throttle.limit`. */
const throttleRetries: RetryPolicy = { timeoutMs: 30_000, firstDelayMs: 200, delayMsMax: 5000 };
const redirectsMax = 3;

/** The store that settings lead to. */
interface Store {
  readonly settings: Promise<AwsSettings>;
  /** The variables of AWS when the settings were read. Others lead to other settings. */
  readonly environment: string;
  /** Regions of buckets that are not in the region of the settings. */
  readonly regions: Map<string, string>;
  /** Buckets that were read without a signature, because no credentials were found. The search can take seconds. */
  readonly publicBuckets: Set<string>;
  /** For each tested bucket: true if it honors the conditions of writes. */
  readonly conditions: Map<string, boolean>;
}

/** The last store of each profile. "" stands for no profile. */
const stores = new Map<string, Store>();

/** The parts of a name: `/bucket/key`, or `/profile@bucket/key`. */
export interface S3Name {
  readonly profile: string | undefined;
  readonly bucket: string;
  readonly key: string;
}

export function parseS3Name(name: string): S3Name {
  const [, host = "", ...key] = name.replaceAll("\\", "/").split("/");
  const at = host.lastIndexOf("@");
  return {
    profile: at < 0 ? undefined : host.slice(0, at),
    bucket: host.slice(at + 1),
    key: key.join("/"),
  };
}

/** Sends a request, and returns the response before its body. Without credentials, tries a read without a signature. */
export async function openS3(name: string, request: S3Request = {}): Promise<HttpStream> {
  const { profile, bucket } = parseS3Name(name);
  const { settings, publicBuckets } = storeOf(profile);
  const { credentials, isAnonymous } = await settings;
  if (isAnonymous || changesStore(request)) return await openRetrying(name, request, !isAnonymous);
  const hasCredentials = (): Promise<boolean> =>
    credentials().then(
      () => true,
      () => false,
    );
  if (publicBuckets.has(bucket) || !(await hasCredentials())) {
    const response = await openRetrying(name, request, false).catch(async (thrown: unknown) => {
      // Missing credentials are the more likely cause.
      await credentials();
      throw thrown;
    });
    if (response.status !== 401 && response.status !== 403) {
      publicBuckets.add(bucket);
      return response;
    }
    response.body.resume();
    publicBuckets.delete(bucket);
  }
  // Throws the reason if there are still no credentials.
  return await openRetrying(name, request, true);
}

async function openRetrying(name: string, request: S3Request, isSigned: boolean): Promise<HttpStream> {
  const { profile, bucket, key } = parseS3Name(name);
  const { settings, regions } = storeOf(profile);
  let found = await settings;
  let isRenewed = false;
  const [backoff, throttle] = [createBackoff(s3Retries, request), createBackoff(throttleRetries, request)];
  for (let redirectCount = 0; ;) {
    const region = regions.get(bucket) ?? found.region;
    const url = addressOf({ bucket, key, region, endpoint: found.endpoint });
    const answer = await send(url, request, { found, region, isSigned }).catch(async (thrown: unknown) => {
      if (thrown instanceof DatasetError || !(await backoff.wait())) throw failed(name, request, thrown);
    });
    if (answer === undefined) continue;
    const other = answer.headers["x-amz-bucket-region"];
    if (answer.status >= 300 && typeof other === "string" && other !== region && redirectCount < redirectsMax) {
      redirectCount += 1;
      regions.set(bucket, other);
      answer.body.resume();
      continue;
    }
    if (answer.status < 500 && answer.status !== 429 && answer.status !== 400) return answer;
    // Reading the body frees the connection during the delay.
    const reason = await bodyOf(answer.body).catch(() => Buffer.alloc(0));
    const code = textIn(reason.toString(), "Code");
    // The response to HEAD has no body that could name the reason.
    if (answer.status === 400 && !isRenewed && (code === "ExpiredToken" || request.method === "HEAD")) {
      isRenewed = true;
      stores.delete(profile ?? "");
      found = await storeOf(profile).settings;
      continue;
    }
    const isFinal = answer.status === 501 || (answer.status === 400 && code !== "RequestTimeout");
    const retries = answer.status === 503 || answer.status === 429 ? throttle : backoff;
    if (isFinal || !(await retries.wait())) return { ...answer, body: Readable.from([reason]) };
  }
}

export function storeOf(profile: string | undefined): Store {
  const environment = JSON.stringify(
    Object.entries(process.env).filter(([name]) => /^(AWS_|(HTTPS|NO)_PROXY$)/i.test(name)),
  );
  const id = profile ?? "";
  const known = stores.get(id);
  if (known?.environment === environment) return known;
  const store: Store = {
    settings: findAwsSettings(profile),
    environment,
    regions: new Map(),
    publicBuckets: new Set(),
    conditions: new Map(),
  };
  stores.set(id, store);
  store.settings.catch(() => {
    if (stores.get(id) === store) stores.delete(id);
  });
  return store;
}

/** Sends a signed request, and reads the whole answer. */
export async function callS3(name: string, request?: S3Request): Promise<HttpAnswer> {
  const { body, ...answer } = await openS3(name, request);
  try {
    return { ...answer, body: await bodyOf(body) };
  } catch (thrown) {
    throw failed(name, request, thrown);
  }
}

/** Like `callS3`, for a copy and for the end of an upload. They can fail after the status 200, with an error in the body. */
export async function callS3Long(name: string, request: S3Request): Promise<HttpAnswer> {
  const backoff = createBackoff(s3Retries, request);
  for (;;) {
    const answer = await callS3(name, request);
    const code = answer.status === 200 ? textIn(answer.body.toString(), "Code") : "";
    if (!["InternalError", "SlowDown", "ServiceUnavailable"].includes(code) || !(await backoff.wait())) return answer;
  }
}

function changesStore({ method = "GET" }: S3Request): boolean {
  return method !== "GET" && method !== "HEAD";
}

function failed(name: string, request: S3Request = {}, thrown: unknown): DatasetError {
  return unreachable(`s3:/${name}`, thrown, changesStore(request));
}

interface Address {
  readonly bucket: string;
  readonly key: string;
  readonly region: string;
  readonly endpoint: string | undefined;
}

/** Only AWS has a host for each bucket. Its certificate does not cover names with dots. */
function addressOf({ bucket, key, region, endpoint }: Address): URL {
  const file = key.split("/").map(encodePart).join("/");
  if (endpoint !== undefined) return new URL(`${endpoint}/${bucket}/${file}`);
  return bucket.includes(".")
    ? new URL(`https://s3.${region}.amazonaws.com/${bucket}/${file}`)
    : new URL(`https://${bucket}.s3.${region}.amazonaws.com/${file}`);
}

function encodePart(text: string): string {
  return encodeURIComponent(text).replaceAll(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
}

async function send(
  url: URL,
  { method = "GET", query = {}, headers = {}, body, isLarge = false }: S3Request,
  { found, region, isSigned }: { readonly found: AwsSettings; readonly region: string; readonly isSigned: boolean },
): Promise<HttpStream> {
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  const call = { method, follows: false, isLarge, secureAgent: found.agent, ...(body !== undefined && { body }) };
  if (!isSigned) return await openHttp(url, { ...call, headers });
  const { accessKeyId, secretAccessKey, sessionToken } = await found.credentials();
  const signer = new AwsV4Signer({
    method,
    url: String(url),
    headers: { ...headers },
    accessKeyId,
    secretAccessKey,
    ...(sessionToken !== undefined && { sessionToken }),
    service: "s3",
    region,
  });
  const signed = await signer.sign();
  return await openHttp(signed.url, { ...call, headers: Object.fromEntries(signed.headers.entries()) });
}

/** Returns the error for a refusal. It names the object and the reason, never the credentials. */
export function s3Failure(name: string, { status, body }: HttpAnswer, isWrite: boolean): DatasetError {
  const text = body.toString();
  const reason = [textIn(text, "Code"), textIn(text, "Message")].filter(Boolean).join(": ");
  let code: DatasetErrorCode = isWrite ? "write-failed" : "unreadable";
  if (status === 404) code = "not-found";
  if (status === 412) code = "output-exists";
  const { profile } = parseS3Name(name);
  const who = profile === undefined ? "" : ` of the profile ${profile}`;
  const advice = status === 403 && reason === "" ? `; access is denied for the credentials${who}` : "";
  return new (status === 403 ? DeniedError : DatasetError)(
    code,
    `s3:/${name}: the store responded with ${status} ${reason}`.trimEnd() + advice,
  );
}

class DeniedError extends DatasetError {
  static override readonly name: string = DatasetError.name;
}

/** True for the error of a request that the store has denied. */
export function isDenied(thrown: unknown): boolean {
  return thrown instanceof DeniedError;
}
