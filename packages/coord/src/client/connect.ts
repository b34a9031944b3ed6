import { clientTlsNames, formatAddress, isFromIteration, type OptionRules, processClock } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import { isFinal } from "../core/client/session-state.ts";
import { CoordError } from "../coord-error.ts";
import type { ByteChannel, Dialable, InProcessClient } from "../ports/byte-channel.ts";
import type { ClientClock } from "./calls/client-clock.ts";
import { ClientSession } from "./client-session.ts";
import { validatePath } from "./session/client-path.ts";
import {
  type ConnectOptions,
  type ResolvedConnectOptions,
  connectOptionNames,
  resolveConnectOptions,
} from "./connection/connect-options.ts";
import { parseConnectString } from "./connection/connect-string.ts";
import type { Session } from "./session/session.ts";
import { isSharedDirectory, optionsInDirectory, pathOf, type SharedDirectory } from "./connection/shared-directory.ts";
import { WireSession, type WireTarget } from "./connection/wire-session.ts";
import { createSocketChannel } from "./connection/socket-channel.ts";

const optionRules: OptionRules<ConnectOptions> = {
  bare: (value) => (typeof value === "number" ? "sessionTimeoutMs" : undefined),
  callbackRemedy: "connect takes no callback and returns a promise",
  foreign: {
    sessionTimeout: { use: "sessionTimeoutMs" },
    timeout: { remedy: "use sessionTimeoutMs or connectTimeoutMs" },
    spinDelay: { use: "backoffMs" },
    retries: { remedy: "the session reconnects until it expires; see also renew" },
    ssl: { use: "tls" },
  },
};

/** Number of default timeouts for which `connect` waits in a busy directory. */
const roundsMax = 10;

/** One listener for each server, because a promise keeps its listeners until it settles. */
const stopWatches = new WeakMap<Dialable, () => boolean>();

/** Returns a function that is true once an in-process server has stopped for good. */
function watchStop(server: Dialable & { readonly stopped?: Promise<unknown> }): () => boolean {
  const known = stopWatches.get(server);
  if (known !== undefined) return known;
  let isStopped = false;
  void server.stopped?.then(() => (isStopped = true));
  const hasStopped = (): boolean => isStopped;
  stopWatches.set(server, hasStopped);
  return hasStopped;
}

async function targetOf(
  target: string | Dialable | SharedDirectory,
  options: ResolvedConnectOptions,
  { wire, clock }: { readonly wire: () => WireSession; readonly clock: ClientClock },
): Promise<WireTarget> {
  if (isSharedDirectory(target)) {
    const directory = pathOf(target);
    return (await import("../directory/join-directory.ts")).joinDirectory(directory, options);
  }
  if (typeof target !== "string") {
    if (typeof target?.dial !== "function") {
      const rule = "server must be a host:port string, { directory } or an in-process server";
      throw new CoordError("invalid-options", `connect: ${rule}`);
    }
    const nameOf = (): string => "the in-process server";
    const client: InProcessClient = {
      server: target,
      isOver: () => isFinal(wire().state),
      serverClosed: () => wire().serverClosed(),
    };
    return { chroot: "", hostCount: 1, dial: () => target.dial(client), clock, nameOf, hasStopped: watchStop(target) };
  }
  const { tls, unref } = options;
  const { hosts, chroot } = parseConnectString(target);
  const dial = (index: number): ByteChannel => {
    const { host, port } = hosts[index] as (typeof hosts)[number];
    return createSocketChannel({ host, port, tls, unref });
  };
  const nameOf = (index: number): string => formatAddress(hosts[index]!);
  return { chroot, hostCount: hosts.length, dial, clock, nameOf };
}

/**
 * Opens a session with the processes that share a directory, with a ZooKeeper ensemble, or with a server in the same
 * process. Resolves when a server has accepted the session.
 *
 * ```ts
 * import { connect, text } from "@tutti/coord";
 *
 * const session = await connect({ directory: ".tutti" }); // or connect("zk1:2181,zk2:2181")
 * await session.createOrSet("/greeting", "hello");
 * console.log(await session.getAs("/greeting", text)); // => hello
 * await session.close();
 * ```
 */
export async function connect(
  server: string | Dialable | SharedDirectory,
  options: ConnectOptions = {},
): Promise<Session> {
  checkArguments("connect", arguments, 2);
  if (isFromIteration(arguments)) options = {};
  return await connectWithClock(server, options ?? {}, processClock);
}

/** Tests pass a clock that they can advance. A session in a directory keeps the real one. */
export async function connectWithClock(
  server: string | Dialable | SharedDirectory,
  options: ConnectOptions,
  clock: ClientClock,
): Promise<Session> {
  checkOptions("connect", options, connectOptionNames, optionRules);
  const resolved = resolveConnectOptions(options);
  const { auth = [], chroot: below = "/", signal, acl } = options;
  checkOptions<object>("connect: tls", options.tls, clientTlsNames);
  checkOptions("connect: sasl", options.sasl, { user: true, password: true });
  for (const entry of auth) checkOptions("connect: an entry of auth", entry, { scheme: true, credential: true });
  validatePath(below, "connect");
  const credentials = auth.map(({ scheme, credential }) => ({
    authType: 0,
    scheme,
    auth: new TextEncoder().encode(credential),
  }));
  const effective = isSharedDirectory(server) ? { ...resolved, ...optionsInDirectory } : resolved;
  const { chroot, ...target } = await targetOf(server, effective, { wire: () => wire, clock });
  const root = below === "/" ? chroot : `${chroot}${below}`;
  const wire: WireSession = new WireSession(effective, { chroot: root, ...target });
  for (const entry of credentials) wire.addAuth(entry);
  const session = new ClientSession(wire, acl);
  wire.start();
  try {
    const timeoutMs = resolved.connectTimeoutMs;
    // Among many commands that start at once, this one is in a queue for as long as others are served.
    const isQueued = (thrown: unknown): boolean => {
      const isDefaultTimeout = (thrown as CoordError).code === "timeout" && options.connectTimeoutMs === undefined;
      return isDefaultTimeout && target.directory?.isBusyWithin(timeoutMs) === true;
    };
    for (let round = 1; ; round += 1) {
      try {
        await session.connected({ signal, timeoutMs });
        break;
      } catch (thrown) {
        if (round === roundsMax || !isQueued(thrown)) throw thrown;
      }
    }
  } catch (thrown) {
    await session.close();
    const silence = target.directory && `${target.nameOf?.(0)} does not respond`;
    const reason = silence ?? (server as Partial<Dialable>).explainWait?.();
    throw withLastCause(thrown, reason === undefined ? wire.lastCause : new Error(reason));
  }
  return session;
}

/** Adds the reason why the last server could not be reached to a timeout error. */
function withLastCause(thrown: unknown, last: Error | undefined): unknown {
  if (!(thrown instanceof CoordError) || thrown.code !== "timeout" || last === undefined) return thrown;
  return new CoordError("timeout", `connect: no server accepted the session in time; last error: ${last.message}`, {
    operation: "connect",
    cause: last,
  });
}
