import type { HttpAnswer } from "../http/http-client.ts";
import { textIn } from "../text-in.ts";
import { callS3, callS3Long, s3Failure, type S3Request } from "./s3-client.ts";

/** An object whose parts are being written. It appears with `complete`. */
export interface MultipartUpload {
  /** Sends the part with this index, from a body or from a range of another object. */
  put(index: number, content: Pick<S3Request, "body" | "headers">): Promise<void>;
  complete(): Promise<void>;
  /** Discards the parts, which are billed until then. Does nothing after `complete`, and never rejects. */
  abort(): Promise<void>;
}

export async function startMultipart(name: string, signal: AbortSignal | undefined): Promise<MultipartUpload> {
  const started = await writeS3(name, { method: "POST", query: { uploads: "" }, signal });
  const uploadId = textIn(started.body.toString(), "UploadId");
  const tags: string[] = [];
  let isOpen = true;
  return {
    async put(index, content) {
      const query = { partNumber: String(index + 1), uploadId };
      const { headers, body } = await writeS3(name, { ...content, method: "PUT", query, signal });
      tags[index] = textIn(body.toString(), "ETag") || String(headers.etag);
    },
    async complete() {
      const parts = tags.map((tag, index) => `<Part><PartNumber>${index + 1}</PartNumber><ETag>${tag}</ETag></Part>`);
      const body = `<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`;
      await writeS3(name, { method: "POST", query: { uploadId }, body, signal });
      isOpen = false;
    },
    async abort() {
      if (!isOpen) return;
      isOpen = false;
      // If this fails, too, the caller still reports the first error.
      await callS3(name, { method: "DELETE", query: { uploadId } }).catch(() => undefined);
    },
  };
}

/** Sends a write, and throws if it fails. A copy and the end of an upload may fail with the status 200 and an error in the body. */
export async function writeS3(name: string, request: S3Request): Promise<HttpAnswer> {
  const response = await callS3Long(name, request);
  if (response.status !== 200 || response.body.includes("<Error>")) throw s3Failure(name, response, true);
  return response;
}
