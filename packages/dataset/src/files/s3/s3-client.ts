import { AwsV4Signer } from "aws4fetch";
import { createBackoff } from "@tutti/stdx";
import type { DatasetError } from "../../base/dataset-error.ts";
import { createKnownStores, type KnownStores } from "../buckets/known-stores.ts";
import { splitName } from "../buckets/object-service.ts";
import { storeFailure } from "../buckets/store-failure.ts";
import {
  encodeKey,
  openStore,
  withBody,
  storeRetries,
  withQuery,
  type StoreRequest,
} from "../buckets/store-request.ts";
import { openHttp, type HttpAnswer, type HttpStream } from "../http/http-client.ts";
import { textIn } from "../text-in.ts";
import { findAwsSettings, type AwsSettings } from "./aws-settings.ts";

const redirectsMax = 3;

interface S3Store extends AwsSettings {
  /** Regions of buckets that are not in the region of the settings. */
  readonly regions: Map<string, string>;
}

export const s3Stores: KnownStores<S3Store> = createKnownStores(/^AWS_/i, async (profile) => ({
  ...(await findAwsSettings(profile || undefined)),
  regions: new Map(),
}));

/** The parts of a name: `/bucket/key`, or `/profile@bucket/key`. */
export interface S3Name {
  /** Empty: the name has none. */
  readonly profile: string;
  readonly bucket: string;
  readonly key: string;
}

export function parseS3Name(name: string): S3Name {
  const { host, key } = splitName(name);
  const at = host.lastIndexOf("@");
  return { profile: host.slice(0, Math.max(0, at)), bucket: host.slice(at + 1), key };
}

/** Sends a request, as `openStore` does. */
export async function openS3(name: string, request: StoreRequest = {}): Promise<HttpStream> {
  const { profile, bucket, key } = parseS3Name(name);
  const store = await s3Stores.get(profile);
  let region = store.regions.get(bucket) ?? store.region;
  let isRenewed = false;
  let redirectCount = 0;
  return await openStore(request, {
    url: `s3:/${name}`,
    bucket,
    publicBuckets: store.publicBuckets,
    logIn: async () => store.isAnonymous || (await store.credentials()),
    async send(hasLogin) {
      const found = isRenewed ? await s3Stores.get(profile) : store;
      const url = withQuery(`${found.addressOf(bucket, region)}/${encodeKey(key)}`, request.query);
      return await send(url, request, { found, region, isSigned: hasLogin && !found.isAnonymous });
    },
    review({ status, headers, body }) {
      const other = headers["x-amz-bucket-region"];
      if (typeof other === "string" && other !== region && redirectCount < redirectsMax) {
        redirectCount += 1;
        region = other;
        store.regions.set(bucket, other);
        return "at once";
      }
      if (status !== 400) return undefined;
      const code = textIn(body.toString(), "Code");
      // The response to HEAD has no body that could name the reason.
      if (!isRenewed && (code === "ExpiredToken" || request.method === "HEAD")) {
        isRenewed = true;
        s3Stores.forget(profile);
        return "at once";
      }
      return code === "RequestTimeout" ? "later" : undefined;
    },
  });
}

/** Sends a request, and reads the whole response. */
export async function callS3(name: string, request: StoreRequest): Promise<HttpAnswer> {
  return await withBody(await openS3(name, request));
}

/** Like `callS3`, for a copy and for the end of an upload. They can fail after the status 200, with an error in the body. */
export async function callS3Long(name: string, request: StoreRequest): Promise<HttpAnswer> {
  const backoff = createBackoff(storeRetries, request);
  for (;;) {
    const answer = await callS3(name, request);
    const code = answer.status === 200 ? textIn(answer.body.toString(), "Code") : "";
    if (!["InternalError", "SlowDown", "ServiceUnavailable"].includes(code) || !(await backoff.wait())) return answer;
  }
}

async function send(
  url: URL,
  { method = "GET", headers = {}, body, isLarge = false }: StoreRequest,
  { found, region, isSigned }: { readonly found: AwsSettings; readonly region: string; readonly isSigned: boolean },
): Promise<HttpStream> {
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

export function s3Failure(name: string, { status, body }: HttpAnswer, isWrite: boolean): DatasetError {
  const [code, message] = [textIn(body.toString(), "Code"), textIn(body.toString(), "Message")];
  const { profile } = parseS3Name(name);
  const credentials = profile === "" ? "the credentials" : `the credentials of the profile ${profile}`;
  const keys = `check ${profile === "" ? "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or " : ""}the keys of the profile`;
  const rights = isWrite ? "s3:PutObject and s3:DeleteObject" : "s3:GetObject and s3:ListBucket";
  const remedies = new Map([
    ["", `access is denied for ${credentials}; ${keys}, and the rights ${rights}`],
    ["AccessDenied", `${credentials} need at least the rights ${rights}`],
    ["InvalidAccessKeyId", keys],
    ["SignatureDoesNotMatch", keys],
  ]);
  return storeFailure(`s3:/${name}`, { status, reasons: [code, message], isWrite, remedy: remedies.get(code) });
}
