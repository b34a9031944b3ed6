import { kinds, showValue, type OptionNames } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import type { ReplicaMessage } from "../core/messages.ts";
import type { NodeId } from "../core/entry.ts";
import type { Members } from "../core/configuration.ts";
import type { LeaderHooks, RecoveredState, ReplicaCore } from "../core/replica-core.ts";
import { ballotMemberMax } from "../core/paxos/ballot-number.ts";
import { createPaxosCore } from "../core/paxos/paxos-core.ts";
import { createSlotPaxosCore } from "../core/slot-paxos/slot-paxos-core.ts";
import { slotPaxosDefaults, type SlotPaxosOptions } from "../core/slot-paxos/slot-paxos-options.ts";
import { createZabCore } from "../core/zab/zab-core.ts";
import { zabDefaults, type ZabOptions } from "../core/zab/zab-options.ts";
import { ConsensusError } from "../consensus-error.ts";

/** Arguments for a protocol when a replica opens. */
export interface ProtocolContext {
  /** Number of this member. */
  readonly id: NodeId;
  /** The members that the ensemble started with. */
  readonly members: Members;
  /** The log and the epochs that were read from the disk. */
  readonly recovered: RecoveredState;
  /** Callbacks with which a leader prepares requests. */
  readonly hooks: LeaderHooks;
}

/** A consensus protocol and its capabilities. */
export interface Protocol {
  /** Name of the protocol. */
  readonly name: string;
  /** Guarantees and limits of the protocol. */
  readonly capabilities: {
    /**
     * True if transactions of one leader are applied in the order in which it prepared them, without gaps.
     *
     * False if a change of leader may lose one of them and still apply later ones of the same leader. The `prepare` of
     * a state machine must then not rely on transactions that are not applied yet.
     */
    readonly primaryOrder: boolean;
    /** The largest member number. */
    readonly memberMax: number;
  };
  /**
   * Number of recovered entries that the protocol wants although the snapshot covers them. Default: all.
   * @internal
   */
  readonly retainedEntriesMax?: number;
  /** Creates the protocol's state for one replica. `openReplica` calls it. */
  create(context: ProtocolContext): ReplicaCore<ReplicaMessage>;
}

/** The names of the options. `parseSettings` checks their numbers. */
export const zabNames: OptionNames<ZabOptions> = { ...zabDefaults, quorum: kinds.callback };

/**
 * ZAB, the protocol of Apache ZooKeeper, with its own message format. Times are in ticks of the replica.
 *
 * ```ts
 * import { zab } from "@tutti/consensus";
 *
 * console.log(zab().capabilities.primaryOrder); // => true
 * ```
 */
export function zab(options: Partial<ZabOptions> = {}): Protocol {
  checkArguments("zab", arguments, 1);
  checkOptions("zab", options, zabNames);
  const settings = parseSettings(options);
  return {
    name: "zab",
    retainedEntriesMax: settings.retainedEntriesMax,
    capabilities: { primaryOrder: true, memberMax: Number.MAX_SAFE_INTEGER },
    create: (context) => {
      refuseSlots(context, "zab");
      return createZabCore({ ...context, zab: settings });
    },
  };
}

/**
 * Multi-Paxos over a whole log. Like ZAB, it has primary order.
 *
 * It differs in who may lead: any member that a quorum answers. If links fail in one direction or only between some
 * members, it finds a leader where ZAB may elect a member that others cannot reach. In return, a new leader may have to
 * fetch a history first. Member numbers go up to 255.
 *
 * ```ts
 * import { paxos, zab } from "@tutti/consensus";
 *
 * console.log(paxos({ pingTicks: 2 }).name, zab().name); // => paxos zab
 * ```
 */
export function paxos(options: Partial<ZabOptions> = {}): Protocol {
  checkArguments("paxos", arguments, 1);
  checkOptions("paxos", options, zabNames);
  const settings = parseSettings(options);
  return {
    name: "paxos",
    retainedEntriesMax: settings.retainedEntriesMax,
    capabilities: { primaryOrder: true, memberMax: ballotMemberMax },
    create: (context) => {
      refuseSlots(context, "paxos");
      return createPaxosCore({ ...context, zab: settings });
    },
  };
}

/**
 * Multi-Paxos with one instance of Paxos for each slot, as in the papers. Slots are accepted and chosen in any order. A
 * new leader fills slots without a value with no-ops, and is elected as in `paxos()`. Member numbers go up to 255.
 * Positions are slots: 1, 2, 3 …
 *
 * All replicas apply the same transactions in the same order. Those of one leader keep its order, and none of an
 * earlier leader follows one of a later. But if a leader fails, one of its transactions may be lost and the next one
 * applied. So there is no primary order, and `@tutti/coord` refuses this protocol.
 *
 * ```ts
 * import { slotPaxos } from "@tutti/consensus";
 *
 * const { name, capabilities } = slotPaxos({ pingTicks: 2 });
 * console.log(name, capabilities.primaryOrder); // => slot-paxos false
 * ```
 */
export function slotPaxos(options: Partial<SlotPaxosOptions> = {}): Protocol {
  checkArguments("slotPaxos", arguments, 1);
  checkOptions("slotPaxos", options, { ...slotPaxosDefaults, quorum: kinds.callback });
  const settings: SlotPaxosOptions = { ...slotPaxosDefaults, ...options };
  const problems = problemsOf(settings);
  if (problems.length > 0) throw new ConsensusError("invalid-options", problems.join("; "));
  return {
    name: "slot-paxos",
    capabilities: { primaryOrder: false, memberMax: ballotMemberMax },
    create: (context) => {
      if (context.recovered.log.entries.length > 0) {
        throw new ConsensusError(
          "storage-foreign",
          "the directory contains the log of another protocol, not of slot-paxos",
        );
      }
      return createSlotPaxosCore({ ...context, slotPaxos: settings });
    },
  };
}

function refuseSlots({ recovered }: ProtocolContext, name: string): void {
  if (recovered.log.slots === undefined) return;
  throw new ConsensusError("storage-foreign", `the directory contains a log of slot-paxos, not of ${name}`);
}

function parseSettings(options: Partial<ZabOptions>): ZabOptions {
  const settings: ZabOptions = { ...zabDefaults, ...options };
  const problems = problemsOf(settings);
  if (settings.counterLimit > 0xffff_ffff)
    problems.push(`counterLimit must be at most 4294967295, got ${showValue(settings.counterLimit)}`);
  if (problems.length > 0) throw new ConsensusError("invalid-options", problems.join("; "));
  return settings;
}

function problemsOf(settings: SlotPaxosOptions): string[] {
  const problems: string[] = [];
  for (const [name, value] of Object.entries(settings)) {
    if (name === "quorum" || value === undefined) continue;
    const least = name === "retainedEntriesMax" || name === "retainedBytesMax" ? 0 : 1;
    if (!kinds.count(least).accepts(value))
      problems.push(`${name} must be an integer of at least ${least}, got ${showValue(value)}`);
  }
  if (settings.silenceTicks <= settings.pingTicks) {
    problems.push(
      `silenceTicks must be greater than pingTicks (${settings.pingTicks}), got ${showValue(settings.silenceTicks)}`,
    );
  }
  return problems;
}
