import { noUuid } from "../../src/protocol/codec.ts";
import type { TopicReference } from "../../src/protocol/topic-requests.ts";
import { perSession, type Session, type Step } from "./session.ts";

const timeoutMs = 10_000;
const noExtras = { createsTopics: false, includesClusterOperations: false, includesTopicOperations: false };
const barriers = perSession(() => ({ count: 0 }));

/** A topic of no sequence, whose changes show that earlier ones have arrived. */
export const barrierTopic = "barrier";

/** Waits until the server has carried out all changes of topics, and notes the topics of this sequence. */
export async function settleTopics(session: Session): Promise<void> {
  const resource = { kind: 2, name: barrierTopic };
  // Kafka applies changes in order. It shows a change a moment before the partitions have it, so this takes two.
  for (let round = 0; round < 2; round += 1) {
    const value = String(1e9 + session.options.seed * 1e4 + (barriers(session).count += 1));
    const settings = [{ name: "retention.ms", operation: 0, value }];
    await session.ask("alterConfigs", { isDryRun: false, resources: [{ ...resource, settings }] });
    const wanted = {
      resources: [{ ...resource, names: ["retention.ms"] }],
      includesSynonyms: false,
      includesDocumentation: false,
    };
    await session.until(
      "a setting has changed",
      async () => (await session.ask("describeConfigs", wanted)).resources[0]?.settings[0]?.value === value,
    );
  }
  session.topics.clear();
  const { topics } = await session.ask("metadata", { ...noExtras, topics: null });
  for (const { name, id, partitions } of topics.toSorted((a, b) => String(a.name).localeCompare(String(b.name)))) {
    if (!name?.startsWith(session.options.prefix)) continue;
    session.topics.set(name, { id, partitionCount: partitions.length });
    session.lastIds.set(name, id);
    session.alias(id, "topic");
  }
}

/** True if one of these topics has records of an open transaction. */
export async function hasOpenTransaction(session: Session, names: readonly string[]): Promise<boolean> {
  const wanted = names.map((topic) => ({
    topic,
    partitions: Array.from({ length: session.topics.get(topic)?.partitionCount ?? 0 }, (_, index) => index),
  }));
  const { topics } = await session.ask("describeProducers", { topics: wanted });
  return topics
    .flatMap(({ partitions }) => partitions)
    .some(({ producers }) => producers.some(({ transactionOffset }) => transactionOffset >= 0));
}

/** Values of settings, valid and invalid. None makes Kafka start a segment, because a fetch ends there. */
const settingValues: Readonly<Record<string, readonly (string | null)[]>> = {
  "cleanup.policy": ["compact", "delete", "compact,delete", "erase", " delete "],
  "compression.type": ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd", "zip"],
  "max.message.bytes": ["1500", "100000", "-1", "4294967296"],
  "message.timestamp.type": ["CreateTime", "LogAppendTime", "never"],
  "message.timestamp.after.max.ms": ["9223372036854775807", "60000", "9223372036854775808"],
  "message.timestamp.before.max.ms": ["3600000", "-1"],
  "min.cleanable.dirty.ratio": ["0.25", "1.5", "-0.1", "half"],
  "min.compaction.lag.ms": ["0", "90000000000"],
  "max.compaction.lag.ms": ["80000000000", "0"],
  "min.insync.replicas": ["1", "2", "0"],
  "retention.ms": ["-1", "86400000", "1e3", "-2", "", null],
  "retention.bytes": ["-1", "1000000000"],
  "segment.bytes": ["100000000", "10"],
  preallocate: ["false", "maybe"],
  "no.such.setting": ["1"],
};

function drawSettings(session: Session): readonly { readonly name: string; readonly value: string | null }[] {
  const names = Array.from({ length: session.below(3) }, () => session.pick(Object.keys(settingValues)));
  return [...new Set(names)].map((name) => ({ name, value: session.pick(settingValues[name] ?? []) }));
}

