import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { checkNumber, kinds, timerMsMax } from "@tutti/stdx";
import { listenOn } from "@tutti/link/sockets";
import { checkArguments } from "../call-checks.ts";
import { CoordError, invalidOptions } from "../coord-error.ts";
import { decodeConnectResponse } from "../protocol/connect.ts";
import { FrameDecoder } from "../protocol/frame-decoder.ts";
import type { ConnectResponse } from "../protocol/records.ts";
import type { ServerAddress } from "../server/network/client-port.ts";
import { endSession } from "./end-session.ts";
import { DelayedPipe } from "./delayed-pipe.ts";

/** A proxy between clients and a server that simulates network faults. */
export interface FaultProxy extends AsyncDisposable {
  /** The address on which the proxy listens. */
  readonly address: ServerAddress;
  /** Address for clients, instead of the server's. */
  readonly connectString: string;
  /** Closes all connections. New ones are accepted. */
  cut(): void;
  /**
   * Closes all connections when a client sends the next data, and drops that data. The request never reaches the
   * server.
   */
  cutBeforeRequest(): void;
  /**
   * Closes all connections when the server sends the next data, and drops that data. The request is processed, but its
   * reply is lost.
   */
  cutBeforeAnswer(): void;
  /**
   * While on, drops all data but closes no connection, like a broken switch. Switching it off closes the affected
   * connections, because their data is incomplete.
   */
  silence(on: boolean): void;
  /** While on, refuses new connections. Switching it on closes the existing ones. */
  refuse(on: boolean): void;
  /** Delays all further data in both directions, in order. 0 ends the delay. */
  delay(delayMs: number): void;
  /**
   * Ends a session at the server, as a timeout does. Its ephemeral nodes are deleted, and its client notices when it
   * reconnects. Works with any ZooKeeper server. Rejects with `invalid-options` if the session did not connect through
   * this proxy.
   */
  expire(sessionId: bigint): Promise<void>;
  /** Stops the proxy and closes its connections. */
  close(): Promise<void>;
}

type Pair = readonly [client: Socket, upstream: Socket];

/** Any connect response is smaller. */
const connectResponseBytesMax = 256;
/** Only the latest sessions can be ended. */
const sessionsMax = 10_000;

class Proxy implements FaultProxy {
  readonly #target: ServerAddress;
  readonly #pairs = new Set<Pair>();
  /** Connect responses by session. They have the passwords that `expire` needs. */
  readonly #connectResponses = new Map<bigint, ConnectResponse>();
  readonly #server = createServer({ noDelay: true }, (client) => this.#accept(client));
  #isSilent = false;
  #isRefusing = false;
  #losesNext: "request" | "answer" | undefined;
  #delayMs = 0;

  constructor(target: ServerAddress) {
    this.#target = target;
  }

  async open(): Promise<void> {
    await listenOn(this.#server, { host: "127.0.0.1", port: 0 });
  }

  get address(): ServerAddress {
    const { address, port } = this.#server.address() as AddressInfo;
    return { host: address, port };
  }

  get connectString(): string {
    const { host, port } = this.address;
    return `${host}:${port}`;
  }

  cut(): void {
    this.#losesNext = undefined;
    for (const pair of this.#pairs) for (const socket of pair) socket.destroy();
  }

  cutBeforeRequest(): void {
    this.#losesNext = "request";
  }

  cutBeforeAnswer(): void {
    this.#losesNext = "answer";
  }

  silence(on: boolean): void {
    this.#isSilent = on;
    if (!on) this.cut();
  }

  refuse(on: boolean): void {
    this.#isRefusing = on;
    if (on) this.cut();
  }

  delay(delayMs: number): void {
    checkNumber("delayMs", delayMs, kinds.number(0, timerMsMax), invalidOptions);
    this.#delayMs = delayMs;
  }

  async expire(sessionId: bigint): Promise<void> {
    const response = this.#connectResponses.get(sessionId);
    if (response === undefined) {
      throw new CoordError("invalid-options", `session ${sessionId} did not connect through this proxy`);
    }
    await endSession(this.#target, response);
    this.#connectResponses.delete(sessionId);
  }

  async close(): Promise<void> {
    this.#isRefusing = true;
    this.cut();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #accept(client: Socket): void {
    client.on("error", () => client.destroy());
    if (this.#isRefusing) {
      client.destroy();
      return;
    }
    const upstream = connect({ ...this.#target, noDelay: true });
    const pair = [client, upstream] as const;
    this.#pairs.add(pair);
    this.#carry(client, upstream, () => this.#loses("request"));
    this.#carry(upstream, client, () => this.#loses("answer"));
    this.#recordSession(upstream);
    upstream.on("error", () => upstream.destroy());
    for (const [one, other] of [pair, [upstream, client] as const]) {
      one.on("close", () => {
        if (!this.#isSilent) other.destroy();
        if (other.destroyed) this.#pairs.delete(pair);
      });
    }
  }

  #carry(source: Socket, sink: Socket, isLost: () => boolean): void {
    const pipe = new DelayedPipe(source, sink);
    source.on("data", (bytes: Uint8Array) => {
      if (!isLost()) pipe.pass(bytes, this.#delayMs);
    });
  }

  #loses(what: "request" | "answer"): boolean {
    if (this.#losesNext === what) {
      this.cut();
      return true;
    }
    return this.#isSilent;
  }

  /** Reads the session and its password from the server's first frame. */
  #recordSession(upstream: Socket): void {
    const decoder = new FrameDecoder(connectResponseBytesMax);
    const onData = (bytes: Uint8Array): void => {
      decoder.push(bytes);
      const step = decoder.next();
      if (step.kind === "partial") return;
      upstream.off("data", onData);
      if (step.kind !== "frame") return;
      try {
        const response = decodeConnectResponse(step.payload);
        const { sessionId, timeoutMs, password } = response;
        // The decoder reuses the buffer of the payload.
        if (timeoutMs > 0) this.#connectResponses.set(sessionId, { ...response, password: password?.slice() ?? null });
        const [oldest] = this.#connectResponses.keys();
        if (this.#connectResponses.size > sessionsMax && oldest !== undefined) this.#connectResponses.delete(oldest);
      } catch {
        // The server does not speak ZooKeeper's protocol. Its data is forwarded all the same.
      }
    };
    upstream.on("data", onData);
  }
}

/**
 * Starts a proxy on a free port of the loopback interface, in front of any server.
 *
 * ```ts
 * import { connect } from "@tutti/coord";
 * import { startServer } from "@tutti/coord/server";
 * import { startFaultProxy } from "@tutti/coord/testing";
 *
 * const server = await startServer();
 * const proxy = await startFaultProxy(server.address);
 * const session = await connect(proxy.connectString);
 * proxy.cutBeforeAnswer();
 * const lost = await session.create("/n").catch((error) => error);
 * console.log(lost.code, lost.maybeApplied); // => connection-lost true
 * console.log((await session.exists("/n")) !== undefined); // => true
 * await session.close();
 * await proxy.close();
 * await server.close();
 * ```
 */
export async function startFaultProxy(target: ServerAddress): Promise<FaultProxy> {
  checkArguments("startFaultProxy", arguments, 1);
  const proxy = new Proxy(target);
  await proxy.open();
  return proxy;
}
