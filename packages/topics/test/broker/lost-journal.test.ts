import { createPrng } from "@tutti/stdx";
import { expect, test } from "vitest";
import { openBroker } from "../../src/broker/open-broker.ts";
import { createManualClock } from "../manual-clock.ts";
import { numberedBatch } from "../sim/numbered-batch.ts";
import { SimDisk } from "../sim/sim-disk.ts";

test("a topic that continues in the folder of a lost one stores the first batch of a new idempotent producer", async () => {
  const store = new SimDisk(createPrng(1));
  const clock = createManualClock();
  const createAndSend = async (): Promise<number> => {
    const broker = await openBroker({ store, clock, isSynced: true, cleanEveryMs: 1000, warn: () => undefined });
    try {
      const { partitions } = await broker.createTopic("orders", { partitions: 1, settings: {} });
      const { producerId } = await broker.transactions.beginProducer();
      const batch = numberedBatch(0, clock.nowMs(), producerId);
      return (await partitions[0]!.append(batch, clock.nowMs())).baseOffset;
    } finally {
      await broker.close();
    }
  };
  expect(await createAndSend()).toBe(0);
  await store.removeDirectory("_journal");
  expect(await createAndSend()).toBe(1);
});
