import type { LinkTls } from "./link-options.ts";

/** Address that a peer listens on. */
export interface LinkAddress {
  readonly host: string;
  readonly port: number;
}

interface SocketEvents {
  readonly connect: [];
  readonly secureConnect: [];
  readonly data: [chunk: Uint8Array];
  readonly drain: [];
  readonly end: [];
  readonly error: [cause: Error];
  readonly close: [];
}

/** The socket functions that links use. Sockets of Node.js and of the simulator have them. */
export interface LinkSocket {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly writableLength: number;
  on<Name extends keyof SocketEvents>(event: Name, listener: (...args: SocketEvents[Name]) => void): unknown;
  off<Name extends keyof SocketEvents>(event: Name, listener: (...args: SocketEvents[Name]) => void): unknown;
  setNoDelay(isOff: boolean): unknown;
  write(bytes: Uint8Array): boolean;
  cork(): void;
  uncork(): void;
  pause(): unknown;
  resume(): unknown;
  end(): unknown;
  destroy(cause?: Error): unknown;
  destroySoon(): void;
}

/** A server that accepts connections. */
export interface SocketServer {
  readonly address: LinkAddress;
  /** Uses other certificates for new connections. Throws and keeps the old ones if they are not usable. */
  reloadTls?(tls: LinkTls): void;
  close(): Promise<void>;
}

export interface SocketServerOptions {
  readonly tls: LinkTls | undefined;
  readonly helloTimeoutMs: number;
  readonly onSocket: (socket: LinkSocket) => void;
  /** Called for a connection that failed before it became a socket, such as a failed TLS handshake. */
  readonly onFailure: (cause: Error, remoteName: string) => void;
}

/** The environment of links: sockets, time and random numbers. */
export interface LinkHost {
  /** Returns a socket that emits `connect`, or `secureConnect` with TLS, or `error`. */
  connect(address: LinkAddress, tls: LinkTls | undefined): LinkSocket;
  /** Starts a server. Rejects with the error of the system. */
  listen(address: LinkAddress, options: SocketServerOptions): Promise<SocketServer>;
  /** Time of a clock that never jumps. */
  monotonicMs(): number;
  /** Runs once after a delay. Returns a function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
  /** Runs repeatedly until the returned function is called. Does not keep the process alive. */
  every(intervalMs: number, run: () => void): () => void;
  /** Runs in a new turn of the event loop. */
  soon(run: () => void): void;
  randomBytes(count: number): Uint8Array;
}
