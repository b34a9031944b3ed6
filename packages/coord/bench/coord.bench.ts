// Compares Tutti's server with Apache ZooKeeper from Maven and etcd from conda-forge, standalone and as an ensemble of three.
// All servers are processes that sync every write. The load comes from this process.
import { type Benchmark, type BenchmarkCase, memoryOfProcess } from "@tutti/testkit";
import { casesBesideEtcd, handovers } from "./beside-etcd.ts";
import { startEtcd } from "./etcd.ts";
import { leaderKills } from "./leader-kills.ts";
import { Load } from "./load.ts";
import {
  apache as apacheCommand,
  ours as ourCommand,
  startServers,
  type ServersUnderLoad,
} from "./server-under-load.ts";
import { compareDigests } from "./tree-digest.ts";

/** Connections, requests in flight on each, and operations per round. An ensemble gets a third of the sets. */
const cells = [
  [1, 1, 1500],
  [1, 16, 9000],
  [1, 256, 15_000],
  [8, 1, 8000],
  [8, 16, 24_000],
  [8, 256, 24_000],
  [64, 1, 18_000],
  [64, 16, 30_000],
  [64, 256, 30_000],
] as const;
const watchers = 500;
const churnCount = 600;

interface Both {
  readonly ours: ServersUnderLoad;
  readonly apache: ServersUnderLoad;
}

interface Loads {
  readonly ours: Load;
  readonly apache: Load;
}

type Compared = Pick<BenchmarkCase, "name" | "unit" | "unitCount"> & {
  readonly run: (load: Load) => Promise<number>;
  readonly hasLatencies: boolean;
};

function caseOf({ ours, apache }: Loads, { name, unit, unitCount, run, hasLatencies }: Compared): BenchmarkCase {
  const p99 = (load: Load): number => {
    const sorted = load.latencies.toSorted((left, right) => left - right);
    return sorted[Math.floor(sorted.length * 0.99)] ?? 0;
  };
  const prepare = (): void => {
    for (const load of [ours, apache]) load.latencies.length = 0;
  };
  const figures = (): Record<string, number> => ({ "p99 ratio": p99(ours) / p99(apache), "p99 in ms": p99(ours) });
  return {
    name,
    unit,
    unitCount,
    reference: "Apache ZooKeeper",
    runOurs: () => run(ours),
    runReference: () => run(apache),
    targetRatioMax: 0.5,
    ...(hasLatencies ? { prepare, figures } : {}),
  };
}

async function casesFor(
  servers: number,
  { ours, apache }: Both,
  closers: (() => Promise<void>)[],
): Promise<BenchmarkCase[]> {
  const size = servers === 1 ? "1 server" : `${servers} servers`;
  const cases: BenchmarkCase[] = [];
  const open = async (connections: number): Promise<Loads> => {
    const loads = {
      ours: await Load.open(ours.connectString, connections),
      apache: await Load.open(apache.connectString, connections),
    };
    closers.push(
      () => loads.ours[Symbol.asyncDispose](),
      () => loads.apache[Symbol.asyncDispose](),
    );
    return loads;
  };
  const loadsOf = new Map<number, Loads>();
  for (const connections of [1, 8, 64]) loadsOf.set(connections, await open(connections));
  const add = (connections: number, compared: Compared): void => {
    const loads = loadsOf.get(connections);
    if (loads !== undefined) cases.push(caseOf(loads, compared));
  };
  for (const [connections, window, count] of cells) {
    for (const operation of ["set", "get"] as const) {
      const unitCount = operation === "set" && servers > 1 ? Math.round(count / 3) : count;
      const name = `${operation}, ${size}, ${connections} connections x ${window}`;
      const run = (load: Load): Promise<number> => load.run(operation, window, unitCount);
      add(connections, { name, unit: "operations", unitCount, run, hasLatencies: true });
    }
  }
  const creates = { name: `create, ${size}, 64 connections x 16`, unit: "operations", unitCount: 10_000 };
  add(64, { ...creates, run: (load) => load.run("create", 16, creates.unitCount), hasLatencies: true });
  const fanOut = {
    name: `${watchers} watches set and notified, ${size}`,
    unit: "watchers",
    unitCount: watchers,
  };
  add(64, { ...fanOut, run: (load) => load.fanOut(watchers), hasLatencies: false });
  const churn = { name: `sessions opened and closed, ${size}, 16 at once`, unit: "sessions", unitCount: churnCount };
  add(8, { ...churn, run: (load) => load.churn(churnCount, 16), hasLatencies: false });
  return cases;
}

