import { globSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { decodeSnapshot } from "../../src/cluster/snapshot-chunks.ts";
import { connectTopics, openTopics } from "../../src/index.ts";
import { restoreTopics, startKafkaServer } from "../../src/server/index.ts";
import { abortWith } from "../idle-topics.ts";
import { valuesOf } from "../read-all.ts";

async function unpack(sample: string, folder: string): Promise<string> {
  const root = await unpackStored(new URL(sample, import.meta.url));
  onTestFinished(() => rm(root, { recursive: true }));
  return path.join(root, folder);
}

const onWarning = (message: string): never => expect.fail(message);

// Release 0.1.8 has removed the markers of "a" and "b". The producer of "a" has aborted transactions before and after.
test.each([
  { folder: "compacted", indexes: "kept" },
  { folder: "compacted", indexes: "deleted" },
  { folder: "blocked", indexes: "rebuilt by that release" },
])("a topic that release 0.1.8 has compacted has its committed records, with indexes $indexes", async (row) => {
  const directory = await unpack("0.1.8-compacted.json", row.folder);
  if (row.indexes === "deleted") for (const file of globSync(`${directory}/prices*/*/*.index`)) await rm(file);
  for (let startCount = 0; startCount < 2; startCount += 1) {
    await using server = await startKafkaServer({ directory, onWarning });
    await using remote = await connectTopics(server.address);
    const topic = await server.topics.openTopic("prices");
    expect(await valuesOf(topic)).toEqual(["a", "b", "c", "d"]);
    expect(await valuesOf(await remote.openTopic("prices"))).toEqual(["a", "b", "c", "d"]);
    const producer = await server.topics.openProducer("second");
    await abortWith(producer, (transaction) => transaction.send(topic, { key: "b", value: "aborted" }));
  }
});

test("a transaction that release 0.1.9 has committed is visible, although a power cut has taken its marker", async () => {
  await using topics = await openTopics({ directory: await unpack("0.1.9-power-cut.json", "cut"), onWarning });
  expect(await valuesOf(await topics.openTopic("bills"))).toEqual(["committed"]);
});

test("a group that release 0.1.9 has started at the end reads a later partition from its start", async () => {
  await using topics = await openTopics({ directory: await unpack("0.1.9-power-cut.json", "cut"), onWarning });
  await using consumer = (await topics.openTopic("orders")).consume({ group: "mail", from: "end" });
  expect((await consumer.next()).value).toMatchObject({ value: "new" });
});

test("a snapshot of release 0.1.9 has the start offset of each partition", () => {
  const stored =
    '{"entries":[],"partitions":[{"topic":"t","partition":0,"state":{"nextOffset":2,"producers":[],"open":[],"aborted":[]},"startOffset":1}]}';
  expect(decodeSnapshot([Buffer.from(stored)]).partitions.map(({ startOffset }) => startOffset)).toEqual([1]);
});

test("a backup of release 0.1.9 is restored without its deleted record", async () => {
  const backup = await unpack("0.1.9-backup.json", "backup");
  const directory = `${backup}-restored`;
  await restoreTopics(backup, { directory });
  await using topics = await openTopics({ directory, onWarning });
  expect(await valuesOf(await topics.openTopic("orders"))).toEqual(["kept"]);
});

test.each(["directory", "backup"])("a %s of release 0.1.10 has only its committed and kept records", async (kind) => {
  const stored = await unpack("0.1.10.json", "topics");
  const directory = kind === "backup" ? `${stored}-restored` : stored;
  if (kind === "backup") await restoreTopics(`${stored}-backup`, { directory });
  await using topics = await openTopics({ directory, onWarning });
  const prices = new Set(await valuesOf(await topics.openTopic("prices")));
  expect([...prices]).toEqual(["a new", "b new", "c new", "z last"]);
  expect(await valuesOf(await topics.openTopic("mails"))).toEqual(["kept"]);
  await using consumer = (await topics.openTopic("orders")).consume({ group: "mail", from: "end" });
  expect((await consumer.next()).value).toMatchObject({ value: "in a later partition" });
});
