import type { EventEmitter } from "eventemitter3";
import type { Prng } from "@tutti/stdx";
import type { JobEvents } from "../../src/core/job-events.ts";
import type { JobGraph } from "../../src/core/job.ts";
import { Violation } from "./judge.ts";
import { expectedOutputs, keeping, randomJob, readingJob, type Outputs } from "./sim-job.ts";

export interface CacheWorld {
  readonly prng: Prng;
  /** The events of a driver that runs nothing else. */
  readonly events: EventEmitter<JobEvents>;
  /** Runs a job and checks its result. Returns false if it failed for an accepted reason. */
  readonly run: (job: JobGraph, kept: Outputs) => Promise<boolean>;
  /** Kills a worker, and waits for a random time. */
  readonly kill: (worker: string) => Promise<void>;
  /** True if no fault so far can have cost the outputs of this worker. */
  readonly isIntact: (worker: string) => boolean;
}

/** Fills a cache, kills one of its workers, and fills it again. The partitions of the other workers must not run twice. */
export async function loseWorkerOfCache(world: CacheWorld, key: string): Promise<void> {
  const { prng, events, run, kill, isIntact } = world;
  const filling = keeping(randomJob(prng, key), { keepAs: key, keepVersion: "1" });
  const [kept = []] = expectedOutputs(filling);
  let ranOn = new Map<number, string>();
  events.on("taskFinished", ({ stage, partition, worker = "" }) => void (stage === 0 && ranOn.set(partition, worker)));
  if (!(await run(filling, []))) return;
  const holders = ranOn;
  // A driver misses the events of the time in which it is disconnected.
  await kill(holders.get(prng.nextBelow(Math.max(1, holders.size))) ?? "");
  ranOn = new Map();
  if (prng.nextBelow(2) === 0) await run(readingJob(prng, `${key} early`, key), kept);
  ranOn.clear();
  if (!(await run(filling, []))) return;
  const isResult = filling.stages.length === 1;
  for (const partition of isResult ? [] : ranOn.keys()) {
    const holder = holders.get(partition);
    if (holder !== undefined && isIntact(holder))
      throw new Violation(`partition ${partition} of ${key} ran again, although ${holder} holds it`);
  }
  await run(readingJob(prng, `${key} late`, key), kept);
}
