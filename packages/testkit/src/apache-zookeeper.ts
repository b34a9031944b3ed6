import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { fetchFromMaven } from "./fetch-from-maven.ts";
import { freePorts } from "./free-ports.ts";
import { keepOutput } from "./keep-output.ts";

/** The version whose behaviour Tutti follows. */
export const apacheVersion = "3.9.4";

/** Returns the class path of Apache ZooKeeper from Maven. ZOOKEEPER_CLASSPATH replaces the default version. */
export function apacheClassPath(version: string = apacheVersion): string {
  const given = process.env["ZOOKEEPER_CLASSPATH"];
  if (given !== undefined && version === apacheVersion) return given;
  // Without a configuration file, these loggers write every debug message.
  const without = ["ch.qos.logback:*", "org.slf4j:slf4j-log4j12", "org.slf4j:slf4j-reload4j"];
  return fetchFromMaven(`zookeeper-${version}`, [
    { group: "org.apache.zookeeper", name: "zookeeper", version, without },
    { group: "io.dropwizard.metrics", name: "metrics-core", version: "4.1.12.1" },
    { group: "org.xerial.snappy", name: "snappy-java", version: "1.1.10.5" },
    { group: "org.slf4j", name: "slf4j-api", version: "1.7.36" },
    { group: "org.slf4j", name: "slf4j-simple", version: "1.7.36" },
  ]).classPath;
}

export interface ApacheServer {
  readonly address: { readonly host: string; readonly port: number };
  close(): Promise<void>;
}

const answerMsMax = 1000;

/** Returns true if the server serves clients. */
function isServing(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    let answer = "";
    const socket = connect({ host: "127.0.0.1", port }, () => socket.write("srvr"));
    socket.setEncoding("utf8");
    // A starting server may never reply.
    socket.setTimeout(answerMsMax, () => socket.destroy());
    socket.on("data", (text: string) => (answer += text));
    socket.on("error", () => socket.destroy());
    socket.on("close", () => resolve(answer.includes("Mode:")));
  });
}

export interface ApacheOptions {
  /** Stays after the server is closed. Default: a temporary directory. */
  readonly directory?: string;
  /** Additional lines for the configuration. */
  readonly lines?: readonly string[];
  /** Additional system properties, such as `jute.maxbuffer=1000`. */
  readonly properties?: readonly string[];
}

const startMsMax = 60_000;

/** A server process. It is killed with SIGKILL, like in a crash. */
export interface ApacheProcess {
  /** Resolves when the server serves clients. */
  readonly serving: () => Promise<void>;
  readonly kill: () => Promise<void>;
}

/** Runs a server with a `zoo.cfg`, whose client port is `port`. `properties` are system properties of Java. */
export function runApache(
  classPath: string,
  {
    config,
    port,
    properties,
  }: { readonly config: string; readonly port: number; readonly properties: readonly string[] },
): ApacheProcess {
  const given = [
    "-Xmx256m",
    ...["org.slf4j.simpleLogger.defaultLogLevel=error", ...properties].map((property) => `-D${property}`),
    "-cp",
    classPath,
    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
    config,
  ];
  const child = spawn("java", given, { stdio: ["ignore", "pipe", "pipe"] });
  const output = keepOutput(child);
  const exited = once(child, "exit");
  return {
    serving: async () => {
      const givenUpMs = performance.now() + startMsMax;
      while (!(await isServing(port))) {
        if (child.exitCode !== null || performance.now() > givenUpMs)
          throw new Error(`Apache ZooKeeper did not start\n${output()}`);
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    },
    kill: async () => {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

function startProcess(
  classPath: string,
  {
    directory,
    port,
    lines = [],
    properties = [],
  }: ApacheOptions & { readonly directory: string; readonly port: number },
): ApacheProcess {
  const base = [
    `dataDir=${directory}`,
    `clientPort=${port}`,
    "clientPortAddress=127.0.0.1",
    "admin.enableServer=false",
    "maxClientCnxns=0",
    "4lw.commands.whitelist=*",
  ];
  const config = path.join(directory, "zoo.cfg");
  writeFileSync(config, `${[...base, ...lines].join("\n")}\n`);
  return runApache(classPath, { config, port, properties: ["zookeeper.extendedTypesEnabled=true", ...properties] });
}

/** Starts a standalone Apache ZooKeeper server. */
export async function startApache(
  classPath: string,
  tickTimeMs: number,
  options: ApacheOptions = {},
): Promise<ApacheServer> {
  const directory = options.directory ?? mkdtempSync(path.join(tmpdir(), "tutti-apache-"));
  const [port = 0] = await freePorts(1);
  const lines = [`tickTime=${tickTimeMs}`, ...(options.lines ?? [])];
  const { serving, kill } = startProcess(classPath, { ...options, directory, port, lines });
  await serving();
  return {
    address: { host: "127.0.0.1", port },
    close: async () => {
      await kill();
      if (options.directory === undefined) rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** A server of an ensemble. */
interface ApacheMember {
  /** The directory with its snapshots and logs. */
  readonly dataDirectory: string;
  stop(): Promise<void>;
  /** Resolves when the server serves clients, which needs a quorum. */
  restart(): Promise<void>;
}

/** Starts three Apache ZooKeeper servers. The address is that of the first one. */
export async function startApacheEnsemble(
  classPath: string,
  tickTimeMs: number,
  { lines = [], properties = [] }: Omit<ApacheOptions, "directory"> = {},
): Promise<ApacheServer & { readonly ports: readonly number[]; readonly members: readonly ApacheMember[] }> {
  const root = mkdtempSync(path.join(tmpdir(), "tutti-apache-"));
  const ids = [1, 2, 3];
  const ports = await freePorts(ids.length * 3);
  const servers = ids.map((id, index) => {
    const [port = 0, link = 0, election = 0] = ports.slice(index * 3);
    return { id, port, link, election };
  });
  // These limits are in ticks. They are high, because the ticks are short and a JVM starts slowly.
  const limits = ["initLimit=400", "syncLimit=200", `tickTime=${tickTimeMs}`];
  const members = servers.map(({ id, link, election }) => `server.${id}=127.0.0.1:${link}:${election}`);
  const processes = servers.map(({ id, port }) => {
    const directory = path.join(root, String(id));
    mkdirSync(directory);
    writeFileSync(path.join(directory, "myid"), `${id}\n`);
    const start = (): ApacheProcess =>
      startProcess(classPath, { directory, port, properties, lines: [...limits, ...members, ...lines] });
    let running = start();
    return {
      dataDirectory: path.join(directory, "version-2"),
      serving: running.serving,
      stop: () => running.kill(),
      restart: () => (running = start()).serving(),
    };
  });
  await Promise.all(processes.map(({ serving }) => serving()));
  return {
    address: { host: "127.0.0.1", port: servers[0]?.port ?? 0 },
    ports: servers.map(({ port }) => port),
    members: processes,
    close: async () => {
      await Promise.all(processes.map(({ stop }) => stop()));
      rmSync(root, { recursive: true, force: true });
    },
  };
}
