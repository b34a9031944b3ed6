import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { deltaTable } from "@tutti/connectors/delta";
import { createMemoryDisk, createMemoryNetwork, defineMachine, openTypedReplica } from "@tutti/consensus";
import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
import { startServer } from "@tutti/coord/server";
import { createContext, struct, t } from "@tutti/dataset";
import { createExecutor } from "@tutti/runtime";
import { connectTopics } from "@tutti/topics";
import { startKafkaServer } from "@tutti/topics/server";
import { describe, expect, test } from "vitest";

/** Work that outlasts a timer that has overflowed, which fires after one millisecond. */
const workMs = 20;

/** Each call returns 1. */
const calls: Record<string, (timeoutMs: number) => Promise<unknown>> = {
  async "a command of a replica"(timeoutMs) {
    const machine = defineMachine({ initial: { sum: 0 }, commands: { add: (state) => (state.sum += 1) } });
    const { transport } = createMemoryNetwork();
    const open = (id: number) =>
      openTypedReplica({ id, members: [1, 2], machine, storage: createMemoryDisk(), transport, tickMs: 10 });
    await using first = await open(1);
    const call = first.withOptions({ timeoutMs }).add();
    await Promise.race([call, delay(workMs)]);
    await using _second = await open(2);
    return await call;
  },
  async "a lock"(timeoutMs) {
    await using server = await startServer();
    await using session = await connect(server);
    await session.create("/l", "", { timeoutMs });
    const lease = await createLock(session, "/l").acquire();
    const [result] = await Promise.all([
      createLock(session, "/l").hold(async () => 1, { timeoutMs }),
      delay(workMs).then(() => lease.release()),
    ]);
    return result;
  },
  async submit(timeoutMs) {
    await using executor = createExecutor({ threads: 0 });
    return await executor.withOptions({ timeoutMs }).submit(() => delay(workMs, 1));
  },
  async map(timeoutMs) {
    await using executor = createExecutor({ threads: 0 });
    return (await executor.map([1], (n) => delay(workMs, n), { timeoutMs }))[0];
  },
  async "an RDD"(timeoutMs) {
    await using tutti = createContext();
    return await tutti
      .parallelize([1], { partitionCount: 1 })
      .mapPartitions((rows) => delay(workMs, rows))
      .count({ timeoutMs });
  },
  async "a frame with mapAsync"(timeoutMs) {
    await using tutti = createContext();
    const frame = tutti.rangeFrame(0, 1).mapAsync(() => delay(workMs, { n: 1 }), struct({ n: t.int }), { timeoutMs });
    return (await frame.collect({ timeoutMs }))[0]?.n;
  },
  async "a Delta table"(timeoutMs) {
    await using tutti = createContext();
    const folder = await mkdtemp(join(tmpdir(), "tutti-timeouts-"));
    try {
      await tutti.rangeFrame(0, 1).write.to(deltaTable(folder), { timeoutMs });
      return await tutti.read.from(deltaTable(folder)).count({ timeoutMs });
    } finally {
      await rm(folder, { recursive: true });
    }
  },
  async "a client of topics"(timeoutMs) {
    await using server = await startKafkaServer();
    await using topics = await connectTopics(server.address, { timeoutMs, connectTimeoutMs: timeoutMs });
    const topic = await topics.openTopic("events");
    await topic.send({ value: "a" });
    return Number((await topic.send({ value: "b" })).offset);
  },
};

describe.each(Object.entries(calls))("timeoutMs of %s", (_, call) => {
  test.each([Infinity, 600_000.5, 2 ** 31])("may be %d", async (timeoutMs) => {
    expect(await call(timeoutMs)).toBe(1);
  });
});
