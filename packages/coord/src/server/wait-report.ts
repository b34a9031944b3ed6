import type { LinkProblem, Transport } from "@tutti/consensus";
import type { EnsembleConfig } from "../core/ensemble-config.ts";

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
        }),
    };
  }

  /** Says for whom the server waits and why, in one line. */
  toString(): string {
    const servers = this.#serversOf();
    const voters = [...servers.values()].filter(({ isObserver }) => !isObserver).length;
    const others = [...servers.values()].filter(({ id }) => id !== this.#id);
    const parts = others.map(({ id, host, port }) => {
      if (this.#linked.has(id)) return `server ${id} is connected`;
      return `server ${id} at ${host}:${port} is not connected (${this.#problems.get(id) ?? "no response yet"})`;
    });
    const hint = others.every(({ id }) => this.#linked.has(id))
      ? ". All are connected: if only some have data, those without it get no vote. If the data comes from a server that " +
        "was alone, start that server once without server.N lines and without myid; otherwise restore a backup"
      : "";
    return `no leader: ${Math.floor(voters / 2) + 1} of ${voters} voting servers must agree. ${parts.join("; ")}${hint}`;
  }
}
