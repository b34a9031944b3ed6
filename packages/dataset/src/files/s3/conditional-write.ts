import { randomUUID } from "node:crypto";
import { createBackoff, warnLate } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import { UnsupportedCreation } from "../creation-errors.ts";
import type { HttpAnswer } from "../http/http-client.ts";
import { callS3, parseS3Name, s3Failure, s3Retries, storeOf } from "./s3-client.ts";

const writerHeader = "x-amz-meta-tutti-writer";

/**
 * Writes an object if its present version has the tag `expected`, or, without a tag, if there is none. Returns the tag of the new
 * version. undefined: the condition does not hold, and nothing was written.
 */
export async function writeIf(name: string, content: string, expected?: string): Promise<string | undefined> {
  const { profile, bucket } = parseS3Name(name);
  const { settings, conditions } = storeOf(profile);
  const isHonored = (await settings).endpoint === undefined || conditions.get(bucket);
  // This protects a single writer if the store ignores the condition.
  if (isHonored !== true && (await isRefuted(name, expected))) return undefined;
  const write = { name, content, expected, writer: randomUUID() };
  let tag = await writeRetrying(write);
  if (isHonored === undefined && tag !== undefined && expected === undefined) {
    // The same request must fail the second time. Unlike a scratch object, this test needs no further right, and leaves nothing.
    const second = await send(write, AbortSignal.abort()).catch(() => undefined);
    if (second?.status === 200) tag = String(second.headers.etag);
    if (second?.status === 200 || second?.status === 412) conditions.set(bucket, second.status === 412);
  }
  if (conditions.get(bucket) === false)
    warnLate(
      "TUTTI_OPERATION",
      `the store of s3://${bucket} ignores conditional writes (If-None-Match), so concurrent writers can lose rows; use one writer at a time for each table, output, warehouse and checkpoint`,
    );
  return tag;
}

async function isRefuted(name: string, expected: string | undefined): Promise<boolean> {
  const found = await callS3(name, { method: "HEAD" }).catch((thrown: unknown) => {
    const { code, plainMessage, cause } = DatasetError.from(thrown);
    throw code === "unreadable" ? new DatasetError("write-failed", plainMessage, { cause }) : thrown;
  });
  if (found.status === 200) return found.headers.etag !== expected;
  if (found.status === 429 || found.status >= 500) throw s3Failure(name, found, true);
  return found.status === 404 && expected !== undefined;
}

interface ConditionalWrite {
  readonly name: string;
  readonly content: string;
  readonly expected: string | undefined;
  readonly writer: string;
}

function send({ name, content, expected, writer }: ConditionalWrite, signal?: AbortSignal): Promise<HttpAnswer> {
  const condition = expected === undefined ? { "if-none-match": "*" } : { "if-match": expected };
  return callS3(name, { method: "PUT", headers: { ...condition, [writerHeader]: writer }, body: content, signal });
}

async function writeRetrying(write: ConditionalWrite): Promise<string | undefined> {
  const { name, expected, writer } = write;
  const backoff = createBackoff(s3Retries);
  for (;;) {
    const answer = await send(write);
    if (answer.status === 200) return String(answer.headers.etag);
    if (answer.status === 501)
      throw new UnsupportedCreation(
        "write-failed",
        `s3:/${name}: the store rejects conditional writes with 501, but directories, tables and checkpoints need them; write with singleFile: true, or use another store`,
      );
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
