// Compares our server with Apache Kafka: the same clients, records of 100 bytes, and the same durability.
import { spawnSync } from "node:child_process";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { type Admin, Kafka, logLevel } from "kafkajs";
import type { KafkaCluster } from "../../dataset/test/kafka/start-kafka.ts";
import { emptyProcessMb, peakMbOf, startApache, startOurs } from "./measured-servers.ts";
import { type Driver, openDrivers } from "./open-drivers.ts";

/** Time that each server runs a case before it is measured, so that Java has compiled its code. */
const warmUpMs = 8000;

const loads = [
  { work: "produce", title: "produce as fast as possible", count: 400_000, syncedCount: 200_000 },
  { work: "send", title: "produce one at a time", count: 3000, syncedCount: 1000 },
  { work: "consume", title: "consume as fast as possible", count: 1_000_000, syncedCount: 1_000_000 },
  { work: "deliver", title: "produce and consume one at a time", count: 2000, syncedCount: 1000 },
] as const;

/** Addresses of both servers, with the same durability. */
interface ServerPair {
  readonly ours: string;
  readonly apache: string;
  readonly isSynced: boolean;
}

async function withAdmin(address: string, run: (admin: Admin) => Promise<unknown>): Promise<void> {
  const admin = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  await run(admin);
  await admin.disconnect();
}

function p99Ms(rounds: readonly (readonly number[])[]): number {
  const sorted = Float64Array.from(rounds.flat()).toSorted();
  return (sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN) / 1e6;
}

function caseOf(driver: Driver, servers: ServerPair, load: (typeof loads)[number]): BenchmarkCase {
  const durability = servers.isSynced ? "synced" : "plain";
  const topic = `${driver.name}-${durability}-${load.work}`;
  const count = servers.isSynced ? load.syncedCount : load.count;
  const run = (server: string): Promise<readonly number[]> => driver.run(load.work, server, topic, count);
  const ours: (readonly number[])[] = [];
  const apache: (readonly number[])[] = [];
  return {
    name: `${driver.name}, ${durability}: ${load.title}`,
    unit: "records",
    unitCount: count,
    reference: "Apache Kafka",
    prepare: async () => {
      for (const server of [servers.apache, servers.ours]) {
        const isFlushed = servers.isSynced && server === servers.apache;
        const configEntries = isFlushed ? [{ name: "flush.messages", value: "1" }] : [];
        await withAdmin(server, (admin) =>
          admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }] }),
        );
        // More records than are read, because a fetch at the end would wait and delay the next round.
        if (load.work === "consume") await driver.run("produce", server, topic, count + 200_000);
        for (const endMs = performance.now() + warmUpMs; performance.now() < endMs;) await run(server);
      }
      // Otherwise the system would write these records to the disk during the rounds.
      spawnSync("sync");
    },
    runOurs: async () => void ours.push(await run(servers.ours)),
    runReference: async () => void apache.push(await run(servers.apache)),
    targetRatioMax: 1,
    note: () => {
      // The first round is not measured.
      const [oursMs, apacheMs] = [p99Ms(ours.slice(1)), p99Ms(apache.slice(1))];
      return `p99 ${oursMs.toFixed(2)} ms, Apache Kafka ${apacheMs.toFixed(2)} ms: ${(oursMs / apacheMs).toFixed(2)}x`;
    },
  };
}

/** Compares the times from the start of a process without topics until it lists them. */
async function compareStarts(kafka: KafkaCluster): Promise<string> {
  await kafka.kill(0);
  const apacheStartMs = performance.now();
  await kafka.restart(0);
  await withAdmin(kafka.servers, (admin) => admin.listTopics());
  const oursStartMs = performance.now();
  const server = await startOurs([]);
  await withAdmin(server.address, (admin) => admin.listTopics());
  const [oursMs, apacheMs] = [performance.now() - oursStartMs, oursStartMs - apacheStartMs];
  await server.stop();
  const times = `${oursMs.toFixed(0)} ms, Apache Kafka ${apacheMs.toFixed(0)} ms`;
  return `first answer of a new process after ${times}: ${(apacheMs / oursMs).toFixed(0)} times sooner`;
}

export const benchmark: Benchmark = {
  name: "topics",
  open: async () => {
    const kafka = await startApache();
    const starts = await compareStarts(kafka);
    const drivers = openDrivers();
    const plain = await startOurs([]);
    const synced = await startOurs(["--sync"]);
    const pairs = [plain, synced].map((one) => ({
      ours: one.address,
      apache: kafka.servers,
      isSynced: one === synced,
    }));
    return {
      cases: drivers.flatMap((driver) => pairs.flatMap((pair) => loads.map((load) => caseOf(driver, pair, load)))),
      processIds: [plain.processId, synced.processId, kafka.processIdOf(0)],
      notes: () => {
        const emptyMb = emptyProcessMb();
        const added = [plain, synced].map(({ processId }) => (peakMbOf(processId) - emptyMb).toFixed(0));
        const ours = `${added.join(" MB plain and ")} MB synced above an empty process of ${emptyMb.toFixed(0)} MB`;
        return [`peak memory: ${ours}, Apache Kafka ${peakMbOf(kafka.processIdOf(0)).toFixed(0)} MB`, starts];
      },
      close: async () => {
        for (const driver of drivers) driver.close();
        await Promise.all([plain.stop(), synced.stop(), kafka.stop()]);
      },
    };
  },
};
