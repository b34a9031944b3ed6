import { rm } from "node:fs/promises";
import path from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { scratchFolder } from "@tutti/testkit";
import { beforeEach, expect, test } from "vitest";
import { openTopics } from "../../src/index.ts";
import { writeChecked } from "../../src/log/segment.ts";
import { openFileStore } from "../../src/node/file-store.ts";
import { type KafkaMember, startKafkaMember } from "../../src/server/index.ts";
import { call } from "../server/raw-requests.ts";
import { drawServers } from "./draw-servers.ts";

let directory = "";
beforeEach(async () => {
  directory = scratchFolder();
});

async function startAlone(): Promise<KafkaMember> {
  return startKafkaMember({ id: 1, servers: await drawServers(1), directory });
}

test("a member creates topics that clients use, and has their records and ids after a restart", async () => {
  const ids = new Set<string | undefined>();
  for (const expected of ["0", "1"]) {
    const member = await startAlone();
    const producer = new Kafka({ brokers: [member.address], logLevel: logLevel.NOTHING }).producer();
    await producer.connect();
    const [stored] = await producer.send({ topic: "orders", messages: [{ value: "12" }] });
    expect(stored?.baseOffset).toBe(expected);
    expect(member.leaderId).toBe(1);
    const all = {
      topics: null,
      createsTopics: false,
      includesClusterOperations: false,
      includesTopicOperations: false,
    };
    ids.add((await call({ port: Number(member.address.split(":")[1]) }, "metadata", all)).topics[0]?.id);
    await producer.disconnect();
    await member.close();
  }
  expect([...ids]).toEqual([expect.stringMatching(/^(?!A{22})[\w-]{22}$/)]);
});

test("the directory of a single server is refused by a member, and the other way round", async () => {
  const topics = await openTopics({ directory });
  await topics.close();
  await expect(startAlone()).rejects.toMatchObject({ code: "storage-foreign" });
  await rm(path.join(directory, "_journal"), { recursive: true });
  const member = await startAlone();
  await member.close();
  await expect(openTopics({ directory })).rejects.toMatchObject({ code: "storage-foreign" });
});

test("a member refuses a directory of a later release", async () => {
  const store = await openFileStore(directory);
  await writeChecked(await store.openDirectory("_ensemble"), "store", '{"format":99}');
  await store.release();
  await expect(startAlone()).rejects.toMatchObject({ code: "storage-format" });
});
