import { randomUUID } from "node:crypto";
import { createBackoff } from "@tutti/stdx";
import { callS3, s3Failure, s3Retries } from "./s3-client.ts";

const writerHeader = "x-amz-meta-tutti-writer";

/**
 * Writes an object if its present version has the tag `expected`, or, without a tag, if there is none. Returns the tag of the new
 * version. undefined: the condition does not hold, and nothing was written.
 */
export async function writeIf(name: string, content: string, expected?: string): Promise<string | undefined> {
  const writer = randomUUID();
  const condition = expected === undefined ? { "if-none-match": "*" } : { "if-match": expected };
  const backoff = createBackoff(s3Retries);
  for (;;) {
    const answer = await callS3(name, {
      method: "PUT",
      headers: { ...condition, [writerHeader]: writer },
      body: content,
    });
    if (answer.status === 200) return String(answer.headers.etag);
    // The version to replace was removed.
    if (answer.status === 404 && expected !== undefined) return undefined;
    if (answer.status === 412) {
      // A repeated request may find what the first one wrote, because its answer was lost.
      const found = await callS3(name, { method: "HEAD" });
      if (found.status !== 200 && found.status !== 404) throw s3Failure(name, found, true);
      return found.headers[writerHeader] === writer ? String(found.headers.etag) : undefined;
    }
    // 409: another request for this name was in progress. It decides which was the first.
    if (answer.status !== 409 || !(await backoff.wait())) throw s3Failure(name, answer, true);
  }
}
