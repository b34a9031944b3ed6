import { assert, withoutCode } from "@tutti/stdx";
import { processClock, type Clock } from "../../clock.ts";
import type { TaskAttempt } from "../../core/job.ts";
import type { Launch } from "../../core/scheduler.ts";
import { blocksOfSlice } from "../../core/sliced-blocks.ts";
import { reviveError } from "../../executor/portable-error.ts";
import type { AttemptOutput, Lane } from "../../executor/lane.ts";
import { unpackedBlock } from "../../executor/stored-block.ts";
import { RuntimeError, type RuntimeErrorCode } from "../../runtime-error.ts";
import { decodeRows, encodeRows } from "../../codec/rows-codec.ts";
import { restoreInputs, type CapturedJob } from "../wire/captured-job.ts";
import {
  partitionIdOf,
  taskIdOf,
  type ClusterBlock,
  type HeldBlock,
  type StageAnnouncement,
  type TaskDone,
  type WorkerAnswer,
} from "../wire/messages.ts";
import { readSlices } from "../wire/sent-slices.ts";
import { AttemptStopper } from "./attempt-stopper.ts";
import { heldBy, type WorkerHandle } from "./worker-handle.ts";
import type { InheritedTask, WorkerPool } from "./worker-pool.ts";

/** Maximum number of started attempts. They wait in the pool, so that workers that join later take them. */
const launchedMax = 1024;

/** How long the end of a job waits for running tasks. Then the workers end their threads. */
const stopGraceMs = 2_000;

/** Errors that are caused by a worker, such as a lost thread or a full disk. Another worker may succeed. */
const faultsOfWorkers: ReadonlySet<RuntimeErrorCode> = new Set(["worker-lost", "spill-failed", "corrupt-block"]);

interface RanOn {
  readonly worker: string;
  readonly task: TaskAttempt;
}

interface Asked {
  readonly id: string;
  readonly answer: Promise<WorkerAnswer>;
}

type Inputs = readonly (readonly ClusterBlock[])[];

export interface ClusterLaneOptions {
  readonly pool: WorkerPool;
  /** Unique name of the job among all jobs that the workers know. */
  readonly jobKey: string;
  /** Prefix of attempt numbers, so that two masters never give one name to different attempts. */
  readonly attemptPrefix?: string;
  /** Chooses which inherited task of a partition to continue. Default: the first. */
  readonly choose?: (tasks: readonly InheritedTask[]) => InheritedTask | undefined;
  /** Awaited before an output is reported. */
  readonly beforeDone?: (task: string) => Promise<void>;
  /** For simulators. Default: {@link processClock}. */
  readonly clock?: Clock;
}

export interface ClusterLane extends Lane<ClusterBlock> {
  /** Stops running tasks and waiting ones, because the job has ended. Finished outputs stay until `close`. */
  stopAll(): void;
}

