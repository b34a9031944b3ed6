import type { Duplex } from "node:stream";
import {
  dial,
  keepDialing,
  LinkError,
  listenForLinks,
  type Link,
  type LinkOptions,
  type LinkServer,
} from "@tutti/link";
import { checkOptions, isLoopback, type OptionNames, runGuarded, showValue, withValidCallback } from "@tutti/stdx";
import type { LinkId } from "../core/effects.ts";
import type { NodeId } from "../core/entry.ts";
import type { ReplicaMessage } from "../core/messages.ts";
import { ConsensusError } from "../consensus-error.ts";
import type { Transport, TransportListener, TransportPort } from "../ports/transport.ts";
import { decodeMessage, oldestVersionFor, oldestWireVersion, wireVersion } from "../wire/replica-codec.ts";
import { FragmentJoiner } from "./fragments.ts";
import { LinkOutbox } from "./link-outbox.ts";
import { streamOver } from "./link-stream.ts";

/** Address on which a member listens for links from the others. */
export interface MemberAddress {
  /** Host name or IP address. */
  readonly host: string;
  /** TCP port. */
  readonly port: number;
}

/** PEM texts: certificate and key of this member, and the authorities that signed the certificates of the others. */
export interface TransportTls {
  /** The own certificate, as PEM. */
  readonly cert: string | Uint8Array;
  /** The private key of `cert`, as PEM. */
  readonly key: string | Uint8Array;
  /** The authority that signs the certificates of the peers, as PEM. */
  readonly ca: string | Uint8Array;
}

/** A refused or broken link, for logs and metrics. The transport keeps trying. */
export interface LinkProblem {
  /** The member, if it is known. */
  readonly peer: NodeId | undefined;
  /** `wrong-secret`, `wrong-cluster`, `connect-failed`, `silent`, `overflow` … */
  readonly code: string;
  /** Describes the problem, for logs. */
  readonly message: string;
}

/** Options of {@link createTcpTransport}. */
export interface TcpTransportOptions {
  /** Number of this member. */
  readonly id: NodeId;
  /** Address to listen on. Port 0 selects a free port. Any address but loopback needs a secret or TLS. */
  readonly listen: MemberAddress;
  /** Returns the address of another member. Called again before every attempt to connect. */
  readonly addressOf: (member: NodeId) => MemberAddress | undefined;
  /**
   * Name of the ensemble. Members and data directories of other ensembles are refused. Default: no name, which matches
   * every member.
   */
  readonly cluster?: string;
  /** Shared secret of all members. At least 16 bytes. */
  readonly secret?: Uint8Array;
  /** Certificates for mutual TLS between the members. Default: no encryption. */
  readonly tls?: TransportTls;
  /** Allows listening beyond loopback without secret and TLS. Default false. */
  readonly isNetworkTrusted?: boolean;
  /**
   * Maximum bytes that wait for one member, besides a snapshot and log that it is catching up on. Above it the link is
   * closed, and the member synchronizes again. Default 64 MiB.
   */
  readonly unsentBytesMax?: number;
  /** Maximum size of a message, which may be a chunk of a snapshot. Default 256 MiB. */
  readonly messageBytesMax?: number;
  /** Time without traffic after which a link counts as dead. Default 4 000. Raise it with `silenceTicks`. */
  readonly silenceMs?: number;
  /** Called when a link has a problem, for logs. */
  readonly onProblem?: (problem: LinkProblem) => void;
  /** Receives the streams that other members open with `openChannel`. Default: they are refused. */
  readonly onChannel?: (peer: NodeId, stream: Duplex) => void;
}

/** Links over TCP or TLS, one for each pair of members. Normally the member with the larger number connects. */
export interface TcpTransport extends Transport, AsyncDisposable {
  /** Address on which this member listens. */
  readonly address: MemberAddress;
  /**
   * Opens a stream to another member for data outside the log. It has a connection of its own, which is authenticated as links are.
   * undefined: the member accepts no channels. Rejects if it cannot be reached.
   */
  openChannel(peer: NodeId, signal?: AbortSignal): Promise<Duplex | undefined>;
  /** Closes all links. The replica that uses the transport also does this when it is closed. */
  close(): Promise<void>;
}

