import type { FileWriter } from "../file-access.ts";
import type { HttpAnswer } from "../http/http-client.ts";
import { textIn } from "../text-in.ts";
import { callS3, callS3Long, s3Failure, type S3Request } from "./s3-client.ts";

/** Smaller objects are sent in one request. Each thousand parts doubles it, because an object has at most 10,000. */
const partBytesMin = 8 * 1024 * 1024;
const doublingParts = 1000;

/** Writes an object, in parts if it is large. It appears when the writer is closed. */
export function createS3Writer(name: string): FileWriter {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  let upload: string | undefined;
  const tags: string[] = [];
  let closing: Promise<void> | undefined;

  const ask = async (request: S3Request): Promise<HttpAnswer> => {
    const answer = await callS3Long(name, request);
    // The end of an upload may fail with the status 200 and an error in the body.
    if (answer.status !== 200 || answer.body.includes("<Error>")) throw s3Failure(name, answer, true);
    return answer;
  };
  const takePending = (): Buffer => {
    const body = Buffer.concat(pending);
    pending = [];
    pendingBytes = 0;
    return body;
  };
  const sendPart = async (): Promise<void> => {
    upload ??= textIn((await ask({ method: "POST", query: { uploads: "" } })).body.toString(), "UploadId");
    const query = { partNumber: String(tags.length + 1), uploadId: upload };
    tags.push(String((await ask({ method: "PUT", query, body: takePending() })).headers.etag));
  };
  const finish = async (): Promise<void> => {
    if (upload === undefined) {
      await ask({ method: "PUT", body: takePending() });
      return;
    }
    if (pendingBytes > 0) await sendPart();
    const parts = tags.map((tag, index) => `<Part><PartNumber>${index + 1}</PartNumber><ETag>${tag}</ETag></Part>`);
    const body = `<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`;
    await ask({ method: "POST", query: { uploadId: upload }, body });
    upload = undefined;
  };
  return {
    async append(content) {
      const bytes = Buffer.from(content as Uint8Array);
      pending.push(bytes);
      pendingBytes += bytes.length;
      if (pendingBytes >= partBytesMin * 2 ** Math.floor(tags.length / doublingParts)) await sendPart();
    },
    close: () => (closing ??= finish()),
    async abort() {
      await (closing ??= Promise.resolve()).catch(() => undefined);
      if (upload === undefined) return;
      const query = { uploadId: upload };
      upload = undefined;
      // The parts of an open upload are billed. If this fails, too, the caller still reports the first error.
      await callS3(name, { method: "DELETE", query }).catch(() => undefined);
    },
  };
}