/** Connects a job to the workers of a cluster. */
export function openClusterLane(job: CapturedJob, options: ClusterLaneOptions): ClusterLane {
  const { pool, jobKey, attemptPrefix = "", choose = ([first]) => first, beforeDone, clock = processClock } = options;
  restoreInputs(job.graph);
  const { stages } = job.graph;
  const keyOf = (stage: number): string => `${jobKey}.${stage}`;
  pool.claim(stages.map((stage) => keyOf(stage.id)));
  const running = new Set<Promise<unknown>>();
  /** Inherited tasks that this lane continues. */
  const adopted = new Set<string>();
  /** By partition, the workers that caused failures. */
  const failedOn = new Map<string, Set<string>>();
  /** Attempts in progress, by name. */
  const stoppers = new Map<string, AttemptStopper>();
  const last = stages.length - 1;
  let tellGone: ((isGone: (block: ClusterBlock) => boolean) => void) | undefined;
  let tellStarted: Parameters<NonNullable<Lane<ClusterBlock>["onStarted"]>>[0] | undefined;
  let tellEnding: ((task: TaskAttempt) => void) | undefined;
  let isOver = false;
  const stopListening = pool.onLost((worker) =>
    tellGone?.((block) => block.kind === "held" && block.worker === worker),
  );

  const ask = (worker: WorkerHandle, task: TaskAttempt, inputs: Inputs): Asked => {
    const { stage, partition, attempt } = task;
    const code = job.code[stage];
    assert(code !== undefined, "a launched task belongs to a stage of the job");
    const stageKey = keyOf(stage);
    for (const broadcast of code.broadcasts) worker.share(broadcast);
    worker.bring(code.bundle);
    worker.announce(stageKey, () => describe(job, stage, stageKey));
    const id = taskIdOf(stageKey, partition, `${attemptPrefix}${attempt}`);
    const partitionArgs = stages[stage]?.partitionArgs?.[partition];
    return { id, answer: worker.ask(id, { kind: "task", id, stageKey, partition, attempt, partitionArgs, inputs }) };
  };

  const follow = async (
    worker: WorkerHandle,
    task: TaskAttempt,
    { id, answer: asked }: Asked,
  ): Promise<AttemptOutput<ClusterBlock>> => {
    running.add(asked);
    const stopper = stoppers.get(attemptOf(task));
    const stop = (): void => worker.channel.send({ kind: "cancel", ids: [id], isOvertaken: !isOver });
    if (stopper !== undefined) stopper.onStop = stop;
    if (stopper?.reason !== undefined) stop();
    try {
      const answer = await asked;
      if (answer.kind === "done") {
        tellEnding?.(task);
        if (answer.ranMs !== undefined) pool.ended(keyOf(task.stage), answer.ranMs);
        const output = await outputOf(worker, answer, task.stage === last);
        await beforeDone?.(answer.id);
        return output;
      }
      assert(answer.kind === "failed", "a task is answered by its end");
      throw failureOf(answer.lost, reviveError(answer.error), { worker: worker.id, task });
    } finally {
      if (stopper !== undefined) stopper.onStop = undefined;
      running.delete(asked);
    }
  };

  /** Continues one of the inherited attempts at a partition. The others are used if that one is lost. */
  const adopt = (task: Launch): Promise<AttemptOutput<ClusterBlock>> | undefined => {
    const present = pool.inherited(partitionIdOf(keyOf(task.stage), task.partition));
    const chosen = choose(present.filter(({ id }) => !adopted.has(id)));
    const asked = chosen?.worker.adopt(chosen.id);
    if (chosen === undefined || asked === undefined) return undefined;
    adopted.add(chosen.id);
    tellStarted?.(task, { worker: chosen.worker.id, isAdopted: true });
    return follow(chosen.worker, task, { id: chosen.id, answer: asked });
  };

  const send = async (task: Launch, inputs: Inputs, stopper: AttemptStopper): Promise<AttemptOutput<ClusterBlock>> => {
    const worker = await pool.borrow(jobKey, {
      stageKey: keyOf(task.stage),
      localBytes: localBytesOf(inputs),
      failedOn: failedOn.get(`${task.stage}.${task.partition}`),
      overtakes: task.overtakes,
      stopper,
    });
    try {
      if (isOver) throw new RuntimeError("canceled", `${job.graph.name} has ended`);
      if (stopper.reason !== undefined) throw stopper.reason;
      const asked = ask(worker, task, inputs);
      tellStarted?.(task, { worker: worker.id, isAdopted: false });
      return await follow(worker, task, asked);
    } finally {
      pool.giveBack(worker, jobKey);
    }
  };

  /** Turns an error that the worker caused into `worker-lost`, so that another worker tries the task. */
  const blamed = (error: RuntimeError, { worker, task: { stage, partition } }: RanOn): Error => {
    const key = `${stage}.${partition}`;
    failedOn.set(key, (failedOn.get(key) ?? new Set()).add(worker));
    const message = error.plainMessage;
    pool.blame({ worker, stageKey: keyOf(stage), partition, message });
    return new RuntimeError("worker-lost", `on ${worker}: ${message}`, { cause: error });
  };

  const failureOf = (lost: readonly HeldBlock[], error: Error, where: RanOn): Error => {
    if (lost.length === 0) {
      return error instanceof RuntimeError && faultsOfWorkers.has(error.code) ? blamed(error, where) : error;
    }
    const names = new Set(lost.map(nameOf));
    // The other blocks of a disconnected worker would be missed one by one, and each loss counts as a run of their stage.
    const down = new Set(lost.flatMap(({ worker }) => (pool.get(worker)?.isUp === true ? [] : worker)));
    tellGone?.((block) => block.kind === "held" && (names.has(nameOf(block)) || down.has(block.worker)));
    return new RuntimeError("block-lost", withoutCode(error.message), { cause: error });
  };

  return {
    slotCount: launchedMax,
    encode: (rows) => ({ kind: "inline", bytes: encodeRows(rows) }),
    decode(block) {
      assert(block.kind === "inline", "results are fetched when their task is done");
      return decodeRows(block.bytes);
    },
    isInMemory: (block) => block.kind === "inline",
    watch: (onGone) => (tellGone = onGone),
    onStarted: (listener) => (tellStarted = listener),
    onEnding: (listener) => (tellEnding = listener),
    drop: (blocks) => pool.drop(blocks),
    async runAttempt(task, inputs) {
      const stopper = new AttemptStopper();
      stoppers.set(attemptOf(task), stopper);
      try {
        return await (adopt(task) ?? send(task, inputs, stopper));
      } finally {
        stoppers.delete(attemptOf(task));
      }
    },
    stop: (task) => stoppers.get(attemptOf(task))?.stop(new RuntimeError("canceled", "superseded by a faster attempt")),
    stopAll() {
      isOver = true;
      for (const stopper of stoppers.values())
        stopper.stop(new RuntimeError("canceled", `${job.graph.name} has ended`));
    },
    async close(keptStages) {
      isOver = true;
      stopListening();
      for (const worker of pool.all()) worker.forget(stages.map((stage) => keyOf(stage.id)));
      pool.dropStages(stages.filter((stage) => !keptStages.has(stage.id)).map((stage) => keyOf(stage.id)));
      pool.unclaim([jobKey]);
      const stopped = Promise.allSettled(running);
      const { promise, resolve } = Promise.withResolvers<void>();
      const cancel = clock.after(stopGraceMs, resolve);
      await Promise.race([stopped, promise]);
      cancel();
    },
  };
}

