import type { LinkProblem, ReplicaStatus, Transport } from "@tutti/consensus";
import type { EnsembleConfig } from "../core/ensemble-config.ts";

const newHint =
  ". This server has no data: a new ensemble waits for all its voting servers, so start them together " +
  "(with startMember, bootstrap: true lets a quorum start)";
const dataHint =
  ". All are connected: if only some have data, those without it get no vote. If the data comes from a server that " +
  "was alone, start that server once without server.N lines and without myid; if a quorum has lost its data, restore a backup";

/** Describes, for people, why a server has no leader. */
export class WaitReport {
  readonly #id: number;
  readonly #serversOf: () => EnsembleConfig;
  readonly #linked = new Set<number>();
  readonly #problems = new Map<number, string>();

  constructor(id: number, serversOf: () => EnsembleConfig) {
    this.#id = id;
    this.#serversOf = serversOf;
  }

  failed({ peer, message }: LinkProblem): void {
    if (peer !== undefined) this.#problems.set(peer, message);
  }

  /** Returns the same transport, and remembers which servers have a link. */
  watch(transport: Transport): Transport {
    return {
      ...(transport.cluster !== undefined && { cluster: transport.cluster }),
      attach: (id, peers, listener) =>
        transport.attach(id, peers, {
          linkUp: (peer, link) => {
            this.#linked.add(peer);
            this.#problems.delete(peer);
            listener.linkUp(peer, link);
          },
          linkDown: (peer, link) => {
            this.#linked.delete(peer);
            listener.linkDown(peer, link);
          },
          message: (peer, link, message) => listener.message(peer, link, message),
          receiving: (peer, link) => listener.receiving?.(peer, link),
        }),
    };
  }

  /** Says for whom the server waits and why, in one line. */
  explain({ role, isRemoved, acceptedEpoch, voting, logged, durable }: ReplicaStatus): string {
    if (isRemoved)
      return "no leader: this server was removed from the ensemble; stop it, or add it again with reconfig";
    if (role === "leading") return "no leader: this server is elected, and waits for a quorum to catch up";
    if (role !== "looking") return "not serving yet: this server is catching up with the leader";
    const servers = this.#serversOf();
    const voters = [...servers.values()].filter(({ isObserver }) => !isObserver).length;
    const others = [...servers.values()].filter(({ id }) => id !== this.#id);
    const parts = others.map(({ id, host, port }) => {
      if (this.#linked.has(id)) return `server ${id} is connected`;
      return `server ${id} at ${host}:${port} is not connected (${this.#problems.get(id) ?? "no response yet"})`;
    });
    let hint = "";
    if (durable < logged) hint = ". This server waits for its disk";
    else if (!others.every(({ id }) => this.#linked.has(id))) {
      if (acceptedEpoch === 0 && !voting) hint = newHint;
    } else hint = dataHint;
    return `no leader: ${Math.floor(voters / 2) + 1} of ${voters} voting servers must agree. ${parts.join("; ")}${hint}`;
  }
}