/** Both ensembles are new, so that neither is warmer or has a larger tree. */
async function paxosBesideZab(closers: (() => Promise<void>)[], processIds: number[]): Promise<BenchmarkCase> {
  const open = async (protocol: string): Promise<Load> => {
    const servers = await startServers(ourCommand, 3, `tutti.protocol=${protocol}\n`);
    closers.push(() => servers.close());
    processIds.push(...servers.processes.map(({ id }) => id));
    const load = await Load.open(servers.connectString, 64);
    closers.push(() => load[Symbol.asyncDispose]());
    return load;
  };
  const [onPaxos, onZab] = [await open("paxos"), await open("zab")];
  const unitCount = 30_000;
  return {
    name: "set on Paxos, 3 servers, 64 connections x 16",
    unit: "operations",
    unitCount,
    reference: "Tutti on ZAB",
    runOurs: () => onPaxos.run("set", 16, unitCount),
    runReference: () => onZab.run("set", 16, unitCount),
    targetRatioMax: 1.2,
  };
}

/** Returns the sum of the servers' peak memory in MiB. Only on Linux. */
function peakMiB({ processes }: ServersUnderLoad): number {
  return Math.round(processes.reduce((sum, { id }) => sum + memoryOfProcess(id).peakBytes, 0) / 2 ** 20);
}

async function notesOf(servers: number, { ours, apache }: Both): Promise<string[]> {
  const start = `${Math.round(ours.firstAnswerMs)} ms, the reference ${Math.round(apache.firstAnswerMs)} ms`;
  const peak = `${peakMiB(ours)} MiB, the reference ${peakMiB(apache)} MiB`;
  const notes = [`${servers} servers: first answer after ${start}; peak memory ${peak}`];
  if (servers === 1) return notes;
  const own = await compareDigests(ours.connectString);
  const theirs = await compareDigests(apache.connectString);
  return [...notes, `${servers} servers, ours: ${own}`, `${servers} servers, the reference: ${theirs}`];
}

export const benchmark: Benchmark = {
  name: "coord",
  open: async () => {
    const closers: (() => Promise<void>)[] = [];
    const close = async (): Promise<void> => {
      for (const one of closers.splice(0).toReversed()) await one();
    };
    try {
      const cases: BenchmarkCase[] = [];
      const started: (readonly [number, Both])[] = [];
      const processIds: number[] = [];
      for (const servers of [1, 3]) {
        const both = {
          ours: await startServers(ourCommand, servers),
          apache: await startServers(apacheCommand(), servers),
        };
        closers.push(
          () => both.ours.close(),
          () => both.apache.close(),
        );
        started.push([servers, both]);
        cases.push(...(await casesFor(servers, both, closers)));
        const etcd = await startEtcd(servers);
        closers.push(() => etcd.close());
        const addresses = { connectString: both.ours.connectString, etcdUrls: etcd.urls };
        cases.push(...(await casesBesideEtcd(addresses, closers)));
        if (servers > 1) cases.push(...handovers({ ...addresses, apache: both.apache.connectString }, closers));
        processIds.push(...[both.ours, both.apache, etcd].flatMap((one) => one.processes.map(({ id }) => id)));
      }
      cases.push(await paxosBesideZab(closers, processIds));
      // These ensembles have no other clients, which would all connect again after each kill.
      const killed = [
        await startServers(ourCommand, 3),
        await startServers(apacheCommand(), 3),
        await startEtcd(3),
      ] as const;
      closers.push(...killed.map((one) => () => one.close()));
      cases.push(...leaderKills(...killed));
      const notes = async (): Promise<string[]> => {
        const all: string[] = [];
        for (const [servers, both] of started) all.push(...(await notesOf(servers, both)));
        return all;
      };
      return { cases, close, notes, processIds };
    } catch (thrown) {
      await close();
      throw thrown;
    }
  },
};