function describe(job: CapturedJob, stageId: number, stageKey: string): StageAnnouncement {
  const stage = job.graph.stages[stageId];
  const code = job.code[stageId];
  assert(stage !== undefined && code !== undefined, "a launched task belongs to a stage of the job");
  const { name, module, exportName, args } = stage;
  const broadcastIds = code.broadcasts.map((one) => one.shipment.id);
  const { closures, bundle } = code;
  return { kind: "stage", stageKey, name, module, exportName, args, closures, broadcastIds, bundle: bundle?.hash };
}

/**
 * Fetches a result at once: the first slice of the last stage. Its other slices are for later jobs, and stay where they are.
 * The worker keeps the result until the end of the job, because another master may need it.
 */
export async function outputOf(
  worker: WorkerHandle,
  done: TaskDone,
  isResult: boolean,
): Promise<AttemptOutput<ClusterBlock>> {
  const { kind: _, id: task, slices: __, rowCount, sliceRows, notes, ...measured } = done;
  const written = readSlices(done);
  const bytesOf = (ranges: readonly { bytes: number }[]): number => ranges.reduce((sum, one) => sum + one.bytes, 0);
  const outputBytes = bytesOf(written.blocks);
  const rest = { task, rowCount, sliceRows, notes, measures: { ...measured, outputBytes }, worker: worker.id };
  const held = written.blocks.map((range) => heldBy(worker, range));
  const ranges = isResult ? blocksOfSlice(written, 0) : [];
  if (ranges.length === 0) return { ...rest, slices: { ...written, blocks: held } };
  const bytes = new Uint8Array(bytesOf(ranges));
  let length = 0;
  const problem = await worker.channel.fetch(ranges, (chunk) => {
    bytes.set(chunk, length);
    length += chunk.length;
  });
  if (problem !== undefined) throw new RuntimeError("worker-lost", `cannot fetch a result: ${problem.message}`);
  let offset = 0;
  const result = ranges.map((range): ClusterBlock => {
    offset += range.bytes;
    return { kind: "inline", bytes: unpackedBlock(bytes.subarray(offset - range.bytes, offset), range.codec) };
  });
  return { ...rest, slices: { ...written, blocks: [...result, ...held.slice(result.length)] } };
}

function localBytesOf(inputs: Inputs): ReadonlyMap<string, number> {
  const bytes = new Map<string, number>();
  for (const block of inputs.flat()) {
    if (block.kind === "held") bytes.set(block.worker, (bytes.get(block.worker) ?? 0) + block.bytes);
  }
  return bytes;
}

function attemptOf({ stage, partition, attempt }: TaskAttempt): string {
  return `${stage}.${partition}.${attempt}`;
}

function nameOf({ worker, file, offset }: HeldBlock): string {
  return `${worker}/${file}/${offset}`;
}
