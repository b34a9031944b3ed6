import { assert, messageOf, type Prng } from "@tutti/stdx";
import type { NodeId } from "../core/entry.ts";
import type { Machine } from "../driver/machine.ts";
import { drawBandwidth, type SlowScene } from "./slow-faults.ts";
import type { StackNode } from "./stack-node.ts";

export interface TrialScene<M extends Machine> extends SlowScene<M> {
  /** True if the ensemble must survive the loss of this node's disk. */
  readonly mayWipe: (id: NodeId) => boolean;
  /** False if a change of members has given a needed vote to a damaged disk. A restart would find the damage, and lose the vote. */
  readonly hasIntactQuorum: () => boolean;
  /** Runs until these nodes are in step and have committed a new proposal. Throws if that takes longer than `limitMs`. */
  readonly recovers: (ids: readonly NodeId[], limitMs: number) => Promise<void>;
}

/** Bound for a recovery. A loop of attempts never ends, so the bound need not be tight. */
const limitMs = 60_000;
/** Half of the default silence, in the ticks of 5 ms that simulated replicas have. */
const pauseMs = 400;

/**
 * Checks the liveness of a healed ensemble under conditions that last: a paused leader, a leader whose disk never
 * responds, a new disk behind a slow link, and slow disks everywhere.
 */
export async function runSlowTrials<M extends Machine>(scene: TrialScene<M>): Promise<void> {
  const chance = scene.world.chance(12);
  const trials = {
    "a leader pauses": pauseLeader,
    "a leader's disk stalls": stallLeader,
    "a member joins slowly": joinSlowly,
    "all disks are slow": slowAllDisks,
  };
  for (const [name, trial] of Object.entries(trials)) {
    await trial(scene, chance).catch((cause: unknown) => {
      throw new Error(`${name}: ${messageOf(cause)}`, { cause });
    });
  }
}

/** Returns the members, and their leader. */
function ensembleOf<M extends Machine>({ nodes }: SlowScene<M>): { leader: StackNode<M>; ids: readonly NodeId[] } {
  const leader = [...nodes.values()].find(({ id, status }) => status?.leader === id);
  assert(leader?.running !== undefined, "a healed ensemble has a leader");
  const { voters, observers } = leader.running.replica.config();
  return { leader, ids: [...voters, ...observers] };
}

async function pauseLeader<M extends Machine>(scene: TrialScene<M>, chance: Prng): Promise<void> {
  const { world, recovers } = scene;
  // Let the last faults end, such as pauses and half-open links.
  await world.run(world.nowMs + 2000);
  await recovers(world.ids, limitMs);
  const { leader, ids } = ensembleOf(scene);
  const epoch = leader.status?.epoch;
  leader.host.stop(pauseMs, chance.nextUnit() < 0.5);
  await world.run(world.nowMs + pauseMs);
  await recovers(ids, limitMs);
  assert(leader.status?.leader === leader.id && leader.status.epoch === epoch, "it keeps the leadership");
}

async function stallLeader<M extends Machine>(scene: TrialScene<M>): Promise<void> {
  const { world, recovers } = scene;
  const { leader, ids } = ensembleOf(scene);
  if ((leader.running?.replica.config().voters.length ?? 0) < 3) return;
  const others = ids.filter((id) => id !== leader.id);
  leader.host.stalledUntilMs = Number.POSITIVE_INFINITY;
  await recovers(others, limitMs);
  assert(await world.run(world.nowMs + 3000, () => leader.status?.role !== "leading"), "it steps down");
  await recovers(others, limitMs);
  leader.host.stalledUntilMs = 0;
  await recovers(ids, limitMs);
}

async function joinSlowly<M extends Machine>(scene: TrialScene<M>, chance: Prng): Promise<void> {
  const { world, nodes, mayWipe, recovers } = scene;
  const { ids } = ensembleOf(scene);
  const node = nodes.get(ids[chance.nextBelow(ids.length)] ?? 0);
  if (node === undefined || !mayWipe(node.id)) return;
  node.wipe();
  world.network.throttle?.(node.id, drawBandwidth(chance));
  node.host.diskDelayMs = chance.nextUnit() < 0.5 ? 0 : chance.nextBelow(60);
  node.start();
  await recovers(ids, limitMs);
  node.mend();
}

async function slowAllDisks<M extends Machine>(scene: TrialScene<M>, chance: Prng): Promise<void> {
  const { leader, ids } = ensembleOf(scene);
  for (const { host } of scene.nodes.values()) host.diskDelayMs = 30 + chance.nextBelow(120);
  if (scene.hasIntactQuorum()) {
    leader.end("kill");
    leader.start();
  }
  await scene.recovers(ids, limitMs);
}
