import { checkArguments } from "../call-checks.ts";
import { startCheckedServer } from "../server/start/start-server.ts";
import { type ServerOptions, checkServerOptions } from "../server/shared/server-options.ts";
import type { CoordServer } from "../server/start/start-node.ts";
import { type FaultProxy, startFaultProxy } from "./fault-proxy.ts";

/** A server behind a fault proxy. */
export interface TestServer extends AsyncDisposable {
  /** The server behind the proxy. */
  readonly server: CoordServer;
  /** Injects faults between the clients and the server. */
  readonly faults: FaultProxy;
  /** Address of the fault proxy. */
  readonly connectString: string;
  /** Stops the server and the proxy. */
  close(): Promise<void>;
}

/** A short tick lets tests wait for timeouts. Sessions can be as short as 100 ms. */
const tickTimeMs = 50;
/** A client gets the timeout that it asks for. With 20 ticks, a busy machine would end its session after a second. */
const sessionTimeoutMsMax = 40_000;

/**
 * Starts a server in this process behind a fault proxy. Ticks take 50 ms by default, so
 * sessions can be as short as 100 ms. A session has the timeout that its client asks for.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { createLock } from "@tutti/coord/recipes";
 * import { startTestServer } from "@tutti/coord/testing";
 *
 * const test = await startTestServer();
 * const session = await connect(test.connectString);
 * const lease = await createLock(session, "/lock").acquire();
 * const lost = new Promise((resolve) => lease.signal.addEventListener("abort", resolve));
 * await test.faults.expire(session.id);
 * await lost;
 * console.log(lease.signal.reason.code); // => lease-lost
 * await session.close();
 * await test.close();
 * ```
 */
export async function startTestServer(options: ServerOptions = {}): Promise<TestServer> {
  checkArguments("startTestServer", arguments, 1);
  options ??= {};
  checkServerOptions("startTestServer", options);
  const server = await startCheckedServer({ tickTimeMs, sessionTimeoutMsMax, ...options });
  const faults = await startFaultProxy(server.address);
  const close = async (): Promise<void> => {
    await faults.close();
    await server.close();
  };
  return { server, faults, connectString: faults.connectString, close, [Symbol.asyncDispose]: close };
}
