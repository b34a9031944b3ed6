import { formatAddress } from "@tutti/stdx";
import { type Requests, requests } from "../protocol/requests.ts";
import { closedError, TopicsError } from "../topics-error.ts";
import { callOver, type Dial, type ServerNode, type Wire } from "./wire.ts";

/** The newest versions that the client uses. They name topics, and have the first protocol of transactions. */
const versionsMax = {
  produce: 9,
  fetch: 12,
  listOffsets: 6,
  metadata: 12,
  offsetCommit: 8,
  offsetFetch: 7,
  findCoordinator: 3,
  joinGroup: 7,
  heartbeat: 4,
  leaveGroup: 4,
  syncGroup: 4,
  createTopics: 7,
  deleteTopics: 5,
  initProducer: 4,
  addPartitions: 3,
  addOffsets: 3,
  endTransaction: 3,
  commitInTransaction: 3,
  describeConfigs: 4,
  alterConfigs: 1,
  createPartitions: 3,
} as const;

export type ClientRequest = keyof typeof versionsMax;

/** Time for a response, after which the server counts as lost. */
export const responseMsMax = 15_000;
const greetingMsMax = 5000;

interface Connected {
  readonly wire: Wire;
  /** The newest version of each request that the server has, by key. */
  readonly versions: ReadonlyMap<number, number>;
}

/** One connection to each server, opened when needed. A request that waits blocks later ones, so each such user has its own set. */
export class ConnectionSet {
  readonly #dial: Dial;
  readonly #onClose: () => void;
  readonly #connections = new Map<string, Promise<Connected>>();
  #isClosed = false;

  constructor(dial: Dial, onClose: () => void) {
    this.#dial = dial;
    this.#onClose = onClose;
  }

  async call<N extends ClientRequest>(
    node: ServerNode,
    name: N,
    request: Requests[N][0],
    timeoutMs: number = responseMsMax,
  ): Promise<Requests[N][1]> {
    const { wire, versions } = await this.#connect(node);
    const { key, versions: served } = requests[name];
    const version = Math.min(versionsMax[name], versions.get(key) ?? -1);
    if (version < served[0])
      throw new TopicsError("request-failed", `${formatAddress(node)} does not support the request ${name}`);
    return callOver(wire, { name, version, request, timeoutMs });
  }

  async #connect(node: ServerNode): Promise<Connected> {
    if (this.#isClosed) throw closedError();
    const address = formatAddress(node);
    const known = this.#connections.get(address);
    const connecting = known ?? this.#open(node);
    this.#connections.set(address, connecting);
    const forget = (): void => {
      if (this.#connections.get(address) === connecting) this.#connections.delete(address);
    };
    const connected = await connecting.catch((thrown: unknown) => {
      forget();
      throw thrown;
    });
    if (connected.wire.isOpen) return connected;
    forget();
    if (known === undefined) throw new TopicsError("connection-lost", `${address} closed the connection`);
    return this.#connect(node);
  }

  async #open(node: ServerNode): Promise<Connected> {
    const wire = await this.#dial(node);
    try {
      const request = { software: "", softwareVersion: "", clusterId: null, nodeId: -1 };
      const answer = await callOver(wire, { name: "apiVersions", version: 0, request, timeoutMs: greetingMsMax });
      return { wire, versions: new Map(answer.requests.map(({ key, last }) => [key, last])) };
    } catch (thrown) {
      wire.close();
      throw thrown;
    }
  }

  /** Ends the requests in flight. Later ones connect again. */
  disconnect(): void {
    for (const connecting of this.#connections.values()) {
      connecting.then(
        ({ wire }) => wire.close(),
        () => undefined,
      );
    }
    this.#connections.clear();
  }

  close(): void {
    this.#isClosed = true;
    this.disconnect();
    this.#onClose();
  }
}
