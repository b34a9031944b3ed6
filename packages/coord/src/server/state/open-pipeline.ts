import {
  type AsyncMachine,
  ConsensusError,
  majority,
  openReplica,
  paxos,
  ticksOf,
  zab,
  type Disk,
  type Members,
  type Replica,
  type ReplicaOptions,
  type Transport,
  type TransportTls,
} from "@tutti/consensus";
import type { ServerRoster } from "@tutti/consensus/internal";
import { CoordError, type CoordErrorCode } from "../../coord-error.ts";
import { CoordMachine } from "../../core/coord-machine.ts";
import { type EnsembleConfig, formatConfig, readConfigNode, type ServerSpec } from "../../core/tree/ensemble-config.ts";
import { Pipeline } from "../../pipeline/pipeline.ts";
import { SoloReplication } from "../../pipeline/solo-replication.ts";
import type { PipelineEnvironment } from "../../ports/pipeline-environment.ts";
import { beginDigestMd5 } from "./digest-md5.ts";
import { digestOf } from "./digest-of.ts";
import { deriveConfigNode } from "./config-node.ts";
import { healthProblemOf } from "../shared/server-context.ts";
import { ReplicatedMachine } from "./replicated-machine.ts";
import { processClock, type ServerClock } from "../shared/server-clock.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";
import type { SessionOwners } from "./session-owners.ts";

/** The role of a server in its ensemble. A standalone server has an ensemble of one. */
export interface Membership {
  readonly id: number;
  readonly members: Members;
  readonly storage: Disk;
  readonly transport: Transport;
  readonly bootstrap: boolean;
  /** Initial configuration of the ensemble. undefined if its members are fixed. */
  readonly servers?: EnsembleConfig;
  /** undefined if the server has no links outside its process. */
  readonly roster?: ServerRoster<ServerSpec>;
  readonly reloadLinkTls?: (tls: Partial<TransportTls>) => void;
  /** Set for a standalone server. */
  readonly owners?: SessionOwners;
  readonly onReplica?: (replica: Replica) => void;
  /** Says for whom this server waits while it has no leader. */
  readonly waitsFor?: (replica: Replica) => string;
}

/** A pipeline that is connected to its log. */
export interface OpenPipeline {
  readonly pipeline: Pipeline;
  /** undefined for a server in memory. */
  readonly replica: Replica | undefined;
  /** Stops the updates of `/zookeeper/config`. */
  readonly stopDeriving?: () => void;
}

/** Id of a standalone server. */
const standaloneServerId = 1;
const passwordBytes = 16;
/** Other servers of the ensemble may have a larger `outstandingMax` than this one. */
const outstandingMaxOfOthers = 65_536;
const errorCodes: Partial<Record<ConsensusError["code"], CoordErrorCode>> = {
  "storage-foreign": "storage-foreign",
  "storage-in-use": "storage-in-use",
  "storage-damaged": "storage-damaged",
  "storage-failed": "storage-failed",
  "invalid-options": "invalid-options",
  "listen-failed": "listen-failed",
};

/** Converts an error of consensus. */
export function coordErrorOf(thrown: unknown): CoordError {
  if (!(thrown instanceof ConsensusError)) return CoordError.from(thrown, "replica-stopped");
  const code = errorCodes[thrown.code];
  if (code !== undefined) return new CoordError(code, thrown.plainMessage, { cause: thrown });
  return new CoordError("replica-stopped", thrown.message, { cause: thrown });
}

/** The parts of a pipeline's environment that the server provides. */
export type PipelineHooks = Pick<PipelineEnvironment, "answerWord" | "emit">;

function environmentOf(
  { saslUsers, digestAlgorithm }: ResolvedOptions,
  hooks: PipelineHooks,
  clock: ServerClock,
): PipelineEnvironment {
  return {
    ...hooks,
    monotonicMs: () => clock.monotonicMs(),
    wallMs: () => BigInt(clock.nowMs()),
    newPassword: () => clock.drawBytes(passwordBytes),
    digestOf: (userAndPassword) => digestOf(userAndPassword, digestAlgorithm),
    beginSasl: () => (saslUsers.size === 0 ? undefined : beginDigestMd5((user) => saslUsers.get(user))),
  };
}

/** Opens a standalone server in memory. A write is committed before `propose` returns. */
export function openSoloPipeline(options: ResolvedOptions, hooks: PipelineHooks): OpenPipeline {
  const machine = new CoordMachine(options);
  const environment = environmentOf(options, hooks, processClock);
  const replication = new SoloReplication(machine, () => environment.wallMs());
  const pipeline = new Pipeline({ ...options, serverId: standaloneServerId }, { machine, replication, environment });
  replication.listen(pipeline);
  return { pipeline, replica: undefined };
}

