// Uses each package in a way that works in all engines, so without threads.
import { createMemoryDisk, createTcpTransport, openReplica, zab } from "@tutti/consensus";
import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
import { startServer } from "@tutti/coord/server";
import { count, createContext } from "@tutti/dataset";
import { openTopics } from "@tutti/topics";

const server = await startServer();
const session = await connect(server.connectString);
const lease = await createLock(session, "/lock").acquire();
await lease.release();
console.log("coord", (await session.children("/lock")).length + 1);
await session.close();
await server.close();

const factor = 2;
const tutti = createContext();
console.log(
  "rdd",
  await tutti
    .parallelize([1, 2, 3])
    .map((x) => x * factor)
    .sum(),
);
console.log(
  "frame",
  await tutti
    .rangeFrame(0, 10)
    .groupBy((c) => c.id.mod(3).as("rest"))
    .agg(() => ({ rows: count() }))
    .count(),
);
await tutti.close();

const topics = await openTopics();
const topic = await topics.openTopic("jobs");
await topic.send({ value: "a" });
for await (const { value } of topic.read()) console.log("topics", value);
await topics.close();

// Links check large records in parts, and differently if they have a secret.
for (const secret of [undefined, new Uint8Array(16)]) {
  const members = [1, 2, 3];
  const transports = new Map();
  const links = { secret, listen: { host: "127.0.0.1", port: 0 }, addressOf: (id) => transports.get(id).address };
  for (const id of members) transports.set(id, await createTcpTransport({ id, ...links }));
  const machine = { apply: (_position, txn) => txn, *snapshot() {}, restore() {} };
  const open = (id) =>
    openReplica({ id, members, machine, protocol: zab(), storage: createMemoryDisk(), transport: transports.get(id) });
  const replicas = await Promise.all(members.map(open));
  for (const replica of replicas) await replica.read(() => undefined, { timeoutMs: 60_000 });
  const { answer } = await replicas[0].propose(new Uint8Array(200_000).fill(7), { timeoutMs: 60_000 });
  console.log("consensus", answer.length);
  for (const replica of replicas) await replica.close();
}
