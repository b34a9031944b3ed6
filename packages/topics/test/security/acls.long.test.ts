import { createPrng } from "@tutti/stdx";
import { expect, onTestFinished, test } from "vitest";
import { openTopics } from "../../src/client/open-topics.ts";
import type { NewAcl } from "../../src/core/acl.ts";
import { type RequestName, requests } from "../../src/protocol/requests.ts";
import { type ConnectOptions, connectTopics } from "../../src/remote/connect-topics.ts";
import { accessRules } from "../../src/server/access/access-rules.ts";
import { startKafkaServer } from "../../src/server/start-kafka-server.ts";
import { allNames, decisionsIn, drawRequests } from "../differential/acl-requests.ts";
import { RawClient } from "../differential/raw-client.ts";
import { scratchDirectory } from "../scratch-directory.ts";

const users = { admin: "secret", ada: "secret" };
const as = (username: string): ConnectOptions => ({ sasl: { mechanism: "PLAIN", username, password: "secret" } });
const forbidden = { code: "not-authorized" };

test("each request has a rule, and only the known ones work without a permission", async () => {
  expect(Object.keys(accessRules).toSorted()).toEqual(Object.keys(requests).toSorted());
  await using server = await startKafkaServer({ acls: {}, onWarning: () => undefined });
  for (const name of allNames) await (await server.topics.openTopic(name)).resetOffsets(name, { to: "end" });
  await server.topics.openProducer("a");
  const client = new RawClient({ host: "127.0.0.1", port: server.port });
  onTestFinished(() => client.close());
  const open: Record<string, readonly string[]> = {};
  const drawn = { ...drawRequests(createPrng(1), 0, String), backup: { topic: null, partition: 0, offset: 0 } };
  for (const [name, request] of Object.entries(drawn) as [RequestName, never][]) {
    const decisions = decisionsIn(
      await client.call(name, name === "describeLogDirs" ? 3 : requests[name].versions[0], request),
      String,
    );
    if (!decisions.join().includes("denied")) open[name] = decisions;
  }
  expect(open).toEqual({ apiVersions: [], describeCluster: [' "operations":0'], listGroups: [], listTransactions: [] });
});

test("ACLs apply to open connections, and survive a restart", async () => {
  await using scratch = await scratchDirectory();
  const options = { directory: scratch.at("data"), sasl: { users }, acls: { superUsers: ["admin"] } };
  await using server = await startKafkaServer(options);
  await using admin = await connectTopics(server.address, as("admin"));
  await using ada = await connectTopics(server.address, as("ada"));
  await admin.openTopic("orders");
  await expect(ada.openTopic("orders")).rejects.toMatchObject(forbidden);
  const rule = {
    principal: "ada",
    operation: "write",
    resourceType: "topic",
    resourceName: "ord",
    patternType: "prefixed",
  } as const;
  await admin.createAcls([rule]);
  const orders = await ada.openTopic("orders");
  await orders.send({ value: "1" });
  await expect(ada.deleteTopic("orders")).rejects.toThrow('User:ada lacks the permission delete for topic "orders"');
  await admin.createAcls([{ ...rule, permission: "deny", host: "127.0.0.0/8" }]);
  await expect(orders.send({ value: "2" })).rejects.toMatchObject(forbidden);
  expect(await admin.deleteAcls({ permission: "deny" })).toHaveLength(1);
  await server.close();
  const warnings: string[] = [];
  await using again = await startKafkaServer({
    directory: options.directory,
    onWarning: (message) => warnings.push(message),
  });
  expect(await again.topics.fetchAcls()).toEqual([{ ...rule, principal: "User:ada", host: "*", permission: "allow" }]);
  expect(warnings).toEqual([expect.stringContaining("does not enforce them")]);
});

test.each([
  { resourceName: "orders-*" },
  { host: "localhost" },
  { permissionType: "deny" },
  { operation: "consume" },
  { resourceName: undefined },
])("an ACL with %o is rejected", async (fields) => {
  await using topics = await openTopics();
  const acl = { principal: "ada", operation: "read", resourceType: "topic", resourceName: "t", ...fields } as NewAcl;
  await expect(topics.createAcls([acl])).rejects.toMatchObject({ code: "invalid-options" });
});

test("reloadUsers lets new users in and disconnects removed ones", async () => {
  await using server = await startKafkaServer({ sasl: { users }, onWarning: () => undefined });
  await using ada = await connectTopics(server.address, as("ada"));
  await expect(server.reloadUsers({})).rejects.toMatchObject({ code: "invalid-options" });
  await ada.fetchTopics();
  await server.reloadUsers({ bob: "secret" });
  await expect(ada.fetchTopics()).rejects.toMatchObject(forbidden);
  await (await connectTopics(server.address, as("bob"))).close();
});