/** The environment of a replicated pipeline. A simulator provides its own. */
export interface ReplicatedEnvironment {
  readonly hooks: PipelineHooks;
  readonly clock: ServerClock;
  /** See `ReplicatedMachineOptions`. */
  readonly viewChunkBytes?: number;
}

/** A pipeline that has no replica yet. Open one with `replicaOptions`, and pass it to `replication.connect`. */
export interface ReplicatedParts {
  readonly machine: CoordMachine;
  readonly pipeline: Pipeline;
  readonly replication: ReplicatedMachine;
  readonly replicaOptions: ReplicaOptions<AsyncMachine>;
}

/** Creates the parts of a server with a replicated log. The log of a single server is durable, too. */
export function createReplicatedParts(
  options: ResolvedOptions,
  membership: Membership,
  { hooks, clock, viewChunkBytes }: ReplicatedEnvironment,
): ReplicatedParts {
  const { id, members, storage, transport, bootstrap, servers, roster } = membership;
  const context = { id, members, storage, transport, bootstrap };
  const machine = new CoordMachine(options, servers === undefined ? undefined : formatConfig(servers, 0n));
  // The leader must hold the requests that all servers admit. It cuts off a server that sends more than this.
  const memberCount = membership.members.voters.length + membership.members.observers.length;
  const replication = new ReplicatedMachine(machine, { clock, viewChunkBytes });
  const environment = environmentOf(options, hooks, clock);
  const pipeline = new Pipeline({ ...options, serverId: membership.id }, { machine, replication, environment });
  const replicaOptions: ReplicaOptions<AsyncMachine> = {
    ...context,
    machine: replication,
    protocolMark: options.protocol,
    protocol: { zab, paxos }[options.protocol]({
      ...ticksOf({
        silenceMs: options.silenceMs,
        joinTimeoutMs: options.joinTimeoutMs,
        diskStallMs: options.diskStallMs,
      }),
      waitingRequestsMax: Math.max(options.outstandingMax, outstandingMaxOfOthers) * memberCount,
    }),
    slowDiskMs: options.slowDiskMs,
    machineStallMs: options.diskStallMs,
    growsStandalone: roster !== undefined,
    ...(roster && {
      addresses: {
        listed: roster.format(roster.listed),
        ofMachine: () => roster.format(readConfigNode(machine.tree).servers),
      },
    }),
    snapshotEntries: options.snapshotTxns,
    snapshotBytes: options.snapshotBytes,
    snapshotBytesMin: () => machine.tree.approximateBytes / 4,
    // The largest client request, and what the server adds to it.
    requestBytesMax: options.frameBytesMax + 64 * 1024,
    clock,
  };
  return { machine, pipeline, replication, replicaOptions };
}

export async function openReplicatedPipeline(
  options: ResolvedOptions,
  membership: Membership,
  hooks: PipelineHooks,
): Promise<OpenPipeline> {
  const parts = createReplicatedParts(options, membership, { hooks, clock: processClock });
  const { machine, pipeline, replication, replicaOptions } = parts;
  try {
    const replica = await openReplica(replicaOptions);
    const { roster, waitsFor } = membership;
    if (roster === undefined) await checkReachable(replica, membership);
    replication.connect(pipeline, replica);
    membership.onReplica?.(replica);
    if (roster === undefined) return { pipeline, replica };
    roster.attach(replica, {
      problem: () => healthProblemOf({ pipeline, replica, waitsFor: waitsFor && (() => waitsFor(replica)) }),
      ofMachine: () => readConfigNode(machine.tree).servers,
    });
    return { pipeline, replica, stopDeriving: deriveConfigNode({ roster, machine, replica, replication }) };
  } catch (thrown) {
    throw coordErrorOf(thrown);
  }
}

/**
 * Closes a replica and throws if the servers of this process are no quorum of its stored voters. It would wait forever.
 */
async function checkReachable(replica: Replica, { id, members }: Membership): Promise<void> {
  const { voters, outgoing = voters } = replica.config();
  const started = new Set([...members.voters, ...members.observers]);
  if ([voters, outgoing].every((ids) => majority(ids).isQuorum(started))) return;
  await replica.close();
  const problem = `the directory belongs to server ${id} of an ensemble with the voters ${voters.join(", ")}`;
  const remedy = "start it with those servers, or run tutti-coord recover if they are lost for good";
  throw new CoordError("storage-foreign", `${problem}; ${remedy}`);
}
