import type { LinkId } from "../core/effects.ts";
import type { NodeId } from "../core/entry.ts";
import type { ReplicaMessage } from "../core/messages.ts";
import type { Transport, TransportListener, TransportPort } from "../ports/transport.ts";
import { encodeJson } from "../wire/json-bytes.ts";
import { conflictBetween, decodeGreeting, type Greeting, isFounder } from "./greeting.ts";
import type { IdentityStore } from "./identity-store.ts";

export interface GateParts {
  readonly transport: Transport;
  readonly identity: IdentityStore;
  /** Returns the current greeting of this member. */
  readonly greet: () => Greeting;
  readonly warn: (message: string) => void;
  /** Called when a greeting arrives, or its link ends. */
  readonly onGreetings: () => void;
  readonly onNote: (from: NodeId, note: Uint8Array) => void;
}

interface Peer {
  readonly link: LinkId;
  /** undefined: none has arrived. */
  greeting: Greeting | undefined;
  /** The reason for a rejection, which lasts as long as the link. */
  conflict: string | undefined;
}

/** The first byte of a note, which is sent as a greeting. No JSON begins with it. */
const noteMark = 0;
const tokensMax = 1024;

/**
 * A transport that hides members with another history from the protocol.
 *
 * A greeting precedes all other messages of a link, so it is checked before any vote. The link to a rejected member
 * stays open, so that the member does not connect again and again.
 */
export class HistoryGate implements Transport {
  readonly #parts: GateParts;
  readonly #peers: Map<NodeId, Peer> = new Map<NodeId, Peer>();
  #port: TransportPort | undefined;
  #listener: TransportListener | undefined;
  #hasHistory = false;

  constructor(parts: GateParts) {
    this.#parts = parts;
  }

  /** The greetings of the linked members that are not rejected. */
  get greetings(): ReadonlyMap<NodeId, Greeting> {
    return this.#collect(({ greeting, conflict }) => (conflict === undefined ? greeting : undefined));
  }

  /** The linked members that are rejected, with the reasons. */
  get rejections(): ReadonlyMap<NodeId, string> {
    return this.#collect(({ conflict }) => conflict);
  }

  /** The linked members whose messages pass. */
  get admitted(): readonly NodeId[] {
    return [...this.greetings.keys()];
  }

  /** Returns the greeting of a linked member, rejected or not; undefined if there is none. */
  greetingOf(id: NodeId): Greeting | undefined {
    return this.#peers.get(id)?.greeting;
  }

  #collect<Value>(pick: (peer: Peer, id: NodeId) => Value | undefined): ReadonlyMap<NodeId, Value> {
    const picked = new Map<NodeId, Value>();
    for (const [id, peer] of this.#peers) {
      const value = pick(peer, id);
      if (value !== undefined) picked.set(id, value);
    }
    return picked;
  }

  attach(ownId: NodeId, peers: readonly NodeId[], listener: TransportListener): TransportPort {
    this.#listener = listener;
    this.#port = this.#parts.transport.attach(ownId, peers, {
      linkUp: (id, link) => {
        const { conflict } = this.#peerOn(id, link);
        this.#send(id, link, this.#parts.greet());
        if (conflict === undefined) listener.linkUp(id, link);
      },
      linkDown: (id, link) => {
        if (this.#peers.get(id)?.link === link) this.#peers.delete(id);
        this.#parts.onGreetings();
        listener.linkDown(id, link);
      },
      message: (id, link, message) => {
        if (message.kind === "greeting") this.#onGreeting(id, link, message.bytes);
        else if (this.#passes(id, message)) listener.message(id, link, message);
      },
      receiving: (id, link) => listener.receiving?.(id, link),
    });
    this.announce();
    return this.#port;
  }

  /** Sends the current greeting to all peers, and checks theirs against it. */
  announce(): void {
    const own = this.#parts.greet();
    this.#hasHistory = own.history !== undefined;
    if (own.history !== undefined) this.#port?.setHistory?.(own.history.id);
    for (const [id, { link }] of this.#peers) this.#send(id, link, own);
    for (const [id, peer] of this.#peers) this.#check(id, peer, own);
  }

  /** Sends bytes past the protocol. Resolves when the link can take more. */
  sendNote(id: NodeId, note: Uint8Array): Promise<void> | undefined {
    const peer = this.#peers.get(id);
    if (peer === undefined) return undefined;
    this.#port?.send(id, peer.link, { kind: "greeting", bytes: Buffer.concat([Uint8Array.of(noteMark), note]) });
    return this.#port?.writable?.(id);
  }

  #peerOn(id: NodeId, link: LinkId): Peer {
    const known = this.#peers.get(id);
    if (known?.link === link) return known;
    const peer: Peer = { link, greeting: undefined, conflict: undefined };
    this.#peers.set(id, peer);
    return peer;
  }

  #send(id: NodeId, link: LinkId, greeting: Greeting): void {
    this.#port?.send(id, link, { kind: "greeting", bytes: encodeJson(greeting) });
  }

  #onGreeting(id: NodeId, link: LinkId, bytes: Uint8Array): void {
    if (bytes[0] === noteMark) {
      if (this.greetings.has(id)) this.#parts.onNote(id, bytes.subarray(1));
      return;
    }
    const greeting = decodeGreeting(bytes);
    if (greeting === undefined) return;
    const peer = Object.assign(this.#peerOn(id, link), { greeting });
    this.#parts.onGreetings();
    const own = this.#parts.greet();
    if (!this.#check(id, peer, own) || own.history !== undefined) return;
    if (isFounder(own, greeting)) return this.#change({ history: greeting.history });
    if (greeting.history !== undefined) return;
    const tokens = [...new Set([...own.tokens, ...greeting.tokens])].slice(0, tokensMax);
    const isUpgrade = own.isUpgrade || greeting.isUpgrade;
    if (tokens.length > own.tokens.length || isUpgrade !== own.isUpgrade) this.#change({ tokens, isUpgrade });
  }

  /** Rejects a peer whose greeting conflicts with the own one. Returns false if it is rejected. */
  #check(id: NodeId, peer: Peer, own: Greeting): boolean {
    if (peer.conflict !== undefined) return false;
    peer.conflict = peer.greeting && conflictBetween(own, peer.greeting, id);
    if (peer.conflict === undefined) return true;
    this.#parts.warn(peer.conflict);
    // The peer may need the latest greeting to see the conflict.
    this.#send(id, peer.link, own);
    this.#listener?.linkDown(id, peer.link);
    return false;
  }

  #passes(id: NodeId, { kind }: ReplicaMessage): boolean {
    const peer = this.#peers.get(id);
    if (peer?.greeting === undefined || peer.conflict !== undefined) return false;
    const { greeting } = peer;
    if (this.#hasHistory || greeting.history === undefined) return true;
    if (!this.#check(id, peer, this.#parts.greet())) return false;
    // A blank directory joins the history of its first leader, and not that of the first member that it meets.
    if (kind !== "notification" && kind !== "heartbeat") this.#change({ history: greeting.history });
    return true;
  }

  #change(change: Parameters<IdentityStore["change"]>[0]): void {
    this.#parts.identity.change(change);
    this.announce();
  }
}
