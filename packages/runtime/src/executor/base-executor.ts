import type { AsyncResource } from "node:async_hooks";
import type { EventEmitter } from "eventemitter3";
import type { ActorLane } from "../actors/actor-lane.ts";
import { createJobEmitter } from "../jobs/job-emitter.ts";
import type { CallLane, LocalLane } from "../calls/call-lane.ts";
import { CallLoop } from "../calls/call-loop.ts";
import { createSubmitter } from "../calls/create-submitter.ts";
import type { JobEvents } from "../core/job-events.ts";
import type { JobGraph } from "../core/job.ts";
import type { SpeculationOptions } from "../core/scheduler.ts";
import { RuntimeError } from "../runtime-error.ts";
import { checkJob } from "../jobs/check-job.ts";
import type { Executor } from "./executor.ts";
import type { CloseOptions } from "../calls/open-work.ts";
import { blocksOf, forgetLost, remainingOf, type KeptByKey } from "../jobs/kept.ts";
import type { Lane } from "../jobs/lane.ts";
import { runJob } from "../jobs/run-job.ts";
import type { MonitorOptions } from "../monitor/monitor-options.ts";
import { openMonitor } from "../monitor/open-monitor.ts";
import { checkRunOptions } from "./option-checks.ts";

/** The parts in which executors differ. */
export interface ExecutorParts<Block, Code> {
  /** An emitter to share with others. Default: a new one. */
  readonly emitter?: EventEmitter<JobEvents>;
  readonly slotCount: number;
  /** Default: false. */
  readonly isRemote?: boolean;
  readonly speculation?: SpeculationOptions | undefined;
  /** Runs single calls. */
  readonly calls: CallLane<Code>;
  /** The loop of `calls` and `emitter`. Default: a new one. */
  readonly loop?: CallLoop<Code>;
  /** See {@link Executor.sharesRows}. */
  readonly sharesRows?: true;
  /** Captures the functions of the job, or throws `cannot-travel`, before anything of the job starts. */
  openLane(job: JobGraph): Lane<Block>;
  /** Frees the outputs that a job kept. */
  drop(blocks: readonly Block[]): void;
  /** Only for executors that can lose blocks: calls `onGone` with a test for the lost ones. */
  watchBlocks?(onGone: (isGone: (block: Block) => boolean) => void): void;
  close(): Promise<void>;
}

/** The parts of an executor whose workers are in this process. */
export interface LocalParts<Block, Code> extends ExecutorParts<Block, Code> {
  readonly calls: LocalLane<Code>;
  threadCount(): number;
  /** Called at the first actor or stream of a pool. `context` is that of its creation. */
  openActors(context: AsyncResource): ActorLane;
}

/** Makes an executor of its parts. Local parts hold nothing before their first work, so the monitor may throw. */
export function createExecutorFrom<Block, Code>(
  parts: ExecutorParts<Block, Code>,
  monitoring: MonitorOptions = {},
): Executor {
  const emitter = parts.emitter ?? createJobEmitter();
  const monitor = openMonitor({ events: emitter, slotCount: parts.slotCount }, monitoring);
  const closing = new AbortController();
  const kept: KeptByKey<Block> = new Map();
  const running = new Set<Promise<unknown>>();
  const callLoop = parts.loop ?? new CallLoop(parts.calls, emitter);
  let jobCount = 0;
  parts.watchBlocks?.((isGone) => {
    for (const key of kept.keys()) {
      const forgotten = forgetLost(kept, key, isGone);
      parts.drop(blocksOf(forgotten).filter((block) => !isGone(block)));
      if (forgotten.length > 0) emitter.emit("keptLost", { key, atMs: performance.now() });
    }
  });
  const end = async (): Promise<void> => {
    closing.abort();
    callLoop.close();
    try {
      await Promise.all([parts.close(), Promise.allSettled(running)]);
      kept.clear();
    } finally {
      await monitor?.close();
    }
  };
  return {
    ...createSubmitter(parts.calls, callLoop),
    slotCount: parts.slotCount,
    isRemote: parts.isRemote ?? false,
    ...(parts.sharesRows && { sharesRows: true }),
    events: emitter,
    webAddress: monitor?.webAddress,
    async run(job, options = {}) {
      checkRunOptions("executor.run", options);
      if (closing.signal.aborted)
        throw new RuntimeError("executor-closed", `cannot run ${job.name}: the executor is closed`);
      checkJob(job);
      jobCount += 1;
      const { speculation } = parts;
      const run = { ...options, jobId: jobCount, emitter, closing: closing.signal, speculation, kept };
      const result = callLoop.work.during(() => runJob(job, parts.openLane(job), run));
      running.add(result);
      try {
        return await result;
      } finally {
        running.delete(result);
      }
    },
    release(key) {
      parts.drop(blocksOf(remainingOf(kept.get(key))));
      kept.delete(key);
    },
    close: (options?: CloseOptions) => callLoop.work.close(options, end),
    [Symbol.asyncDispose]: () => callLoop.work.close(undefined, end),
  };
}
