import { kinds, type OptionNames } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import type { LoggedConfiguration, Members } from "../../core/configuration.ts";
import type { NodeId } from "../../core/entry.ts";
import type { CoreStatus } from "../../core/replica-core.ts";
import { createElectorates } from "./electorates.ts";
import { machineFaults } from "./machine-faults.ts";
import { createNemesis, type FaultCounts, type Nemesis } from "./nemesis.ts";
import { SimVictim, type VictimOptions } from "./sim-victim.ts";
import type { SimProcess } from "../sim-process.ts";
import type { SimWorld } from "../sim-world.ts";

const optionNames: OptionNames<TormentOptions> = {
  world: true,
  members: true,
  endMs: true,
  statusOf: kinds.callback,
  onFault: kinds.callback,
  losesFiles: kinds.flag,
};

/** Options of {@link createTorment}. */
export interface TormentOptions {
  /** The world that gets the faults. */
  readonly world: SimWorld;
  /** Members of the ensemble. They must not change during the run. */
  readonly members: Members;
  /** Returns the status of the replica on a machine; undefined if none runs there. */
  readonly statusOf: (id: NodeId) => CoreStatus | undefined;
  /** Virtual time after which no new fault starts. */
  readonly endMs: number;
  /** Also deletes and truncates the files of a replica, singly or all of a kind. Default false. */
  readonly losesFiles?: boolean;
  /** Called for each fault with the affected machine, for traces. */
  readonly onFault?: (kind: string, id: NodeId) => void;
}

/** Random faults for an ensemble in your own simulated world. */
export interface Torment {
  /** Number of faults by kind. */
  readonly counts: FaultCounts;
  /** Number of faults by state of the replica and kind, such as `leading synchronization × crash`. */
  readonly marks: FaultCounts;
  /** Starts to inject faults. */
  start(): void;
  /** Ends a process and starts it again. Call it when a disk error has stopped its replica. */
  restartSoon(process: SimProcess): void;
  /**
   * Ends all faults on a set of machines that is large enough to continue, and starts them. Returns this set. The
   * others stay broken, and continue to crash and restart.
   */
  heal(): readonly NodeId[];
}

/**
 * Creates random faults. Their kinds and intensity depend on the seed of the world. Disks are wiped and damaged only as
 * long as a majority has good copies.
 *
 * ```ts
 * import { openReplica, zab, type Replica } from "@tutti/consensus";
 * import { createSimWorld, createTorment } from "@tutti/consensus/sim";
 *
 * const members = { voters: [1, 2, 3], observers: [] };
 * const replicas = new Map<number, Replica>();
 * const world = createSimWorld({
 *   seed: 7,
 *   ids: members.voters,
 *   main: async (process) => {
 *     const { id, storage, transport, clock } = process;
 *     const machine = { apply: () => Uint8Array.of(1), *snapshot() {}, restore: () => {} };
 *     replicas.delete(id);
 *     try {
 *       const replica = await openReplica({ id, members, protocol: zab(), machine, storage, transport, clock });
 *       replicas.set(id, replica);
 *       await replica.stopped;
 *     } catch {
 *       // The disk failed before it was open.
 *     }
 *     torment.restartSoon(process);
 *   },
 * });
 * const statusOf = (id: number) => (world.host(id).isUp ? replicas.get(id)?.status() : undefined);
 * const torment = createTorment({ world, members, statusOf, endMs: 2000 });
 * for (const id of world.ids) world.start(id);
 * torment.start();
 * await world.run(2000);
 * const healed = torment.heal();
 * const serve = () => healed.every((id) => statusOf(id)?.phase === "broadcast");
 * console.log(await world.run(10_000, serve), Object.keys(torment.counts).length > 0); // => true true
 * ```
 */
export function createTorment(options: TormentOptions): Torment {
  checkOptions("createTorment", options, optionNames);
  const { world, members, endMs, onFault } = options;
  const nodes = new Map(
    world.ids.map((id) => [
      id,
      new Tormented({ id, world, chance: world.chance(100 + id), statusOf: options.statusOf }),
    ]),
  );
  const configuration: LoggedConfiguration = { ...members, outgoing: undefined, position: 0n };
  const checker = { configurations: [configuration] };
  const electorates = createElectorates({ checker, nodes, initialVoters: members.voters });
  const mayWipe = (id: NodeId): boolean => electorates.mayWipe(id);
  const nemesis: Nemesis = createNemesis({
    queue: world.queue,
    network: world.network,
    nodes,
    mayWipe,
    hooks: { wrote: () => undefined },
    chance: world.chance(4),
    isOver: () => world.nowMs >= endMs,
    further: machineFaults({ world, nodes, mayDamage: mayWipe, losesFiles: options.losesFiles === true }),
    ...(onFault === undefined ? {} : { onFault }),
  });
  const lookAtDisks = (): void => {
    world.after(25, async () => {
      for (const node of nodes.values()) await node.lookAtDisk();
      lookAtDisks();
    });
  };
  return {
    counts: nemesis.counts,
    marks: nemesis.marks,
    start: () => {
      lookAtDisks();
      nemesis.start();
    },
    restartSoon: ({ id, isAlive }) => {
      if (isAlive) nodes.get(id)?.stoppedByDisk();
    },
    heal: () => {
      const core = electorates.chooseCore(world.chance(6));
      nemesis.heal(core);
      return core;
    },
  };
}

class Tormented extends SimVictim {
  readonly #statusOf: TormentOptions["statusOf"];

  constructor(options: VictimOptions & Pick<TormentOptions, "statusOf">) {
    super(options);
    this.#statusOf = options.statusOf;
  }

  override get status(): CoreStatus | undefined {
    return this.#statusOf(this.id);
  }

  override ended(): void {
    // The owner of the replica sees that its process is no longer alive.
  }
}
