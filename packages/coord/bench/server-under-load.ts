import { type ChildProcess, spawn } from "node:child_process";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@tutti/testkit";
import { connect } from "../src/index.ts";
import { buildCommand } from "@tutti/testkit/build-command";
import { apacheClassPath } from "@tutti/testkit/zookeeper";

const command = buildCommand("coord");

/** One or three server processes that sync every write. */
export interface ServersUnderLoad {
  readonly connectString: string;
  readonly processIds: readonly number[];
  /** Time from the start to the first session. */
  readonly firstAnswerMs: number;
  close(): Promise<void>;
}

/** Returns the command that starts a server with a configuration file. */
export type Command = (config: string) => readonly [command: string, args: readonly string[]];

export const ours: Command = (config) => [process.execPath, [command, "serve", "--config", config]];
/** The version in the guide's measurements. Fetched here, so that the download is not part of a measured start. */
const classPath = apacheClassPath("3.8.0");
export const apache: Command = (config) => {
  const options = ["-Xmx1000m", "-Dzookeeper.admin.enableServer=false", "-Djava.net.preferIPv4Stack=true"];
  return ["java", [...options, "-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", config]];
};

async function start(commandOf: Command, count: number): Promise<ServersUnderLoad> {
  const directory = await mkdtemp(join(tmpdir(), "tutti-bench-"));
  const ports = await freePorts(count * 3);
  const lines = Array.from({ length: count }, (_, index) => {
    return `server.${index + 1}=127.0.0.1:${ports[count + index]}:${ports[2 * count + index]}`;
  });
  const children: ChildProcess[] = [];
  const startedMs = performance.now();
  for (let id = 1; id <= count; id += 1) {
    const own = join(directory, String(id));
    await mkdir(own);
    await writeFile(join(own, "myid"), String(id));
    const common = ["tickTime=2000", "initLimit=10", "syncLimit=5", `dataDir=${own}`, `clientPort=${ports[id - 1]}`];
    const config = [...common, "clientPortAddress=127.0.0.1", "maxClientCnxns=0", ...(count > 1 ? lines : [])];
    await writeFile(join(own, "zoo.cfg"), `${config.join("\n")}\n`);
    const [program, args] = commandOf(join(own, "zoo.cfg"));
    children.push(spawn(program, args, { stdio: "ignore" }));
  }
  const connectString = ports
    .slice(0, count)
    .map((port) => `127.0.0.1:${port}`)
    .join(",");
  const close = async (): Promise<void> => {
    for (const child of children) child.kill("SIGKILL");
    await rm(directory, { recursive: true, force: true });
  };
  try {
    const session = await connect(connectString, { connectTimeoutMs: 60_000, backoffMsMax: 10 });
    const firstAnswerMs = performance.now() - startedMs;
    await session.close();
    const processIds = children.flatMap(({ pid }) => pid ?? []);
    return { connectString, processIds, firstAnswerMs, close };
  } catch (thrown) {
    await close();
    throw thrown;
  }
}

export function startOurs(count: number): Promise<ServersUnderLoad> {
  return start(ours, count);
}

export function startApache(count: number): Promise<ServersUnderLoad> {
  return start(apache, count);
}
