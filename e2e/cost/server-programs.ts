// The programs of coord, consensus, topics and runtime. Client and server share a process, so both count.
import path from "node:path";
import type { Program } from "./run-program.ts";

/** Makes `count` calls, 64 at a time. */
async function repeat(count: number, call: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const loop = async (): Promise<void> => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: 64 }, loop));
}

const znodes: Program = async () => {
  const [{ connect }, { startServer }] = await Promise.all([import("@tutti/coord"), import("@tutti/coord/server")]);
  const server = await startServer();
  const session = await connect(server);
  await session.ensurePath("/items");
  await repeat(20_000, async (index) => {
    await session.create(`/items/${index}`, "ready");
    await session.get(`/items/${index}`);
  });
  const { length } = await session.children("/items");
  await session.close();
  await server.close();
  return length;
};

const directoryLock: Program = async ({ scratch }) => {
  const { withLock } = await import("@tutti/coord/recipes");
  let count = 0;
  for (let round = 0; round < 50; round += 1)
    await withLock({ directory: scratch }, "report", async () => (count += 1));
  return count;
};

const typedReplicas: Program = async () => {
  const { createMemoryDisk, createMemoryNetwork, defineMachine, openTypedReplica } = await import("@tutti/consensus");
  const machine = defineMachine({
    initial: { sold: 0 },
    commands: { sell: (state, count: number) => (state.sold += count) },
  });
  const shared = { members: [1, 2, 3], machine, transport: createMemoryNetwork().transport };
  const replicas = await Promise.all(
    shared.members.map((id) => openTypedReplica({ ...shared, id, storage: createMemoryDisk() })),
  );
  await repeat(20_000, (index) => replicas[index % 3]!.commands.sell(1));
  const sold = await replicas[0]!.commands.sell(0);
  for (const replica of replicas) await replica.close();
  return sold;
};

const topicRecords: Program = async ({ scratch }) => {
  const { openTopics } = await import("@tutti/topics");
  const topics = await openTopics({ directory: path.join(scratch, "topics") });
  const orders = await topics.openTopic("orders", { partitions: 2 });
  const records = Array.from({ length: 100 }, (_, index) => ({ key: `k${index}`, value: "x".repeat(100) }));
  await repeat(2_000, () => orders.sendAll(records));
  let count = 0;
  for await (const _ of orders.consume({ group: "shipping" })) if ((count += 1) === 200_000) break;
  await topics.close();
  return count;
};

const singleSends: Program = async ({ scratch }) => {
  const { openTopics } = await import("@tutti/topics");
  const topics = await openTopics({ directory: path.join(scratch, "topics") });
  const orders = await topics.openTopic("orders");
  for (let id = 0; id < 2_000; id += 1) await orders.send({ value: `order ${id}` });
  const end = orders.offsets()[0]?.end;
  await topics.close();
  return end;
};

const callsOnThreads: Program = async () => {
  const { createExecutor } = await import("@tutti/runtime");
  const executor = createExecutor({ threads: 2 });
  const double = (x: number): number => 2 * x;
  let sum = 0;
  await repeat(50_000, (index) => executor.submit(double, index).then((result) => (sum += result)));
  await executor.close();
  return sum;
};

const callsOnWorker: Program = async () => {
  const { startClusterExecutor, startWorker } = await import("@tutti/runtime/cluster");
  const executor = await startClusterExecutor({ workersMin: 0 });
  const worker = await startWorker({ master: executor.address });
  const squares = await executor.map(
    Array.from({ length: 50_000 }, (_, index) => index),
    (x) => x * x,
  );
  await worker.close();
  await executor.close();
  return squares.at(-1);
};

export const serverPrograms: Readonly<Record<string, Program>> = {
  "coord: znodes": znodes,
  "coord: the lock of a directory": directoryLock,
  "consensus: commands on three replicas": typedReplicas,
  "topics: send and consume": topicRecords,
  "topics: one send at a time": singleSends,
  "runtime: calls on threads": callsOnThreads,
  "runtime: calls on a worker": callsOnWorker,
};