export const createTopics: Step = async (session) => {
  const topics = Array.from({ length: session.mostly(1, 2) }, () => {
    const name = session.name("t", 4);
    const isAssigned = session.mostly(false, true);
    const assigned = { partition: session.mostly(0, 1), nodes: session.pick([[1], [1], [7], [1, 1], []]) };
    return {
      name: session.mostly(name, `${name}!`, "", ".", name.padEnd(250, "x")),
      partitionCount: isAssigned ? session.mostly(-1, 1) : session.mostly(1 + session.below(3), -1, 0, -2),
      replicaCount: isAssigned ? session.mostly(-1, 1) : session.mostly(1, -1, 0, 2),
      assignments: isAssigned ? [assigned] : [],
      settings: drawSettings(session),
    };
  });
  await session.send("createTopics", { topics, timeoutMs, isDryRun: session.mostly(false, true) });
  await settleTopics(session);
};

function drawReference(session: Session, hasIds: boolean): TopicReference {
  const name = session.topic();
  return hasIds ? { name: null, id: session.idOf(name) } : { name: session.mostly(name, `${name}!`), id: noUuid };
}

export const deleteTopics: Step = async (session) => {
  const version = session.version("deleteTopics");
  const hasIds = version >= 6 && session.flag();
  const topics = Array.from({ length: session.mostly(1, 2) }, () => drawReference(session, hasIds));
  // Kafka would write the marker of an open transaction into the next topic with this name.
  const names = [...session.topics].flatMap(([name, { id }]) =>
    topics.some((one) => one.name === name || one.id === id) ? [name] : [],
  );
  if (await hasOpenTransaction(session, names)) return;
  await session.send("deleteTopics", { topics, timeoutMs }, version);
  await settleTopics(session);
};

export const createPartitions: Step = async (session) => {
  const assignments = session.mostly<{ nodes: number[] }[] | null>(null, [{ nodes: [1] }], [{ nodes: [7] }], []);
  const topics = Array.from({ length: session.mostly(1, 2) }, () => ({
    name: session.topic(),
    count: session.below(6) - 1,
    assignments,
  }));
  await session.send("createPartitions", { topics, timeoutMs, isDryRun: session.mostly(false, true) });
  await settleTopics(session);
};

export const alterConfigs: Step = async (session) => {
  const settings = drawSettings(session).map((setting) => ({ ...setting, operation: session.mostly(0, 1, 1, 2, 3) }));
  const request = { resources: [{ kind: 2, name: session.topic(), settings }], isDryRun: session.mostly(false, true) };
  await session.send(session.flag() ? "alterConfigs" : "replaceConfigs", request);
  await settleTopics(session);
};

export const describeConfigs: Step = (session) => {
  const name = session.topic();
  const names = session.mostly<readonly string[] | null>(
    drawSettings(session).map((setting) => setting.name),
    null,
  );
  const resources = [{ kind: 2, name: session.mostly(name, `${name}!`), names }];
  return session.send("describeConfigs", {
    resources,
    includesSynonyms: session.mostly(false, true),
    includesDocumentation: false,
  });
};

export const metadata: Step = (session) => {
  const version = session.version("metadata");
  const hasIds = version >= 12 && session.flag();
  const named = Array.from({ length: session.below(3) }, () => drawReference(session, hasIds));
  const topics = version === 0 ? named : session.mostly<typeof named | null>(named, null);
  const wanted = { includesClusterOperations: session.flag(), includesTopicOperations: session.flag() };
  return session.send("metadata", { topics, createsTopics: session.flag(), ...wanted }, version);
};

const acl = {
  resourceType: 2,
  resourceName: "t",
  patternType: 3,
  principal: "User:a",
  host: "*",
  operation: 3,
  permission: 3,
};

const clusterSteps: readonly Step[] = [
  (session) => {
    const expected = { clusterId: session.pick([null, "other"]), nodeId: session.pick([-1, 1]) };
    return session.send("apiVersions", { software: "test", softwareVersion: "1", ...expected });
  },
  (session) =>
    session.send("describeCluster", {
      includesOperations: session.flag(),
      endpointType: session.mostly(1, 2, 3),
      includesFenced: session.flag(),
    }),
  (session) =>
    session.send("describeLogDirs", { topics: session.rows("describeLogDirs", 0, ({ partition }) => partition) }),
  (session) => session.send("listReassignments", { timeoutMs, topics: null }),
  (session) => session.send("describeQuotas", { components: [], isStrict: session.flag() }),
  (session) => session.send("describeAcls", acl),
  (session) => session.send(session.flag() ? "createAcls" : "deleteAcls", { acls: [acl] }),
];

export const describeCluster: Step = (session) => session.pick(clusterSteps)(session);
