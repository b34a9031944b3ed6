import { expect, test } from "vitest";
import { encode, Message } from "../../src/hbase/protobuf.ts";
import { remoteError } from "../../src/hbase/rpc.ts";

test("a missing right has the released code query-failed", () => {
  const exception = new Message(encode({ 1: "org.apache.hadoop.hbase.security.AccessDeniedException" }));
  expect(remoteError(exception).code).toBe("query-failed");
});
