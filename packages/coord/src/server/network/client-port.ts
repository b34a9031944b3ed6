import { createServer, type Server, type Socket } from "node:net";
import { createServer as createSecureServer, Server as SecureServer, TLSSocket } from "node:tls";
import { connectionsWithin, readFileLimit } from "@tutti/stdx/server";
import { TokenBucket } from "../../core/token-bucket.ts";
import { fourLetterWordOf } from "../../protocol/four-letter-words.ts";
import type { RefusalReason } from "../../ports/server-event.ts";
import type { Pipeline } from "../../pipeline/pipeline.ts";
import { listen } from "../shared/listen.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";
import {
  checkCertificates,
  contextOptionsOf,
  provenSubjects,
  type ServerCertificates,
  type ServerTls,
} from "../shared/server-tls.ts";
import { serveSocket, type SocketPeer } from "./socket-host.ts";

/** Address at which a server listens. */
export interface ServerAddress {
  /** Host name or IP address. */
  readonly host: string;
  /** TCP port. */
  readonly port: number;
}

/** A port for clients. */
export interface ClientPort {
  readonly address: ServerAddress;
  /** Accepts no more connections, and closes the existing ones after all data is sent. */
  close(): Promise<void>;
}

export interface SecureClientPort extends ClientPort {
  /**
   * Uses new certificates for new connections. Throws `invalid-options` and keeps the old ones if they are not valid.
   */
  readonly reload: (certificates: ServerCertificates) => void;
}

/** Decides about a new connection: returns the reason to refuse it, or undefined. All ports of a server share one. */
export type Admission = (remoteAddress: string) => RefusalReason | undefined;

export function createAdmission(pipeline: Pipeline, options: ResolvedOptions): Admission {
  const { connectionsPerAddressMax, connectionThrottle } = options;
  const connectionsMax = options.connectionsMax || connectionsWithin(readFileLimit());
  const { environment } = pipeline;
  const bucket =
    connectionThrottle === undefined ? undefined : new TokenBucket(connectionThrottle, environment.monotonicMs());
  return (remoteAddress) => {
    const { connections } = pipeline;
    if (connections.size >= connectionsMax) return "too-many";
    if (connectionsPerAddressMax > 0) {
      let count = 0;
      for (const { host } of connections.values()) if (host.remoteAddress === remoteAddress) count += 1;
      if (count >= connectionsPerAddressMax) return "too-many-of-address";
    }
    return bucket?.take(environment.monotonicMs()) === false ? "too-fast" : undefined;
  };
}

/** Maximum number of refused connections that may still send a command. Each takes a file descriptor. */
const refusedMax = Math.min(100, (readFileLimit() ?? Infinity) / 16);

interface Refusal {
  readonly pipeline: Pipeline;
  readonly refused: Set<Socket>;
  readonly onRefused: () => void;
}

/** How long a refused connection may take to send a command. */
const wordMsMax = 1000;

/**
 * Answers a four-letter command on a connection that is above a limit, because operators need it just then. Closes any
 * other connection when it sends something.
 */
function answerOnlyWords(socket: Socket, { pipeline, refused, onRefused }: Refusal): void {
  refused.add(socket);
  const refuse = (): void => {
    socket.destroy();
    onRefused();
  };
  const timer = setTimeout(refuse, wordMsMax);
  timer.unref();
  socket.on("error", () => socket.destroy());
  socket.once("close", () => {
    clearTimeout(timer);
    refused.delete(socket);
  });
  socket.once("data", (chunk: Buffer) => {
    clearTimeout(timer);
    const word = chunk.length >= 4 ? fourLetterWordOf(chunk.readInt32BE()) : undefined;
    if (word === undefined) refuse();
    else socket.end(pipeline.environment.answerWord(word));
  });
}

function peerOf(socket: Socket, { unsentBytesMax }: ResolvedOptions): SocketPeer {
  // A dual-stack listener reports IPv4 addresses as mapped IPv6. ACLs use the plain form.
  const remoteAddress = (socket.remoteAddress ?? "").replace(/^::ffff:/, "");
  const isSecure = socket instanceof TLSSocket;
  const subjects = isSecure ? provenSubjects(socket) : [];
  return {
    remoteAddress,
    remoteName: `${remoteAddress}:${socket.remotePort ?? 0}`,
    isSecure,
    subjects,
    unsentBytesMax,
  };
}

/** Connects a socket with the pipeline, unless the connection is refused. */
function accept(socket: Socket, { pipeline, options, admission, refused }: PortContext): void {
  const peer = peerOf(socket, options);
  const reason = admission(peer.remoteAddress);
  if (reason !== undefined) {
    const onRefused = (): void => {
      pipeline.environment.emit("connectionRefused", { remote: peer.remoteName, reason });
    };
    if (refused.size < refusedMax) return answerOnlyWords(socket, { pipeline, refused, onRefused });
    socket.destroy();
    return onRefused();
  }
  serveSocket(socket, pipeline, peer);
}

/** Maximum duration of a TLS handshake. */
const handshakeMsMax = 10_000;

function secureServer({ clientAuth = "need", ...tls }: ServerTls): SecureServer {
  const server = createSecureServer({
    ...contextOptionsOf(tls),
    requestCert: clientAuth !== "none",
    rejectUnauthorized: clientAuth === "need",
    handshakeTimeout: handshakeMsMax,
  });
  // The failed handshake affects only this client.
  server.on("tlsClientError", (_error, socket) => socket.destroy());
  return server;
}

/** The parts that all ports of a server share. */
export interface PortContext {
  readonly pipeline: Pipeline;
  readonly options: ResolvedOptions;
  readonly admission: Admission;
  /** Refused connections that may still send a four-letter command. */
  readonly refused: Set<Socket>;
}

function serve(server: Server, context: PortContext): Set<Socket> {
  const sockets = new Set<Socket>();
  // This includes sockets whose TLS handshake is in progress, so that `close` can close them, too.
  server.on("connection", (socket: Socket) => {
    socket.setNoDelay(true);
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
  });
  const event = server instanceof SecureServer ? "secureConnection" : "connection";
  server.on(event, (socket: Socket) => accept(socket, context));
  return sockets;
}

function close(server: Server, sockets: ReadonlySet<Socket>): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    for (const socket of sockets) socket.destroySoon();
  });
}

export async function openClientPort(context: PortContext): Promise<ClientPort> {
  const server = createServer();
  const sockets = serve(server, context);
  const address = await listen(server, context.options);
  return { address, close: () => close(server, sockets) };
}

export async function openSecurePort(context: PortContext, tls: ServerTls): Promise<SecureClientPort> {
  const server = secureServer(tls);
  const sockets = serve(server, context);
  const address = await listen(server, { host: tls.host ?? context.options.host, port: tls.port ?? 0 });
  return {
    address,
    close: () => close(server, sockets),
    reload: (certificates) => {
      const { minVersion, maxVersion, ciphers } = tls;
      const next = contextOptionsOf({ ...certificates, minVersion, maxVersion, ciphers });
      checkCertificates(next);
      server.setSecureContext(next);
    },
  };
}
