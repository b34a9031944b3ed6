// The servers that the benchmark compares, each in a process of its own and as it is shipped.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { buildCommand, buildProgram } from "@tutti/testkit/build-command";
import { type KafkaCluster, startKafka } from "@tutti/testkit/kafka";

const command = buildCommand("topics");
const embedding = buildProgram(new URL("embedded-server.ts", import.meta.url));

/** The options that `kafka-server-start.sh` gives to Java. */
const brokerJavaOptions = [
  "-Xmx1G",
  "-Xms1G",
  "-XX:+UseG1GC",
  "-XX:MaxGCPauseMillis=20",
  "-XX:InitiatingHeapOccupancyPercent=35",
  "-XX:+ExplicitGCInvokesConcurrent",
];

export interface OurServer {
  readonly address: string;
  readonly processId: number;
  readonly stop: () => Promise<void>;
}

/** Starts `tutti-topics serve`. */
export function startOurs(options: readonly string[]): Promise<OurServer> {
  return startProgram((directory) => [command, "serve", "--port", "0", "--directory", directory, ...options]);
}

/** Starts a program that calls `startKafkaServer`, with options of Node.js. */
export function startEmbedded(nodeOptions: readonly string[]): Promise<OurServer> {
  return startProgram((directory) => [...nodeOptions, embedding, directory]);
}

async function startProgram(argsFor: (directory: string) => readonly string[]): Promise<OurServer> {
  const directory = await mkdtemp(path.join(tmpdir(), "tutti-bench-"));
  const child = spawn(process.execPath, argsFor(directory), { stdio: ["ignore", "ignore", "pipe"] });
  const exited = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
    await rm(directory, { recursive: true });
  };
  for await (const line of createInterface({ input: child.stderr })) {
    const address = / on (\S+),/.exec(line)?.[1];
    if (address !== undefined) return { address, processId: child.pid ?? Number.NaN, stop };
    console.error(line);
  }
  throw new Error("our server did not start");
}

export async function startApache(): Promise<KafkaCluster> {
  return await startKafka(1, { brokerJavaOptions });
}
