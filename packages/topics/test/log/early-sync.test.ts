import { expect, test } from "vitest";
import { readHeader, stampOffset } from "../../src/core/record-batch.ts";
import { createMemoryStore } from "../../src/log/memory-store.ts";
import { PartitionLog } from "../../src/log/partition-log.ts";

test("appends do not wait for the early sync of a large segment, and its failure is not forgotten", async () => {
  const directory = await createMemoryStore().openDirectory("large");
  const first = Promise.withResolvers<void>();
  const syncs = [first.promise];
  const open = async (name: string) => ({ ...(await directory.open(name)), sync: async () => syncs.shift() });
  const limits = () => ({
    segmentBytes: 40_000_000,
    segmentMs: Number.POSITIVE_INFINITY,
    flushRecordCount: Infinity,
    flushMs: Infinity,
  });
  const log = await PartitionLog.open(
    { ...directory, open },
    { name: "large", isSynced: false, limits, warn: () => undefined },
  );
  const appendMegabyte = () => {
    const bytes = new Uint8Array(1_000_000);
    stampOffset(bytes, log.endOffset);
    return log.append([{ bytes, header: { ...readHeader(bytes), byteCount: bytes.length }, isCommit: false }]);
  };
  for (let count = 0; count < 40; count += 1) await appendMegabyte();
  expect(syncs).toEqual([]);
  first.reject(new Error("EIO"));
  await expect(appendMegabyte()).rejects.toThrow("cannot write large: EIO");
});
