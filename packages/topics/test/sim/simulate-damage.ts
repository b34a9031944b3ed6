import { strict as assert } from "node:assert";
import { createPrng, type Prng } from "@tutti/stdx";
import { openTopicsIn } from "../../src/client/open-topics.ts";
import { TopicsError, type Topics } from "../../src/index.ts";
import { checkLog } from "../../src/log/repair-log.ts";
import { createManualClock } from "../manual-clock.ts";
import { produce } from "../raw-batch.ts";
import { readAll } from "../read-all.ts";
import { lyingBatch } from "./lying-batch.ts";
import { SimDisk } from "./sim-disk.ts";

const startMs = 1_800_000_000_000;

/** Writes batches of one record each, and returns those that readers must see, as `offset value`. */
async function writeRecords(topics: Topics, random: Prng): Promise<readonly string[]> {
  const topic = await topics.openTopic("t", { settings: { "segment.bytes": 1024 } });
  const producer = await topics.openProducer("p");
  const visible: string[] = [];
  for (let index = 0; index < 30; index += 1) {
    const value = `v${index}`;
    const note = (offset: number | bigint): void => void visible.push(`${offset} ${value}`);
    const kind = random.nextBelow(4);
    if (kind === 0) note((await topic.send({ value })).offset);
    else if (kind === 1)
      await produce(topics, "t", lyingBatch(random, value, startMs).batch).then(note, () => undefined);
    else {
      const transact = producer.transact(async (transaction) => {
        const { offset } = await transaction.send(topic, { value });
        if (kind === 2) throw new Error("aborted");
        return offset;
      });
      await transact.then(note, () => undefined);
    }
  }
  return visible;
}

/**
 * Flips one bit in any file, after a stop or a power cut. Readers must get all records or an error, and never anything else.
 * A repair of a partition may cost only the damaged batch. Returns the outcome, so that a test can see that each one occurs.
 */
export async function simulateDamage(seed: number): Promise<"harmless" | "repaired" | "journal"> {
  const random = createPrng(seed);
  const disk = new SimDisk(random);
  const open = (): Promise<Topics> =>
    openTopicsIn(disk, { durability: "disk", onWarning: () => undefined }, createManualClock(startMs));
  const readBack = async (): Promise<readonly string[]> => {
    await using topics = await open();
    return (await readAll(await topics.openTopic("t"))).map(({ offset, value }) => `${offset} ${value}`);
  };
  const written = await open();
  const expected = await writeRecords(written, random);
  if (random.nextBelow(2) === 0) await written.close();
  disk.restart();
  const place = disk.flipBit();
  const found = await readBack().catch((thrown: unknown) => {
    assert.ok(thrown instanceof TopicsError && thrown.code === "storage-damaged", `${place}: ${String(thrown)}`);
  });
  if (found !== undefined) {
    assert.deepEqual(found, expected, `${place}: other records, and no error`);
    return "harmless";
  }
  if (place.startsWith("_journal")) return "journal";
  const damaged = await checkLog(await disk.openDirectory("t~0/0"), { repairs: true });
  assert.equal(damaged.length, 1, `${place}: the repair does not find it`);
  const left = await readBack();
  assert.deepEqual(
    left,
    expected.filter((record) => left.includes(record)),
    `${place}: a repair adds records`,
  );
  assert.ok(left.length >= expected.length - 1, `${place}: a repair loses ${expected.length - left.length} records`);
  return "repaired";
}
