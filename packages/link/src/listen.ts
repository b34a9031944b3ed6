import { messageOf } from "@tutti/stdx";
import { shakeHands, type Admit } from "./handshake.ts";
import type { Link } from "./link.ts";
import { LinkError } from "./link-error.ts";
import type { SocketServerOptions, LinkAddress, SocketServer, LinkSocket } from "./link-host.ts";
import { resolveLinkOptions, type LinkOptions, type ResolvedLinkOptions } from "./link-options.ts";

/** Maximum number of handshakes in progress. Further connections are closed at once. */
const pendingMax = 256;

export interface ListenOptions extends LinkOptions {
  /** Returns why a peer is refused; the peer gets this text, too. Default: accepts all peers. */
  readonly admit?: Admit;
  /** Receives a new link, and must call `listen` on it at once. */
  readonly onLink: (link: Link) => void;
  /** Called if a connection did not become a link, for logs. */
  readonly onFailure?: (error: LinkError, remoteName: string) => void;
}

export interface LinkServer extends Pick<SocketServer, "reloadTls"> {
  readonly address: LinkAddress;
  /** Stops listening and ends handshakes in progress. Established links stay open. */
  close(): Promise<void>;
}

/** Listens for peers. Port 0 selects a free port. */
export async function listenForLinks(address: LinkAddress, options: ListenOptions): Promise<LinkServer> {
  const { admit, onLink, onFailure, ...rest } = options;
  const resolved = resolveLinkOptions(rest);
  const pending = new Set<LinkSocket>();
  const onSocket = (socket: LinkSocket): void => {
    const remoteName = `${socket.remoteAddress}:${socket.remotePort}`;
    if (pending.size >= pendingMax) {
      socket.destroy();
      onFailure?.(new LinkError("refused", `too many pending handshakes (limit ${pendingMax})`), remoteName);
      return;
    }
    pending.add(socket);
    void shakeHands(socket, "acceptor", resolved, admit)
      .then(onLink, (thrown: unknown) => onFailure?.(LinkError.from(thrown, "broken"), remoteName))
      .finally(() => pending.delete(socket));
  };
  const server = await openServer(address, resolved, {
    onSocket,
    onFailure: (cause, remoteName) => onFailure?.(new LinkError("broken", cause.message, { cause }), remoteName),
  });
  return {
    address: server.address,
    reloadTls: (tls) => server.reloadTls?.(tls),
    close: () => {
      const closed = server.close();
      for (const socket of pending) socket.destroy();
      return closed;
    },
  };
}

async function openServer(
  address: LinkAddress,
  { host, tls, helloTimeoutMs }: ResolvedLinkOptions,
  callbacks: Pick<SocketServerOptions, "onSocket" | "onFailure">,
): Promise<SocketServer> {
  try {
    return await host.listen(address, { tls, helloTimeoutMs, ...callbacks });
  } catch (cause) {
    const reason = messageOf(cause);
    throw new LinkError("listen-failed", `cannot listen on ${address.host}:${address.port}: ${reason}`, { cause });
  }
}
