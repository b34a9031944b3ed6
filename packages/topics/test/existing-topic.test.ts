import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { openTopics, type TopicSettings } from "../src/index.ts";

async function reopen(present: TopicSettings, wanted: TopicSettings): Promise<readonly string[]> {
  await using topics = await openTopics();
  await topics.openTopic("t", { settings: present });
  return await collectWarnings(() => topics.openTopic("t", { settings: wanted }));
}

const compact = { "cleanup.policy": "compact" };
const both = { "cleanup.policy": "compact,delete" };

test.each<[TopicSettings, TopicSettings, string]>([
  [{ "retention.ms": 5 }, { "retention.ms": 6 }, "retention.ms=5 instead of 6"],
  [{}, { "retention.ms": -1 }, "retention.ms=604800000 instead of -1"],
  [{ "retention.bytes": 0 }, { "retention.bytes": 1 }, "retention.bytes=0 instead of 1"],
  [{ "retention.bytes": 5 }, { "retention.bytes": -1 }, "retention.bytes=5 instead of -1"],
  [{}, compact, "cleanup.policy=delete instead of compact"],
  [both, compact, "cleanup.policy=compact,delete instead of compact"],
  [{ "retention.ms": -1, "retention.bytes": 5 }, compact, "cleanup.policy=delete instead of compact"],
  [compact, { "cleanup.policy": "delete" }, "cleanup.policy=compact instead of delete"],
  [{}, { "cleanup.policy": "" }, 'cleanup.policy=delete instead of ""'],
  [compact, { "delete.retention.ms": 1e9 }, "delete.retention.ms=86400000 instead of 1000000000"],
  [compact, { "min.compaction.lag.ms": 5 }, "min.compaction.lag.ms=0 instead of 5"],
])("openTopic rejects a topic with %j, which keeps less than %j", async (present, wanted, difference) => {
  await expect(reopen(present, wanted)).rejects.toThrow(
    `[invalid-options] topics.openTopic: topic t exists and has ${difference}, so it keeps fewer records; use alterTopic`,
  );
});

test.each<[TopicSettings, TopicSettings]>([
  [{}, { "retention.ms": 5 }],
  [{ "retention.ms": -1 }, { "retention.ms": 1e12 }],
  [{}, { "retention.bytes": 5 }],
  [compact, { "retention.ms": -1 }],
  [compact, both],
  [{}, both],
  [{ "retention.ms": -1 }, compact],
  [{ "cleanup.policy": "" }, compact],
  [compact, { "delete.retention.ms": 5 }],
  [{}, { "min.compaction.lag.ms": 5 }],
  [{}, { "segment.ms": 5, "max.message.bytes": 1e7 }],
])("openTopic warns of a topic with %j, which keeps all that %j keeps", async (present, wanted) => {
  expect(await reopen(present, wanted)).toEqual([expect.stringContaining("topic t exists and has")]);
});

test("openTopic is silent about equal settings in another spelling", async () => {
  const wanted = { "retention.ms": "1e6", "cleanup.policy": "delete, compact" };
  expect(await reopen({ ...both, "retention.ms": 1e6, "segment.ms": 5 }, wanted)).toEqual([]);
});

test("openTopic warns of another number of partitions", async () => {
  await using topics = await openTopics();
  await topics.openTopic("t", { partitions: 2 });
  expect(await collectWarnings(() => topics.openTopic("t", { partitions: 3 }))).toEqual([
    expect.stringContaining("has partitions=2; use alterTopic"),
  ]);
});
