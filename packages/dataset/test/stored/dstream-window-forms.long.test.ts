import { rm } from "node:fs/promises";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { StreamingContext, type DStream } from "../../src/dstream/index.ts";
import { createContext } from "../../src/index.ts";

/** Runs the next batch, which has two rows. The sample has finished two batches with `countByWindow`. */
async function nextCount(checkpoint: string, count: (rows: DStream<unknown>) => DStream<number>): Promise<number[]> {
  await using tutti = createContext();
  const ssc = new StreamingContext(tutti, { everyMs: 1e6, checkpoint });
  const source = { isReplayable: true, latest: async (after = 0) => after + 1, read: async () => [{}, {}] };
  const counts: number[] = [];
  count(ssc.receiverStream(source)).foreachRDD(async (rdd) => {
    counts.push(...(await rdd.collect()));
    void ssc.stop();
  });
  ssc.start();
  await ssc.finished;
  return counts;
}

test("a window that release 0.2.0 has counted continues, but only as a count", async () => {
  const checkpoint = await unpackStored(new URL("dstream-window-forms.json", import.meta.url));
  onTestFinished(() => rm(checkpoint, { recursive: true }));
  await expect(nextCount(checkpoint, (rows) => rows.window(3e6).count())).rejects.toThrow("results of countByWindow");
  expect(await nextCount(checkpoint, (rows) => rows.countByWindow(3e6))).toEqual([6]);
});
