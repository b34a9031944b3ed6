import { apacheClassPath, startApache, startApacheEnsemble } from "@tutti/testkit/zookeeper";
import { connect, type ConnectOptions, type Session } from "../../src/index.ts";
import { startEnsemble, startServer } from "../../src/server/index.ts";

/** Servers for the tests of the client and the recipes. Each test has its own chroot. */
export interface Target {
  readonly address: { readonly host: string; readonly port: number };
  /** Follows `host:port` in the connect string. */
  readonly chroot: string;
  connect(options?: ConnectOptions): Promise<Session>;
  close(): Promise<void>;
}

/** Servers before 3.6 lack some requests that have no replacement. */
export const isOldTarget: boolean = process.env["TUTTI_TARGET"] === "apache old";

const tickTimeMs = 50;
/** With the default limit of 20 ticks, a short stall of the machine would disconnect every client. */
const timing = { tickTimeMs, sessionTimeoutMsMax: 30_000 };

/** The last release line without persistent watches. */
const oldVersion = "3.5.10";

/** The values of TUTTI_TARGET. */
export const targetKinds = ["standalone", "ensemble", "apache", "apache ensemble", "apache old"] as const;

interface Servers {
  readonly address: { readonly host: string; readonly port: number };
  close(): Promise<void>;
}

/** Shared by the tests of a file, because a JVM takes seconds to start. */
let apache: Promise<Servers> | undefined;

async function startServers(): Promise<Servers> {
  const kind = process.env["TUTTI_TARGET"] ?? "standalone";
  if (kind === "ensemble") {
    const ensemble = await startEnsemble(timing);
    const [first] = ensemble.servers;
    if (first?.server === undefined) throw new Error("the ensemble has no server");
    return { address: first.server.address, close: () => ensemble.close() };
  }
  if (kind.startsWith("apache")) {
    const classPath = isOldTarget ? apacheClassPath(oldVersion) : apacheClassPath();
    apache ??= (kind === "apache ensemble" ? startApacheEnsemble : startApache)(classPath, tickTimeMs, {
      lines: [`maxSessionTimeout=${timing.sessionTimeoutMsMax}`],
    });
    const { address } = await apache;
    return { address, close: () => Promise.resolve() };
  }
  const server = await startServer(timing);
  return { address: server.address, close: () => server.close() };
}

/** Call it after the last test of a file. */
export async function closeApache(): Promise<void> {
  await (await apache)?.close();
}

export async function openTarget(): Promise<Target> {
  const servers = await startServers();
  const { address } = servers;
  const chroot = `/test-${crypto.randomUUID()}`;
  const hostPort = `${address.host}:${address.port}`;
  const session = await connect(hostPort);
  await session.create(chroot);
  await session.close();
  return {
    address,
    chroot,
    connect: (options) => connect(`${hostPort}${chroot}`, options),
    close: () => servers.close(),
  };
}
