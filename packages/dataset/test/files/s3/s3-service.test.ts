import { expect, test } from "vitest";
import { createObjectStore } from "../../../src/files/buckets/object-store.ts";
import { s3Service } from "../../../src/files/s3/s3-service.ts";
import { scriptStore } from "../buckets/script-store.ts";

const files = createObjectStore(s3Service);
const script = await scriptStore((address) => ({
  AWS_ENDPOINT_URL: address,
  AWS_ACCESS_KEY_ID: "key-id",
  AWS_SECRET_ACCESS_KEY: "secret",
  AWS_CONFIG_FILE: "none",
  AWS_SHARED_CREDENTIALS_FILE: "none",
}));

test.each([
  ["AccessDenied", /AccessDenied: the reason; .*s3:GetObject/],
  ["SignatureDoesNotMatch", /the reason; check AWS_ACCESS_KEY_ID/],
  ["InvalidObjectState", /InvalidObjectState: the reason$/],
])("a read that is denied with %s gives the reason of the store", async (code, message) => {
  script([403, `<Error><Code>${code}</Code><Message>the reason</Message></Error>`]);
  await expect((await files.openRead("/lake/a")).read(0, 1)).rejects.toThrow(message);
});

test("a directory at the root of a bucket neither creates nor deletes the bucket", async () => {
  const seen = script();
  await files.makeDirectory("/lake");
  await files.checkAccess?.("/lake/part", "add");
  await files.prune?.("/lake");
  expect(seen).toEqual([]);
});
