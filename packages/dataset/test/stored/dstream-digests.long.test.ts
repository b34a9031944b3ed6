import { rm } from "node:fs/promises";
import { collectWarnings, unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { StreamingContext } from "../../src/dstream/index.ts";
import { createContext } from "../../src/index.ts";

/** Runs the next batch of a program with one state for each factor. The only row of a batch is its position. */
async function nextSums(checkpoint: string, factors: readonly number[]): Promise<unknown[]> {
  await using tutti = createContext();
  const ssc = new StreamingContext(tutti, { everyMs: 1e6, checkpoint });
  const source = {
    isReplayable: true,
    latest: async (after = 0) => after + 1,
    read: async (_: unknown, at: number) => [{ at }],
  };
  const positions = ssc.receiverStream(source);
  const sums: unknown[] = [];
  for (const factor of factors) {
    positions
      .map((row) => ["sum", Number(row["at"]) * factor] as const)
      .updateStateByKey((news, sum: number = 0) => sum + Number(news[0]))
      .foreachRDD(async (rdd) => sums.push(...(await rdd.values().collect())));
  }
  ssc.queueStream([]).foreachRDD(() => void ssc.stop());
  ssc.start();
  await ssc.finished;
  return sums;
}

/** The release of the sample has run two batches with the factors 1 and 10. */
async function storedCheckpoint(sample = "dstream-digests.json"): Promise<string> {
  const stored = await unpackStored(new URL(sample, import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  return stored;
}

test("unchanged DStreams continue a checkpoint of release 0.1.10 without a warning", async () => {
  const checkpoint = await storedCheckpoint();
  const warnings = await collectWarnings(async () => expect(await nextSums(checkpoint, [1, 10])).toEqual([6, 60]));
  expect(warnings).toEqual([]);
});

test("DStreams continue a checkpoint of release 0.2.0, whose digests are shorter", async () => {
  expect(await nextSums(await storedCheckpoint("dstream-short-digests.json"), [1, 10])).toEqual([6, 60]);
});
