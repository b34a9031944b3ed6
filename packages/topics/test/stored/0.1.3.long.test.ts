import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { connectTopics } from "../../src/index.ts";
import { restoreTopics, startKafkaMember, startKafkaServer } from "../../src/server/index.ts";
import { drawServers } from "../cluster/draw-servers.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.3.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

const acls = { superUsers: ["User:ANONYMOUS"] };

/** Adds a record, and checks records, offsets and ACLs. An aborted transaction precedes the record "kept". */
async function expectContent(servers: readonly { readonly address: string }[]): Promise<void> {
  await using topics = await connectTopics(servers.map(({ address }) => address));
  const orders = await topics.openTopic("orders");
  await orders.send({ value: "new" });
  const values: unknown[] = [];
  for await (const { value } of orders.read()) values.push(value);
  expect(values).toEqual(["a", "b", "ü", "kept", "new"]);
  expect(await topics.fetchGroups(["billing"])).toMatchObject([{ offsets: [{ offset: 2n }] }]);
  const rules = (await topics.fetchAcls()).map(
    (acl) => `${acl.permission} ${acl.principal} ${acl.operation} ${acl.patternType} ${acl.resourceName}`,
  );
  expect(rules.toSorted()).toEqual(["allow User:app read prefixed ord", "deny User:app write literal orders"]);
}

test("a server opens the records, offsets and ACLs of release 0.1.3", async () => {
  await using server = await startKafkaServer({ directory: path.join(stored, "topics"), acls });
  await expectContent([server]);
});

test("a backup of release 0.1.3 is restored", async () => {
  const directory = path.join(stored, "restored");
  await restoreTopics(path.join(stored, "topics-backup"), { directory });
  await using server = await startKafkaServer({ directory, acls });
  await expectContent([server]);
});

test("an ensemble of release 0.1.3 continues", async () => {
  const servers = await drawServers(3);
  const members = await Promise.all(
    [1, 2, 3].map((id) => startKafkaMember({ id, servers, directory: path.join(stored, `topics-${id}`), acls })),
  );
  for (const member of members) onTestFinished(() => member.close());
  await expectContent(members);
});
