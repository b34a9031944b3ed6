import { once } from "node:events";
import { pause } from "@tutti/stdx";
import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { openTopics } from "../../src/index.ts";
import { advanceUntil, judgeConsumer, useFakeTimers } from "./late-work.ts";

const limits = { group: "g", recordTimeoutMs: 4000 };

test("a late record fails alone, and never runs beside itself", async () => {
  useFakeTimers();
  await collectWarnings(async () => {
    for (let seed = 1; seed <= 12; seed += 1) expect(await judgeConsumer(seed), `seed ${seed}`).toEqual([]);
  });
});

test("a handler that returns at its timeout has failed, and its next attempt gets a new signal", async () => {
  useFakeTimers();
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await topic.send({ value: "1" });
  const seen: string[] = [];
  topic.consume(limits, (_, { attempt, signal }) => {
    seen.push(`${attempt} ${signal.aborted}`);
    return attempt === 1 ? once(signal, "abort") : undefined;
  });
  await advanceUntil(() => seen.length === 2, 500);
  expect(seen).toEqual(["1 false", "2 false"]);
});

test("a consumer whose only slot is stuck stops with that error, and another one gets the record", async () => {
  useFakeTimers();
  await using topics = await openTopics({ onWarning: () => undefined });
  const topic = await topics.openTopic("t");
  await topic.send({ value: "1" });
  const seen: unknown[] = [];
  topic.consume(limits, () => new Promise(() => undefined)).stopped.catch((error: unknown) => seen.push(error));
  await advanceUntil(() => seen.length === 1, 500);
  topic.consume(limits, ({ value }) => seen.push(value));
  await advanceUntil(() => seen.length === 2, 500);
  expect(seen).toMatchObject([{ code: "handler-failed", message: expect.stringContaining("t-0") as string }, "1"]);
});

test("a consumer with a stuck handler leaves its group only when its other records are committed", async () => {
  useFakeTimers();
  await using topics = await openTopics({ onWarning: () => undefined });
  const topic = await topics.openTopic("t", { partitions: 2 });
  await topic.sendAll([0, 1, 1, 1, 1].map((partition) => ({ value: "", partition })));
  const gate = Promise.withResolvers<void>();
  let startCount = 0;
  const consumer = topic.consume({ ...limits, concurrency: 2 }, ({ partition }) => {
    startCount += 1;
    return partition === 0 ? gate.promise : pause(3500);
  });
  await advanceUntil(() => startCount > 0 && consumer.partitions.length === 0, 500);
  await advanceUntil(() => false, 0);
  expect([startCount, (await topic.fetchLag("g")).map(({ lag }) => lag)]).toEqual([4, [1, 1]]);
  gate.resolve();
  await advanceUntil(() => startCount === 5, 500);
  await advanceUntil(() => false, 20);
  expect([startCount, (await topic.fetchLag("g")).map(({ lag }) => lag)]).toEqual([5, [0, 0]]);
});

test("a late record runs once although another consumer joins meanwhile", async () => {
  useFakeTimers();
  await using topics = await openTopics();
  const topic = await topics.openTopic("t");
  await topic.sendAll([{ value: "slow" }, { value: "next" }]);
  const started: string[] = [];
  const gate = Promise.withResolvers<void>();
  const handle = ({ value }: { readonly value: string | null }) => {
    started.push(String(value));
    return value === "slow" ? Promise.race([pause(7000), gate.promise]) : undefined;
  };
  topic.consume(limits, handle);
  await advanceUntil(() => started.length === 1, 500);
  topic.consume(limits, handle);
  await advanceUntil(() => started.length === 2, 500);
  gate.resolve();
  await advanceUntil(() => false, 20);
  expect(started).toEqual(["slow", "next"]);
});
