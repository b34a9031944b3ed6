import { writeFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { col, md5, struct, t } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";
import { serveHdfs } from "../hdfs/serve-hdfs.ts";
import type { ObjectRequest } from "./serve-objects.ts";
import { stubS3 } from "./stub-s3.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);
/** About 30 MB as CSV, which is four parts of an upload. */
const large = tutti.rangeFrame(750_000).withColumn("hash", md5(col("id").cast(t.string)));

test("throttling is retried more often than other errors", async () => {
  store.put("lake/a.txt", "a\n");
  let count = 0;
  store.fail = () => ((count += 1) <= 5 ? [503, "SlowDown"] : undefined);
  expect(await tutti.textFile("s3://lake/a.txt").count()).toBe(1);
});

test.each([
  [200, "InternalError", ({ headers }: ObjectRequest) => "x-amz-copy-source" in headers],
  [400, "RequestTimeout", ({ method, key }: ObjectRequest) => method === "PUT" && key.includes("_attempt")],
])("a write is retried after the status %d with %s", async (status, code, isHit) => {
  let count = 0;
  store.fail = (request) => (isHit(request) && (count += 1) === 1 ? [status, code] : undefined);
  await tutti.rangeFrame(3).write.csv("s3://lake/out");
  expect(await tutti.read.csv("s3://lake/out").count()).toBe(3);
});

test("rotated credentials are read again after ExpiredToken", async () => {
  const rotate = (id: string): void =>
    writeFileSync(`${directory}/keys`, `[job]\naws_access_key_id=${id}\naws_secret_access_key=secret\n`);
  vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", `${directory}/keys`);
  store.put("lake/a.txt", "a\n");
  rotate("old");
  expect(await tutti.textFile("s3://job@lake/a.txt").count()).toBe(1);
  store.fail = ({ headers }) =>
    headers.authorization?.includes("Credential=old/") ? [400, "ExpiredToken"] : undefined;
  await expect(tutti.textFile("s3://job@lake/a.txt").count()).rejects.toThrow("400");
  rotate("new");
  expect(await tutti.textFile("s3://job@lake/a.txt").count()).toBe(1);
});

test("a failed write leaves no multipart upload and no object", async () => {
  store.fail = ({ query }) => (query.get("partNumber") === "2" ? 403 : undefined);
  await expect(large.write.csv("s3://lake/out")).rejects.toThrow("403");
  expect([...store.uploads.keys(), ...store.objects.keys()]).toEqual([]);
  const lines = tutti.range(0, 30_000, { partitionCount: 1 }).map((index) => String(index).padEnd(1000));
  await expect(lines.saveAsTextFile("s3://lake/out")).rejects.toThrow("403");
  expect([...store.uploads.keys(), ...store.objects.keys()]).toEqual([]);
});

test("an abort stops the upload, and publishes nothing", async () => {
  const stop = new AbortController();
  let partCount = 0;
  store.fail = ({ query }) => {
    if (query.has("partNumber") && (partCount += 1) === 1) stop.abort();
    return undefined;
  };
  await expect(large.write.csv("s3://lake/out", { signal: stop.signal })).rejects.toMatchObject({ code: "canceled" });
  expect([partCount, ...store.uploads.keys(), ...store.objects.keys()]).toEqual([1]);
});

test("credentials that may write only below the output can write it in every mode", async () => {
  store.fail = ({ method, key }) => (["GET", "HEAD"].includes(method) || key.startsWith("lake/out/") ? undefined : 403);
  await tutti.rangeFrame(1).write.csv("s3://lake/out");
  expect([...store.objects.keys()].sort()).toEqual(["lake/out/_SUCCESS", "lake/out/part-00000.csv"]);
  await tutti.rangeFrame(2).write.mode("overwrite").csv("s3://lake/out");
  await tutti.rangeFrame(3).write.mode("append").csv("s3://lake/out");
  expect(await tutti.read.csv("s3://lake/out").count()).toBe(5);
});

test("the pending files of a killed write inside an output are neither rows nor an existing output", async () => {
  store.put("lake/out/.tutti-pending-1/_attempt-0-0", "id\n1\n");
  const read = tutti.read.schema(struct({ id: t.long })).csv("s3://lake/out");
  await expect(read.count()).rejects.toThrow(/\[unreadable\].*is being written/);
  await tutti.rangeFrame(2).write.mode("ignore").csv("s3://lake/out");
  expect(await read.count()).toBe(2);
});

test("a NameNode that asks for a retry is asked again", async () => {
  const hdfs = await serveHdfs();
  vi.stubEnv("TUTTI_HDFS_HOSTS", `datanode-1:9864=127.0.0.1:${hdfs.port}`);
  hdfs.refuse = (_, response) => {
    if (hdfs.asked.length > 2) return false;
    response.writeHead(403).end('{"RemoteException":{"exception":"RetriableException"}}');
    return true;
  };
  expect(await tutti.textFile(`webhdfs://${hdfs.address}/a.txt`).count()).toBe(2);
  hdfs.close();
});

test("a file that the store does not copy in one request is committed in parts", async () => {
  store.fail = ({ headers, query }) =>
    "x-amz-copy-source" in headers && !query.has("partNumber") ? [400, "InvalidRequest"] : undefined;
  await tutti.rangeFrame(3).write.csv("s3://lake/out");
  await tutti.rangeFrame(2).write.csv("s3://lake/one.csv", { singleFile: true });
  expect(await tutti.read.csv(["s3://lake/out", "s3://lake/one.csv"]).count()).toBe(5);
  store.fail = ({ headers, query }) =>
    "x-amz-copy-source" in headers ? [400, query.has("partNumber") ? "InvalidArgument" : "InvalidRequest"] : undefined;
  await expect(tutti.rangeFrame(1).write.csv("s3://lake/other")).rejects.toThrow("InvalidArgument");
  expect([...store.uploads.keys()]).toEqual([]);
});

const isRead = ({ headers }: ObjectRequest): boolean => headers.range !== undefined;
const isPart = ({ method, key }: ObjectRequest): boolean => method === "PUT" && key.includes("_attempt");
const actions = {
  frameRead: (signal: AbortSignal) => tutti.read.csv("s3://lake/a.csv").collect({ signal }),
  frameWrite: (signal: AbortSignal) => tutti.rangeFrame(1).write.csv("s3://lake/out", { signal }),
  rddRead: (signal: AbortSignal) => tutti.textFile("s3://lake/a.csv", { partitionCount: 1 }).count({ signal }),
  rddWrite: (signal: AbortSignal) =>
    tutti.range(0, 1, { partitionCount: 1 }).saveAsTextFile("s3://lake/out", { signal }),
};

test.each([
  ["frameRead", "listing", () => true],
  ["frameRead", "sample", isRead],
  ["frameWrite", "preparation", () => true],
  ["frameWrite", "upload", isPart],
  ["frameWrite", "commit", ({ headers }: ObjectRequest) => "x-amz-copy-source" in headers],
  ["rddRead", "listing", () => true],
  ["rddRead", "task", ({ headers }: ObjectRequest) => /^bytes=[1-9]/.test(headers.range ?? "")],
  ["rddWrite", "preparation", () => true],
  ["rddWrite", "upload", isPart],
] as const)("an abort ends the retries of a throttled request: %s, %s", async (action, _, isThrottled) => {
  store.put("lake/a.csv", `${action}\n${_}\n`);
  const stop = new AbortController();
  let count = 0;
  store.fail = (request) => {
    if (!isThrottled(request)) return undefined;
    count += 1;
    stop.abort();
    return [503, "SlowDown"];
  };
  await expect(actions[action](stop.signal)).rejects.toMatchObject({ code: "canceled" });
  // Without the signal there are more than ten attempts.
  expect(count).toBeLessThan(6);
  expect([...store.objects.keys()]).toEqual(["lake/a.csv"]);
});

test("an abort ends the retries while no NameNode is active", async () => {
  const hdfs = await serveHdfs();
  const stop = new AbortController();
  hdfs.refuse = (_, response) => {
    stop.abort();
    response.writeHead(403).end('{"RemoteException":{"exception":"StandbyException"}}');
    return true;
  };
  const counting = tutti.textFile(`webhdfs://${hdfs.address}/a.txt`).count({ signal: stop.signal });
  await expect(counting).rejects.toMatchObject({ code: "canceled" });
  expect(hdfs.asked).toHaveLength(1);
  hdfs.close();
});
