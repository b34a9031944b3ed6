import { countSignalWork } from "@tutti/testkit";
import { expect, test } from "vitest";
import { connectTopics, openTopics } from "../../src/index.ts";
import { startKafkaServer } from "../../src/server/index.ts";

test("50,000 sends on one signal take linear work, and leave no listener", async () => {
  await using topics = await openTopics();
  const topic = await topics.openTopic("orders");
  const work = await countSignalWork(50_000, (signal) => topic.send({ value: "1" }, { signal }));
  expect(work.stepsPerCall).toBeLessThanOrEqual(1);
  expect(work.listenersLeft).toBe(0);
});

test("reads from a server on one signal take linear work, and leave no listener", async () => {
  await using server = await startKafkaServer();
  await using topics = await connectTopics(server.address);
  const topic = await topics.openTopic("orders");
  await topic.send({ value: "1" });
  const work = await countSignalWork(200, async (signal) => {
    for await (const { value } of topic.read({ signal })) expect(value).toBe("1");
  });
  expect(work.stepsPerCall).toBeLessThanOrEqual(1);
  expect(work.listenersLeft).toBe(0);
});
