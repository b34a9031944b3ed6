/**
 * Sends the same random requests to Apache ZooKeeper and Tutti, and prints all differences.
 *
 *     npm run test:interop -- differential --operations 100000 --seed 1 [--servers 3] [--apache 3.8]
 *
 * `--servers 3` compares ensembles whose sessions move between servers. Apache ZooKeeper comes from Maven.
 * ZOOKEEPER_CLASSPATH replaces version 3.9.
 */
import { parseArgs } from "node:util";
import { apacheClassPath, startApache, startApacheEnsemble } from "@tutti/testkit/zookeeper";
import { startEnsemble, startServer } from "../../src/server/index.ts";
import { compareServers, type Comparison } from "./compare-servers.ts";
import type { Oracle } from "./generator.ts";
import { documentedOutcomes } from "./documented-outcomes.ts";

/** Long enough that no session expires on a busy machine. */
const tickTimeMs = 2000;
/** Longer than any run, because the two servers would remove empty containers between different requests. */
const reapIntervalMs = 2 ** 31 - 1;
/** Failed requests test less, because many fail in the same way. */
const succeededShareMin = 0.4;
/** A long run must have each documented outcome at least this often. */
const outcomeCountMin = 20;
const operationsToMeetAll = 100_000;

const { values } = parseArgs({
  options: {
    operations: { type: "string", default: "5000" },
    seed: { type: "string", default: "1" },
    servers: { type: "string", default: "1" },
    apache: { type: "string", default: "3.9" },
  },
});

interface Servers {
  readonly ports: readonly number[];
  close(): Promise<void>;
}

async function startTheirs(classPath: string, count: number): Promise<Servers> {
  const properties = [`znode.container.checkIntervalMs=${reapIntervalMs}`];
  if (count > 1) return startApacheEnsemble(classPath, tickTimeMs, { properties });
  const server = await startApache(classPath, tickTimeMs, { properties });
  return { ports: [server.address.port], close: () => server.close() };
}

async function startOurs(count: number): Promise<Servers> {
  const options = { tickTimeMs, reapIntervalMs, extendedTypesEnabled: true };
  if (count === 1) {
    const server = await startServer(options);
    return { ports: [server.address.port], close: () => server.close() };
  }
  const ensemble = await startEnsemble({ ...options, size: count });
  const ports = ensemble.servers.map(({ server }) => server?.address.port ?? 0);
  return { ports, close: () => ensemble.close() };
}

function oracleOf(version: string): Oracle {
  if (version !== "3.9" && version !== "3.8") throw new RangeError(`--apache ${version} is neither 3.9 nor 3.8`);
  return version;
}

function report({ counts, operations, succeeded, differences }: Comparison): number {
  const lines = [...counts].toSorted(([left], [right]) => left.localeCompare(right));
  process.stdout.write(lines.map(([key, count]) => `${key}: ${count}\n`).join(""));
  const rare = operations < operationsToMeetAll ? [] : rareOutcomes(counts);
  if (rare.length > 0)
    process.stdout.write(`outcomes with fewer than ${outcomeCountMin} occurrences: ${rare.join(", ")}\n`);
  const share = succeeded / operations;
  if (share < succeededShareMin) process.stdout.write(`only ${(share * 100).toFixed(1)} % succeeded\n`);
  process.stdout.write(`${operations} operations, ${succeeded} succeeded, ${differences} differences\n`);
  return differences === 0 && rare.length === 0 && share >= succeededShareMin ? 0 : 1;
}

function rareOutcomes(counts: Comparison["counts"]): readonly string[] {
  return documentedOutcomes().filter((outcome) => (counts.get(outcome) ?? 0) < outcomeCountMin);
}

const oracle = oracleOf(values.apache);
const classPath = oracle === "3.9" ? apacheClassPath() : apacheClassPath("3.8.0");
const count = Number(values.servers);
const [theirs, ours] = await Promise.all([startTheirs(classPath, count), startOurs(count)]);
try {
  process.exitCode = report(
    await compareServers({
      ports: [theirs.ports, ours.ports],
      oracle,
      seed: Number(values.seed),
      operations: Number(values.operations),
      print: (line) => process.stdout.write(`${line}\n`),
    }),
  );
} finally {
  await theirs.close();
  await ours.close();
}
