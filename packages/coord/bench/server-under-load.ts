import { appendFile, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@tutti/testkit";
import { connect, type Session } from "../src/index.ts";
import { buildCommand } from "@tutti/testkit/build-command";
import { apacheClassPath } from "@tutti/testkit/zookeeper";
import { ServerProcess, timeOf, untilDone } from "./server-process.ts";

const command = buildCommand("coord");
/** Fetched here, so that the download is not part of a measured start. */
const classPath = apacheClassPath();

/** One or three server processes that sync every write. */
export interface ServersUnderLoad {
  readonly connectString: string;
  readonly processes: readonly ServerProcess[];
  /** Time from the start to the first session. */
  readonly firstAnswerMs: number;
  close(): Promise<void>;
}

/** The command that starts a server, without the path of its configuration. */
export type Command = readonly string[];

export const ours: Command = [process.execPath, command, "serve", "--config"];

/** 1000 MiB is the default of `zkServer.sh`. */
export function apache(heapMiB: number = 1000): Command {
  const options = [`-Xmx${heapMiB}m`, "-Dzookeeper.admin.enableServer=false", "-Djava.net.preferIPv4Stack=true"];
  return ["java", ...options, "-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain"];
}

/** Writes the configuration of a server into its directory, and returns its path. `ports`: three for each server, first that for clients. */
export async function configure(directory: string, id: number, ports: readonly number[]): Promise<string> {
  const own = join(directory, String(id));
  const servers = Array.from({ length: ports.length / 3 }, (_, index) => {
    return `server.${index + 1}=127.0.0.1:${ports[3 * index + 1]}:${ports[3 * index + 2]}`;
  });
  const common = ["tickTime=2000", "initLimit=10", "syncLimit=5", `dataDir=${own}`, `clientPort=${ports[3 * id - 3]}`];
  const lines = [...common, "clientPortAddress=127.0.0.1", "maxClientCnxns=0", ...(servers.length > 1 ? servers : [])];
  await mkdir(own, { recursive: true });
  await writeFile(join(own, "myid"), String(id));
  await writeFile(join(own, "zoo.cfg"), `${lines.join("\n")}\n`);
  return join(own, "zoo.cfg");
}

/** Connects as soon as a server serves. A starting ZooKeeper may never answer a connection, so each attempt is short. */
export function connectSoon(connectString: string): Promise<Session> {
  return untilDone(() => connect(connectString, { sessionTimeoutMs: 30_000, connectTimeoutMs: 500, backoffMsMax: 10 }));
}

/** `settings`: further lines of each `zoo.cfg`. */
export async function startServers(program: Command, count: number, settings: string = ""): Promise<ServersUnderLoad> {
  const directory = await mkdtemp(join(tmpdir(), "tutti-bench-"));
  const ports = await freePorts(count * 3);
  const processes: ServerProcess[] = [];
  for (let id = 1; id <= count; id += 1) {
    const config = await configure(directory, id, ports);
    await appendFile(config, settings);
    processes.push(new ServerProcess([...program, config]));
  }
  const connectString = processes.map((_, index) => `127.0.0.1:${ports[3 * index]}`).join();
  const close = async (): Promise<void> => {
    for (const server of processes) await server.kill();
    await rm(directory, { recursive: true, force: true });
  };
  try {
    const firstAnswerMs = await timeOf(async () => {
      for (const server of processes) server.start();
      await (await connectSoon(connectString)).close();
    });
    return { connectString, processes, firstAnswerMs, close };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}
