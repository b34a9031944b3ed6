import type { Copy, CopyOptions } from "../buckets/object-service.ts";
import { textIn } from "../text-in.ts";
import { startMultipart } from "./multipart-upload.ts";
import { callS3, parseS3Name, s3Failure } from "./s3-client.ts";

const partBytesMin = 512 * 1024 * 1024;
const partsMax = 10_000;

/** Copies an object within a store. Copies it in parts if the store rejects its size, as AWS does above 5 GiB. */
export async function copyObject({ from, to }: Copy, { check, signal }: CopyOptions): Promise<void> {
  check?.();
  const { bucket, key } = parseS3Name(from);
  const source = { "x-amz-copy-source": `/${bucket}/${key.split("/").map(encodeURIComponent).join("/")}` };
  const response = await callS3(to, { method: "PUT", headers: source, signal, isLong: true });
  if (response.status === 200 && !response.body.includes("<Error>")) return;
  const mayBeLarge = ["InvalidRequest", "EntityTooLarge"].includes(textIn(response.body.toString(), "Code"));
  const head = mayBeLarge ? await callS3(from, { method: "HEAD", signal }) : undefined;
  const bytes = head?.status === 200 ? Number(head.headers["content-length"]) : 0;
  if (!(bytes > 0)) throw s3Failure(to, response, true);
  const partBytes = Math.max(partBytesMin, Math.ceil(bytes / partsMax));
  const upload = await startMultipart(to, signal);
  try {
    for (let start = 0; start < bytes; start += partBytes) {
      check?.();
      const range = `bytes=${start}-${Math.min(bytes, start + partBytes) - 1}`;
      await upload.append({ headers: { ...source, "x-amz-copy-source-range": range } });
    }
    check?.();
    await upload.complete();
  } finally {
    await upload.abort();
  }
}