const protocolName = "tutti-zab";
/** Follows the id of a member that opens a channel. Earlier releases refuse such an id. */
const channelSuffix = "/channel";
const secretBytesMin = 16;
/** Maximum links to members that this one does not know. They joined while it was away, or it has left the ensemble. */
const guestsMax = 64;
/** Time that the member with the smaller number waits before it connects itself. */
const patienceMs = 1000;

/**
 * Listens for the other members. Rejects with `listen-failed` or `invalid-options`.
 *
 * ```ts
 * import { createTcpTransport } from "@tutti/consensus";
 *
 * const transport = await createTcpTransport({
 *   id: 1,
 *   listen: { host: "127.0.0.1", port: 0 },
 *   addressOf: () => undefined, // there is no other member
 * });
 * console.log(transport.address.host); // => 127.0.0.1
 * await transport.close();
 * ```
 */
export function createTcpTransport(options: TcpTransportOptions): Promise<TcpTransport> {
  checkOptions("createTcpTransport", options, optionNames, { flags: ["isNetworkTrusted"] });
  options = withValidCallback("createTcpTransport", options, "onProblem");
  return openTcpTransport(options, wireVersion);
}

/** Opens a transport that uses an older version, like a member that is not upgraded yet. For tests. */
export async function openTcpTransport(options: TcpTransportOptions, version: number): Promise<TcpTransport> {
  checkValues(options);
  const hub = new LinkHub(options, {}, version);
  try {
    await hub.listen();
  } catch (thrown) {
    throw listenError(thrown);
  }
  const close = (): Promise<void> => hub.close();
  return {
    cluster: options.cluster ?? "",
    address: hub.address,
    attach: (id, peers, listener) => hub.attach(id, peers, listener),
    openChannel: (peer, signal) => hub.openChannel(peer, signal),
    close,
    [Symbol.asyncDispose]: close,
  };
}

function listenError(thrown: unknown): ConsensusError {
  if (!(thrown instanceof LinkError)) return ConsensusError.from(thrown, "listen-failed");
  return new ConsensusError("listen-failed", thrown.plainMessage, { cause: thrown });
}

/** Creates a transport over other sockets than those of the system. `listening` settles once it listens. */
export function createHubTransport(
  options: TcpTransportOptions,
  link: Pick<LinkOptions, "host" | "heartbeatMs" | "helloTimeoutMs">,
): { readonly transport: Transport; readonly listening: Promise<void> } {
  const hub = new LinkHub(options, link);
  return { transport: hub, listening: hub.listen() };
}

const optionNames: OptionNames<TcpTransportOptions> = {
  id: true,
  listen: true,
  addressOf: true,
  cluster: true,
  secret: true,
  tls: true,
  isNetworkTrusted: true,
  silenceMs: true,
  messageBytesMax: true,
  unsentBytesMax: true,
  onProblem: true,
  onChannel: true,
};

function checkValues({ id, listen, secret, tls, isNetworkTrusted = false }: TcpTransportOptions): void {
  const problems: string[] = [];
  if (!Number.isSafeInteger(id) || id < 1) problems.push(`id must be a positive integer, got ${showValue(id)}`);
  if (secret !== undefined && secret.length < secretBytesMin) {
    problems.push(`secret must be at least ${secretBytesMin} bytes, got ${secret.length}`);
  }
  if (secret === undefined && tls === undefined && !isNetworkTrusted && !isLoopback(listen.host)) {
    problems.push(`listening on the non-loopback address ${listen.host} requires secret, tls or isNetworkTrusted`);
  }
  if (problems.length > 0) throw new ConsensusError("invalid-options", problems.join("; "));
}

interface OpenLink {
  readonly link: Link;
  readonly id: LinkId;
  /** Version that both ends use. */
  readonly version: number;
  readonly outbox: LinkOutbox;
}

class LinkHub implements Transport, TransportPort {
  readonly #options: TcpTransportOptions;
  readonly #linkOptions: LinkOptions;
  readonly #unsentBytesMax: number;
  readonly #messageBytesMax: number;
  readonly #links: Map<NodeId, OpenLink> = new Map<NodeId, OpenLink>();
  /** Controllers that stop connecting, by member. */
  readonly #dialing: Map<NodeId, AbortController> = new Map<NodeId, AbortController>();
  readonly #channels: Set<Duplex> = new Set<Duplex>();
  #server: LinkServer | undefined;
  #peers: ReadonlySet<NodeId> = new Set();
  #listener: TransportListener | undefined;
  #linkCount = 0;

