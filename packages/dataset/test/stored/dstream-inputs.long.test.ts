import { rm } from "node:fs/promises";
import { collectWarnings, unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { StreamingContext } from "../../src/dstream/index.ts";
import { createContext } from "../../src/index.ts";

// Release 0.3.0 has finished a batch with the line `first`, and was interrupted in one with the line `second`.
test("a DStream repeats the batch whose input release 0.3.0 has stored", async () => {
  const checkpoint = await unpackStored(new URL("dstream-inputs.json", import.meta.url));
  onTestFinished(() => rm(checkpoint, { recursive: true }));
  await using tutti = createContext();
  const ssc = new StreamingContext(tutti, { everyMs: 1e6, checkpoint });
  const source = { isReplayable: false, latest: async () => undefined, read: async () => [] };
  const batches: unknown[] = [];
  ssc.receiverStream(source).foreachRDD(async (rdd, batch) => {
    batches.push([batch, await rdd.collect()]);
    void ssc.stop();
  });
  const warnings = await collectWarnings(async () => {
    ssc.start();
    await ssc.finished;
  });
  expect(batches).toEqual([[1, [{ line: "second", at: new Date(0) }]]]);
  expect(warnings.join()).not.toContain("has lost");
});
