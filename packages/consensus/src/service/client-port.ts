import { type Link, LinkError } from "@tutti/link";
import { connectionsWithin, readFileLimit } from "@tutti/stdx/server";
import type { GuestDoor } from "../node/tcp-options.ts";
import type { Logger } from "../ports/logger.ts";
import { clientIdentity, encodeFrame, headBytes, type MemberStatus, partBytesMax } from "../wire/client-frames.ts";
import { encodeJson } from "../wire/json-bytes.ts";
import type { ChangeLog } from "./change-log.ts";
import { ClientLink, type PortLimits, type ServedMember, unsentBytesMax } from "./client-link.ts";

export interface PortSettings {
  readonly id: number;
  readonly cluster: string | undefined;
  readonly secret: Uint8Array | undefined;
  readonly acceptedSecret: Uint8Array | undefined;
  /** False if the port is protected, but has no secret for clients. */
  readonly isOpen: boolean;
  readonly clientsMax: number;
  readonly requestBytesMax: number;
  readonly queryNames: readonly string[];
  readonly changes: ChangeLog;
  readonly limits: PortLimits;
  readonly logger: Logger | undefined;
}

interface RunningMember extends Pick<ServedMember, "replica" | "companion"> {
  readonly status: () => MemberStatus;
}

export const portLimits: PortLimits = {
  openBytesMax: 256 * 1024 * 1024,
  heldBytesMax: 192 * 1024 * 1024,
  allReadersMax: 1_000_000,
};

/** Clients get a changed position at this interval, so that a call after a pause names a recent one. */
const reviewMs = 500;
const clientPattern = /^[\da-f]{16}$/;

/** Accepts the clients of a member on its port for links, and keeps them informed. */
export class ClientPort {
  readonly door: GuestDoor;
  readonly load: ServedMember["load"] = { openBytes: 0, readerCount: 0, counts: {} };
  readonly #settings: PortSettings;
  readonly #links = new Set<ClientLink>();
  #sleeping = new Set<ClientLink>();
  #served: ServedMember | undefined;
  #problem: string | undefined;
  #announced = { text: "", position: 0n, frame: new Uint8Array(0) as Uint8Array };
  #nextBarrier: Promise<void> | undefined;
  #stopReviews: () => void = () => undefined;

  constructor(settings: PortSettings) {
    this.#settings = settings;
    const { id, cluster, secret, acceptedSecret, requestBytesMax } = settings;
    const clientsMax = Math.min(settings.clientsMax, connectionsWithin(readFileLimit()));
    const frameBytesMax = headBytes + Math.max(requestBytesMax, partBytesMax);
    this.door = {
      options: { identity: clientIdentity(String(id), cluster), secret, acceptedSecret, frameBytesMax, unsentBytesMax },
      admit: () => {
        if (!settings.isOpen)
          return new LinkError("wrong-secret", `member ${id} accepts no clients; start it with clientSecret`);
        if (this.#served === undefined) return `member ${id} is starting or closing`;
        return this.#links.size < clientsMax ? undefined : `member ${id} has its limit of ${clientsMax} clients`;
      },
      onLink: (link) => this.#add(link),
    };
  }

  get clientCount(): number {
    return this.#links.size;
  }

  open(member: RunningMember): void {
    const { replica, companion } = member;
    const { changes, queryNames, requestBytesMax, limits } = this.#settings;
    this.#served = {
      replica,
      companion,
      changes,
      queryNames,
      requestBytesMax,
      limits,
      load: this.load,
      problem: () => this.#problem,
      // The requests of one packet share a round of the quorum. A request never joins a round that has begun.
      barrier: () =>
        (this.#nextBarrier ??= Promise.resolve().then(() => {
          this.#nextBarrier = undefined;
          return replica.read(() => undefined);
        })),
      shed: () => this.#shed(),
      wakeAtChange: (link) => void this.#sleeping.add(link),
    };
    changes.onChange = () => this.#wake();
    const review = (): void => this.#review(member);
    for (const event of ["leader", "role", "members", "removed"] as const) replica.events.on(event, review);
    // The first entries of a restored ensemble have its first mark.
    replica.events.on("commit", () => (this.#problem !== undefined || this.#announced.position === 0n) && review());
    this.#stopReviews = companion.host.clock.every(reviewMs, review);
    review();
  }

  close(): void {
    this.#served = undefined;
    this.#stopReviews();
    for (const link of this.#links) link.close();
  }

  #add(link: Link): void {
    if (this.#served === undefined || !clientPattern.test(link.peer.node)) return link.destroy();
    const client = new ClientLink(link, this.#served, (ended, problem) => {
      this.#links.delete(ended);
      this.#sleeping.delete(ended);
      if (problem !== undefined) this.#settings.logger?.info(`closed the connection of the client at ${problem}`);
    });
    this.#links.add(client);
    client.sendStatus(this.#announced.frame);
  }

  #shed(): void {
    const holders = [...this.#links].filter(({ heldBytes }) => heldBytes > 0);
    let excessBytes = holders.reduce((sum, { heldBytes }) => sum + heldBytes, 0) - this.#settings.limits.heldBytesMax;
    if (excessBytes <= 0) return;
    // The largest goes first, so a result that is partly sent still arrives. The client repeats its requests.
    for (const link of holders.toSorted((left, right) => left.heldBytes - right.heldBytes).toReversed()) {
      if (excessBytes <= 0) return;
      excessBytes -= link.heldBytes;
      link.close();
    }
  }

  /** Responds after the batch of entries that is being applied. */
  #wake(): void {
    const links = this.#sleeping;
    if (links.size === 0) return;
    this.#sleeping = new Set();
    queueMicrotask(() => links.forEach((link) => this.#links.has(link) && link.pushChanges()));
  }

  #review({ status, companion }: RunningMember): void {
    const current = status();
    const text = JSON.stringify(current);
    const { position } = companion.machine;
    const isNews = text !== this.#announced.text || position !== this.#announced.position;
    this.#problem = current.problem;
    if (isNews)
      this.#announced = { text, position, frame: encodeFrame({ kind: "status", position, body: encodeJson(current) }) };
    for (const link of this.#links) {
      if (isNews) link.sendStatus(this.#announced.frame);
      // A link reports no drain if its last write was small.
      link.flush();
    }
    this.#shed();
  }
}
