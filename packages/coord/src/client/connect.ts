import { checkOptions, formatAddress, type OptionRules, processClock } from "@tutti/stdx";
import { CoordError } from "../coord-error.ts";
import type { ByteChannel, Dialable } from "../ports/byte-channel.ts";
import { ClientSession } from "./client-session.ts";
import { validatePath } from "./client-path.ts";
import { type ConnectOptions, type ResolvedConnectOptions, resolveConnectOptions } from "./connect-options.ts";
import { parseConnectString } from "./connect-string.ts";
import type { Session } from "./session.ts";
import { WireSession, type WireTarget } from "./wire-session.ts";
import { createSocketChannel } from "./socket-channel.ts";

const optionRules: OptionRules<ConnectOptions> = {
  bare: (value) => (typeof value === "number" ? "sessionTimeoutMs" : undefined),
  callbackRemedy: "connect takes no callback and returns a promise",
  flags: ["allowReadOnly", "renew", "unref"],
  foreign: {
    sessionTimeout: { use: "sessionTimeoutMs" },
    timeout: { remedy: "use sessionTimeoutMs or connectTimeoutMs" },
    spinDelay: { use: "backoffMs" },
    retries: { remedy: "the session reconnects until it expires; see also renew" },
    ssl: { use: "tls" },
  },
};

function targetOf(target: string | Dialable, { tls, unref }: ResolvedConnectOptions): WireTarget {
  const clock = processClock;
  if (typeof target !== "string") {
    if (typeof target?.dial !== "function") {
      throw new CoordError("invalid-options", "connect: server must be a host:port string or an in-process server");
    }
    const nameOf = (): string => "the in-process server";
    return { chroot: "", hostCount: 1, dial: () => target.dial(), clock, nameOf };
  }
  const { hosts, chroot } = parseConnectString(target);
  const dial = (index: number): ByteChannel => {
    const { host, port } = hosts[index] as (typeof hosts)[number];
    return createSocketChannel({ host, port, tls, unref });
  };
  const nameOf = (index: number): string => formatAddress(hosts[index]!);
  return { chroot, hostCount: hosts.length, dial, clock, nameOf };
}

/**
 * Opens a session with a ZooKeeper ensemble, or with a server in the same process. Resolves when a server has accepted
 * the session.
 *
 * ```ts
 * import { connect, text } from "@tutti/coord";
 * import { startServer } from "@tutti/coord/server";
 *
 * const server = await startServer();
 * const session = await connect(server.connectString, { renew: true }); // renew: a new session after a long outage
 * await session.create("/greeting", "hello");
 * console.log(await session.getAs("/greeting", text)); // => hello
 * await session.close();
 * await server.close();
 * ```
 */
export async function connect(server: string | Dialable, options: ConnectOptions = {}): Promise<Session> {
  options ??= {};
  const resolved = resolveConnectOptions(options);
  const { auth = [], chroot: below = "/", signal, acl } = options;
  checkOptions("connect", options, { ...resolved, auth, chroot: below, signal, acl }, optionRules);
  checkOptions("connect: sasl", options.sasl, { user: true, password: true });
  for (const entry of auth) checkOptions("connect: an entry of auth", entry, { scheme: true, credential: true });
  const { chroot, ...target } = targetOf(server, resolved);
  validatePath(below, "connect");
  const root = below === "/" ? chroot : `${chroot}${below}`;
  const wire = new WireSession(resolved, { chroot: root, ...target });
  for (const { scheme, credential } of auth) {
    wire.addAuth({ authType: 0, scheme, auth: new TextEncoder().encode(credential) });
  }
  const session = new ClientSession(wire, acl);
  wire.start();
  try {
    await session.connected({ signal, timeoutMs: resolved.connectTimeoutMs });
  } catch (thrown) {
    await session.close();
    const reason = typeof server === "string" ? undefined : server.explainWait?.();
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
