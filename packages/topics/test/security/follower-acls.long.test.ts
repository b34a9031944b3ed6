import { expect, onTestFinished, test } from "vitest";
import { resolveAcls } from "../../src/client/acl-options.ts";
import { toWireAcl } from "../../src/protocol/acl-requests.ts";
import { noUuid } from "../../src/protocol/codec.ts";
import { errorNumbers } from "../../src/protocol/error-numbers.ts";
import { startEnsemble } from "../cluster/start-ensemble.ts";
import { RawClient } from "../differential/raw-client.ts";
import { scratchDirectory } from "../scratch-directory.ts";

test("a follower decides about changes of ACLs and new topics by the leader's latest rules", async () => {
  await using scratch = await scratchDirectory();
  await using ensemble = await startEnsemble((id) => scratch.at(String(id)), { acls: {} });
  const [leader, , follower] = await ensemble.roles();
  const client = new RawClient({ host: "127.0.0.1", port: Number(follower.address.split(":").at(-1)) });
  onTestFinished(() => client.close());
  const rule = { principal: "ANONYMOUS", operation: "alter", resourceType: "cluster" } as const;
  const request = { acls: resolveAcls([rule]).map(toWireAcl) };
  for (let round = 0; round < 20; round += 1) {
    await leader.topics.createAcls([rule]);
    expect(await client.call("createAcls", 1, request)).toMatchObject({ outcomes: [{ error: 0 }] });
    await leader.topics.deleteAcls(rule);
    expect(await client.call("createAcls", 1, request)).toMatchObject({
      outcomes: [{ error: errorNumbers.clusterAuthorizationFailed }],
    });
  }
  const anyTopic = { principal: "ANONYMOUS", resourceType: "topic", resourceName: "*" } as const;
  const flags = { createsTopics: true, includesClusterOperations: false, includesTopicOperations: false };
  const use = (name: string) => client.call("metadata", 4, { ...flags, topics: [{ id: noUuid, name }] });
  await leader.topics.createAcls([{ ...anyTopic, operation: "describe" }]);
  for (let round = 0; round < 10; round += 1) {
    await leader.topics.createAcls([{ ...anyTopic, operation: "create" }]);
    await use(`allowed${round}`);
    await leader.topics.deleteAcls({ ...anyTopic, operation: "create" });
    await use(`denied${round}`);
  }
  await expect
    .poll(async () => (await leader.topics.fetchTopics()).map(({ name }) => name).join(""))
    .toMatch(/^(allowed\d){10}$/);
});