  constructor(options: TcpTransportOptions, link: Partial<LinkOptions> = {}, version: number = wireVersion) {
    this.#options = options;
    const { id, cluster = "", secret, tls, silenceMs } = options;
    this.#unsentBytesMax = options.unsentBytesMax ?? 64 * 1024 * 1024;
    this.#messageBytesMax = options.messageBytesMax ?? 256 * 1024 * 1024;
    this.#linkOptions = {
      identity: { protocol: protocolName, version, oldestVersion: oldestWireVersion, cluster, node: String(id) },
      secret,
      tls: tls === undefined ? undefined : { cert: pem(tls.cert), key: pem(tls.key), ca: pem(tls.ca) },
      unsentBytesMax: Number.MAX_SAFE_INTEGER,
      ...(silenceMs === undefined ? {} : { silenceMs }),
      ...link,
    };
  }

  get address(): MemberAddress {
    return this.#server?.address ?? this.#options.listen;
  }

  async listen(): Promise<void> {
    this.#server = await listenForLinks(this.#options.listen, {
      ...this.#linkOptions,
      admit: ({ node }) => {
        const peer = Number(node);
        if (this.#listener === undefined) return "not ready yet";
        if (node.endsWith(channelSuffix))
          return this.#options.onChannel === undefined ? "channels are not accepted" : undefined;
        if (!Number.isSafeInteger(peer) || peer < 1 || peer === this.#options.id)
          return `${node} is not a valid peer id`;
        return this.#refusalOf(peer);
      },
      onLink: (link) => {
        const { node } = link.peer;
        if (!node.endsWith(channelSuffix)) return void this.#add(Number(node), link);
        runGuarded(() => this.#options.onChannel?.(Number.parseInt(node, 10), this.#channelOver(link)));
      },
      onFailure: ({ code, message }) => this.#report({ peer: undefined, code, message }),
    });
  }

  async openChannel(peer: NodeId, signal: AbortSignal | undefined): Promise<Duplex | undefined> {
    const address = this.#options.addressOf(peer);
    if (address === undefined) throw new ConsensusError("invalid-options", `member ${peer} has no address`);
    const identity = { ...this.#linkOptions.identity, node: `${this.#options.id}${channelSuffix}` };
    try {
      return this.#channelOver(await dial(address, { ...this.#linkOptions, identity }, signal));
    } catch (thrown) {
      if (thrown instanceof LinkError && thrown.code === "refused") return undefined;
      throw thrown;
    }
  }

  #channelOver(link: Link): Duplex {
    const stream = streamOver(link);
    this.#channels.add(stream.on("close", () => this.#channels.delete(stream)));
    return this.#listener === undefined ? stream.destroy() : stream;
  }

  /**
   * Returns why a link from `peer` is refused; undefined if it is accepted.
   *
   * Of two members that know each other, the one with the larger number connects. The other one also connects if it has
   * waited in vain. A member that was away does not know members that joined meanwhile, so it accepts their links.
   */
  #refusalOf(peer: NodeId): string | undefined {
    if (this.#peers.has(peer)) {
      const isOurs = peer < this.#options.id && this.#links.has(peer);
      return isOurs ? `duplicate link: member ${this.#options.id} already has a link to ${peer}` : undefined;
    }
    let guests = 0;
    for (const member of this.#links.keys()) if (!this.#peers.has(member)) guests += 1;
    return guests < guestsMax ? undefined : `too many links from unknown members (limit ${guestsMax})`;
  }

  attach(id: NodeId, peers: readonly NodeId[], listener: TransportListener): TransportPort {
    if (id !== this.#options.id) {
      throw new ConsensusError(
        "invalid-options",
        `the transport of member ${this.#options.id} cannot be attached to member ${id}`,
      );
    }
    this.#listener = listener;
    this.setPeers(peers);
    return this;
  }

  setPeers(peers: readonly NodeId[]): void {
    this.#peers = new Set(peers);
    for (const [peer, dialing] of this.#dialing) {
      if (this.#peers.has(peer)) continue;
      dialing.abort();
      this.#dialing.delete(peer);
    }
    for (const [peer, { link }] of this.#links) if (!this.#peers.has(peer)) link.close();
    for (const peer of peers) if (!this.#dialing.has(peer)) void this.#keep(peer);
  }

  send(peer: NodeId, wanted: LinkId | undefined, message: ReplicaMessage): void {
    const current = this.#links.get(peer);
    if (current === undefined || (wanted !== undefined && wanted !== current.id)) return;
    if (current.version < wireVersion && current.version < oldestVersionFor(message)) {
      // Without `handOver`, the members elect the next leader. Without greetings, the ensemble stores no history id.
      if (message.kind === "handOver" || message.kind === "greeting") return;
      // The peer would misunderstand the message. The others continue without it, and it can join again once it is
      // upgraded.
      const reason = new LinkError(
        "wrong-version",
        `member ${peer} does not support ${message.kind} messages; upgrade it`,
      );
      queueMicrotask(() => current.link.destroy(reason));
      return;
    }
    if (current.outbox.backlogBytes > this.#unsentBytesMax) {
      const reason = new LinkError(
        "overflow",
        `send buffer overflow: more than ${this.#unsentBytesMax} unsent bytes for member ${peer}`,
      );
      queueMicrotask(() => current.link.destroy(reason));
      return;
    }
    current.outbox.send(message);
  }

  setPaused(peer: NodeId, isPaused: boolean): void {
    this.#links.get(peer)?.link.setPaused?.(isPaused);
  }

  writable(peer: NodeId): Promise<void> | undefined {
    return this.#links.get(peer)?.outbox.writable();
  }

  async close(): Promise<void> {
    this.#listener = undefined;
    for (const dialing of this.#dialing.values()) dialing.abort();
    for (const { link } of this.#links.values()) link.close();
    this.#links.clear();
    for (const stream of this.#channels) stream.destroy();
    await this.#server?.close();
  }

  async #keep(peer: NodeId): Promise<void> {
    const dialing = new AbortController();
    const { signal } = dialing;
    this.#dialing.set(peer, dialing);
    const { addressOf } = this.#options;
    const address = (): MemberAddress => addressOf(peer) ?? { host: "127.0.0.1", port: 0 };
    const isLarger = peer > this.#options.id;
    await keepDialing(
      address,
      this.#linkOptions,
      {
        ...(isLarger ? { mayDial: () => !this.#links.has(peer), firstMs: patienceMs, retryMsMin: patienceMs } : {}),
        onLink: (link) => this.#add(peer, link),
        onFailure: ({ code, message }) => this.#report({ peer, code, message }),
      },
      signal,
    );
  }

  /**
   * Uses a link until it ends. A new link replaces the old one of the same peer, because the peer has given that one
   * up.
   */
  async #add(peer: NodeId, link: Link): Promise<void> {
    const listener = this.#listener;
    if (listener === undefined || Number(link.peer.node) !== peer) {
      link.destroy();
      return;
    }
    this.#links.get(peer)?.link.destroy(new LinkError("closed", "the member has opened a new link"));
    this.#linkCount += 1;
    const version = Math.min(this.#linkOptions.identity.version, link.peer.version);
    const current: OpenLink = { link, id: this.#linkCount, version, outbox: new LinkOutbox(link) };
    const joiner = new FragmentJoiner(this.#messageBytesMax);
    this.#links.set(peer, current);
    const isCurrent = (): boolean => this.#links.get(peer) === current;
    await new Promise<void>((resolve) => {
      link.listen({
        frame: (frame) => {
          if (!isCurrent()) return;
          const bytes = joiner.add(frame);
          if (bytes !== undefined) listener.message(peer, current.id, decodeMessage(bytes));
          else listener.receiving?.(peer, current.id);
        },
        drained: () => current.outbox.drained(),
        down: ({ code, message }) => {
          current.outbox.end();
          resolve();
          if (!isCurrent()) return;
          this.#links.delete(peer);
          this.#report({ peer, code, message });
          listener.linkDown(peer, current.id);
        },
      });
      listener.linkUp(peer, current.id);
    });
  }

  #report(problem: LinkProblem): void {
    if (this.#listener !== undefined) runGuarded(() => this.#options.onProblem?.(problem));
  }
}

function pem(value: string | Uint8Array): Buffer | string {
  return typeof value === "string" ? value : Buffer.from(value);
}
