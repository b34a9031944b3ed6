// Compares our server with Apache Kafka: the same clients, records of 100 bytes, and the same durability.
import { spawnSync } from "node:child_process";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { type Admin, Kafka, logLevel } from "kafkajs";
import type { KafkaCluster } from "@tutti/testkit/kafka";
import { loads, unreadCount } from "./loads.ts";
import { startApache, startOurs } from "./measured-servers.ts";
import { type Driver, openDrivers } from "./open-drivers.ts";
import { describePeak, emptyProcessMemory, watchMemory } from "./peak-memory.ts";

/** Time that the servers run a case in turn before it is measured, so that Java has compiled its code. */
const warmUpMs = 16_000;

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

function quantile(values: readonly number[], share: number): number {
  return Float64Array.from(values).toSorted()[Math.floor(values.length * share)] ?? Number.NaN;
}

/** Returns the p99 of the median round, and that of all rounds together, which one stall of the disk can decide. */
function p99Of(rounds: readonly (readonly number[])[]): { readonly medianMs: number; readonly overallMs: number } {
  const each = rounds.map((latencies) => quantile(latencies, 0.99));
  return { medianMs: quantile(each, 0.5) / 1e6, overallMs: quantile(rounds.flat(), 0.99) / 1e6 };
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
        if (load.work === "consume") await driver.run("produce", server, topic, count + unreadCount);
      }
      for (const endMs = performance.now() + warmUpMs; performance.now() < endMs;) {
        await run(servers.ours);
        await run(servers.apache);
      }
      // Otherwise the system would write these records to the disk during the rounds.
      spawnSync("sync");
    },
    runOurs: async () => void ours.push(await run(servers.ours)),
    runReference: async () => void apache.push(await run(servers.apache)),
    targetRatioMax: 1,
    figures: () => {
      // The first round is not measured.
      const found = p99Of(ours.slice(1));
      const reference = p99Of(apache.slice(1));
      return {
        "p99 ratio": found.medianMs / reference.medianMs,
        "p99 ratio, all rounds": found.overallMs / reference.overallMs,
        "p99 in ms": found.medianMs,
      };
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
  const server = await startOurs(["--no-sync"]);
  await withAdmin(server.address, (admin) => admin.listTopics());
  const oursMs = performance.now() - oursStartMs;
  const apacheMs = oursStartMs - apacheStartMs;
  await server.stop();
  const times = `${oursMs.toFixed(0)} ms, Apache Kafka ${apacheMs.toFixed(0)} ms`;
  return `first answer of a new process after ${times}: ${(apacheMs / oursMs).toFixed(0)} times sooner`;
}

export const benchmark: Benchmark = {
  name: "topics",
  open: async () => {
    // A missing tool must fail before Kafka starts, which would outlive this process.
    const drivers = openDrivers();
    const kafka = await startApache();
    const starts = await compareStarts(kafka);
    const plain = await startOurs(["--no-sync"]);
    const synced = await startOurs([]);
    const pairs = [plain, synced].map((one) => ({
      ours: one.address,
      apache: kafka.servers,
      isSynced: one === synced,
    }));
    const memories = {
      "an empty Node.js process": emptyProcessMemory,
      "our server, plain": watchMemory(plain.processId),
      "our server, synced": watchMemory(synced.processId),
      "Apache Kafka": watchMemory(kafka.processIdOf(0)),
    };
    return {
      cases: drivers.flatMap((driver) => pairs.flatMap((pair) => loads.map((load) => caseOf(driver, pair, load)))),
      processIds: [plain.processId, synced.processId, kafka.processIdOf(0)],
      notes: () => {
        const peaks = Object.entries(memories).map(([name, measure]) => describePeak(name, measure()));
        return [...peaks, starts];
      },
      close: async () => {
        for (const driver of drivers) driver.close();
        await Promise.all([plain.stop(), synced.stop(), kafka.stop()]);
      },
    };
  },
};
