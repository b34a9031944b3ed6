import {
  createFileDisk,
  createMemoryDisk,
  createMemoryNetwork,
  type Disk,
  majority,
  type Members,
  type Replica,
} from "@tutti/consensus";
import { join } from "node:path";
import { checkNumber, kinds } from "@tutti/stdx";
import { checkArguments } from "../../call-checks.ts";
import { CoordError, invalidOptions } from "../../coord-error.ts";
import { resolveServerOptions, type ServerOptions, checkServerOptions } from "../shared/server-options.ts";
import { startDurableNode } from "./start-durable-node.ts";
import type { CoordServer } from "./start-node.ts";

/** Options of all servers. The ensemble chooses their ports and directories. */
export interface EnsembleOptions extends Omit<ServerOptions, "port" | "dataDir"> {
  /**
   * Number of voting servers, default 3. Use an odd number, because an even one tolerates no more failures than the
   * next lower odd one.
   */
  readonly size?: number;
  /** Number of servers that serve reads and never vote, default 0. */
  readonly observers?: number;
  /** Directory with one subdirectory per server, `1` to `n`. Default: the data is in memory only. */
  readonly dataDir?: string;
}

/** One server of an embedded ensemble. It can be stopped, and started again on the same port with the same data. */
export interface EnsembleServer {
  /** Starts at 1. Observers come last. */
  readonly id: number;
  /** Address of this server alone, for `connect`. */
  readonly connectString: string;
  /** undefined while the server is stopped. */
  readonly server: CoordServer | undefined;
  /** Stops the server and keeps its data. */
  stop(): Promise<void>;
  /** Starts the server again, with its port and its data. */
  restart(): Promise<void>;
}

/** An ensemble whose servers run in this process. */
export interface Ensemble extends AsyncDisposable {
  /** The servers, in the order of their ids. */
  readonly servers: readonly EnsembleServer[];
  /** Addresses of all servers, for `connect`. */
  readonly connectString: string;
  /** Stops all servers. */
  close(): Promise<void>;
}

const sizeMax = 7;

/**
 * Starts an ensemble within this process. Its servers are linked in memory, and each has its own port. Resolves when
 * there is a leader and all servers serve clients.
 *
 * ```ts
 * import { startEnsemble } from "@tutti/coord/server";
 *
 * const ensemble = await startEnsemble({ size: 3 });
 * console.log(ensemble.connectString.split(",").length); // => 3
 * await ensemble.servers[0]?.stop(); // the other two have a quorum
 * await ensemble.servers[0]?.restart();
 * await ensemble.close();
 * ```
 */
export async function startEnsemble(options: EnsembleOptions = {}): Promise<Ensemble> {
  checkArguments("startEnsemble", arguments, 1);
  options ??= {};
  const { size = 3, observers = 0, dataDir, signal, ...rest } = options;
  checkServerOptions("startEnsemble", options, { size, observers });
  checkNumber("size", size, kinds.count(1, sizeMax), invalidOptions);
  checkNumber("observers", observers, kinds.count(), invalidOptions);
  const ids = Array.from({ length: size + observers }, (_, index) => index + 1);
  const members: Members = { voters: ids.slice(0, size), observers: ids.slice(size) };
  const network = createMemoryNetwork();
  const servers = ids.map((id) => {
    const storage = dataDir === undefined ? createMemoryDisk() : createFileDisk(join(dataDir, String(id)));
    return new EmbeddedServer({ id, members, storage, transport: network.transport, options: rest });
  });
  const close = async (): Promise<void> => {
    signal?.removeEventListener("abort", onAbort);
    await Promise.all(servers.map((server) => server.stop()));
  };
  const onAbort = (): void => void close();
  signal?.addEventListener("abort", onAbort, { once: true });
  try {
    const starts = servers.map((server) => server.restart());
    // If one start fails, `close` must find the other servers.
    await Promise.allSettled(starts);
    await Promise.all(starts);
    checkDamage(servers.flatMap(({ replica }) => replica ?? []));
    for (const server of servers) await server.server?.serving;
    if (signal?.aborted === true) throw new CoordError("aborted", "the signal was aborted", { cause: signal.reason });
  } catch (thrown) {
    await close();
    throw thrown;
  }
  return {
    servers,
    connectString: servers.map((server) => server.connectString).join(","),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Throws if damage has left no quorum. All servers are in this process, so they would wait forever. */
function checkDamage(replicas: readonly Replica[]): void {
  const all = replicas.map((replica) => ({ ...replica.status(), voters: replica.config().voters }));
  const damaged = all.filter(({ recovery }) => recovery.damage !== undefined);
  const withVote = new Set(all.filter(({ voting }) => voting).map(({ id }) => id));
  if (damaged.length === 0 || all.some(({ voters }) => majority(voters).isQuorum(withVote))) return;
  const problems = damaged.map(({ id, recovery }) => `server ${id}: ${recovery.damage}`).join("; ");
  const remedy = "restore a backup, or see tutti-coord recover --help; to start empty on purpose, remove dataDir";
  throw new CoordError("storage-damaged", `too many servers are damaged to elect a leader: ${problems}; ${remedy}`);
}

interface EmbeddedServerParts {
  readonly id: number;
  readonly members: Members;
  readonly storage: Disk;
  readonly transport: ReturnType<typeof createMemoryNetwork>["transport"];
  readonly options: Omit<ServerOptions, "port" | "dataDir" | "signal">;
}

class EmbeddedServer implements EnsembleServer {
  readonly id: number;
  readonly #parts: EmbeddedServerParts;
  #port = 0;
  #server: CoordServer | undefined;
  #replica: Replica | undefined;
  connectString = "";

  constructor(parts: EmbeddedServerParts) {
    this.id = parts.id;
    this.#parts = parts;
  }

  get server(): CoordServer | undefined {
    return this.#server;
  }

  get replica(): Replica | undefined {
    return this.#replica;
  }

  async restart(): Promise<void> {
    if (this.#server !== undefined) return;
    const { options, ...membership } = this.#parts;
    const resolved = resolveServerOptions({ ...options, port: this.#port, ...this.#securePort() });
    const onReplica = (replica: Replica): void => void (this.#replica = replica);
    const server = await startDurableNode(resolved, (start) => start({ ...membership, onReplica, bootstrap: false }));
    this.#server = server;
    this.#port = server.address.port;
    this.connectString = server.connectString;
  }

  /** Without a plain port, clients know the address of the TLS port, so a restart keeps that one. */
  #securePort(): Pick<ServerOptions, "tls"> {
    const { tls } = this.#parts.options;
    if (tls === undefined || tls.isOnly === false) return {};
    return { tls: { ...tls, isOnly: true, port: this.#port === 0 ? (tls.port ?? 0) : this.#port } };
  }

  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    this.#replica = undefined;
    await server?.close();
  }
}
