import type { FileWriter } from "../file-access.ts";
import { startMultipart, writeS3, type MultipartUpload } from "./multipart-upload.ts";

/** Smaller objects are sent in one request. Each thousand parts doubles it, because an object has at most 10,000. */
const partBytesMin = 8 * 1024 * 1024;
const doublingParts = 1000;

/** Writes an object, in parts if it is large. It appears when the writer is closed. */
export function createS3Writer(name: string, signal: AbortSignal | undefined): FileWriter {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  let upload: MultipartUpload | undefined;
  let partCount = 0;
  let closing: Promise<void> | undefined;

  const takePending = (): Buffer => {
    const body = Buffer.concat(pending);
    pending = [];
    pendingBytes = 0;
    return body;
  };
  const sendPart = async (): Promise<void> => {
    upload ??= await startMultipart(name, signal);
    await upload.put(partCount, { body: takePending() });
    partCount += 1;
  };
  const finish = async (): Promise<void> => {
    if (upload === undefined) {
      await writeS3(name, { method: "PUT", body: takePending(), signal });
      return;
    }
    if (pendingBytes > 0) await sendPart();
    await upload.complete();
  };
  return {
    async append(content) {
      const bytes = Buffer.from(content as Uint8Array);
      pending.push(bytes);
      pendingBytes += bytes.length;
      if (pendingBytes >= partBytesMin * 2 ** Math.floor(partCount / doublingParts)) await sendPart();
    },
    close: () => (closing ??= finish()),
    async abort() {
      await (closing ??= Promise.resolve()).catch(() => undefined);
      await upload?.abort();
    },
  };
}
