// The suites `hdfs`, `s3`, `gcs` and `azure` run all faults on real servers and emulators.
import { afterAll, beforeEach, describe, expect, test, vi } from "vitest";
import { openWithFolder } from "../open-with-folder.ts";
import { proxyHdfs } from "./hdfs/proxy-hdfs.ts";
import { serveHdfs } from "./hdfs/serve-hdfs.ts";
import { proxyS3 } from "./s3/proxy-s3.ts";
import { stubS3 } from "./s3/stub-s3.ts";
import { checkLargeUpload } from "./contract/check-contract.ts";
import { checkFaults, writes } from "./contract/check-faults.ts";
import { listingChecks } from "./contract/check-listings.ts";

const { tutti, directory } = await openWithFolder();
const nameNode = await serveHdfs();
const { hosts, ...hdfs } = await proxyHdfs(nameNode.address, nameNode.port);
const bucket = { root: "s3://lake", proxy: await proxyS3((await stubS3(directory)).address) };

beforeEach(() => {
  vi.stubEnv("TUTTI_HDFS_HOSTS", hosts);
  vi.stubEnv("AWS_ENDPOINT_URL_S3", bucket.proxy.address);
});
afterAll(() => {
  for (const { proxy } of [hdfs, bucket]) proxy[Symbol.dispose]();
  nameNode.close();
});

const places = {
  "on a disk": { root: directory },
  "on HDFS": { ...hdfs, stride: 47 },
  "in a bucket": { ...bucket, stride: 47 },
};

describe.each(Object.entries(places))("%s", (_, place) => {
  test.each(Object.entries(listingChecks))("%s", async (__, check) => {
    await expect(check(tutti, place.root)).resolves.toBeUndefined();
  });

  test.each(Object.entries(writes))("%s leaves all old or all new rows after each fault", async (__, write) => {
    expect(await checkFaults({ tutti, ...place }, write)).toBeGreaterThan(0);
  });
});

test("an upload in parts succeeds after each lost or cut response", async () => {
  await expect(checkLargeUpload(bucket)).resolves.toBeUndefined();
});
