import { rmSync } from "node:fs";
import path from "node:path";
import { createBatchLeases, type BatchPlace } from "../../calls/batch-leases.ts";
import { scratchPathOf } from "../../executor/attempt-blocks.ts";
import { nativeShareOf } from "../../executor/native-memory.ts";
import type { BlockCodec, SpilledBlock } from "../../executor/stored-block.ts";
import { portError } from "../../executor/portable-error.ts";
import type { Thread } from "../../executor/thread.ts";
import { createThreadPool } from "../../executor/thread-pool.ts";
import type { DoneMessage } from "../../executor/thread-messages.ts";
import { RuntimeError, type RuntimeErrorCode } from "../../runtime-error.ts";
import { damagedBlocks, fetchInputs, type BlockSource } from "./fetch-inputs.ts";
import {
  stageKeyOf,
  type ClusterBlock,
  type FileRange,
  type HeldBlock,
  type NoteMessage,
  type Registration,
  type WarningMessage,
  type TaskDone,
  type ToWorker,
  type WorkerAnswer,
} from "../wire/messages.ts";
import { watchMemory } from "./memory-watch.ts";
import { createTaskTurns, type TaskTurn } from "./task-turns.ts";
import { newSharedWord } from "../../executor/thread-words.ts";
import { plainProfile } from "../../executor/thread-profile.ts";
import { createAnswerSender } from "./answer-sender.ts";
import { createWorkerCode } from "./worker-code.ts";

/** A task that does not notice the end of its job within this time loses its thread. */
const stopGraceMs = 1_000;
/** The same for an overtaken task on a new thread. That may still load modules, and each replacement would be overtaken, too. */
const warmUpGraceMs = 30_000;

const filePrefix = "task-";

/** Error codes of a task that could not read a block. */
const unreadableCodes: ReadonlySet<RuntimeErrorCode> = new Set(["corrupt-block", "spill-failed"]);

export interface WorkerTasksParts {
  readonly source: BlockSource;
  readonly slotCount: number;
  readonly workBytesMax: number;
  /** Compression of block files. */
  readonly codec: () => BlockCodec | undefined;
  readonly heapBytesMax: number;
  /** Memory limit of the process. */
  readonly memoryBytesMax: number;
  /** Called when the worker stops or resumes taking tasks. */
  readonly onPause: (isPaused: boolean, residentBytes: number) => void;
  readonly allowClosures: boolean;
  readonly directory: string;
  /** Sends an answer over the current link. Without a link it is lost, and the next registration reports it. */
  readonly send: (message: WorkerAnswer | NoteMessage | WarningMessage) => void;
}

export type WorkerOrder = Exclude<ToWorker, { kind: "registered" | "reset" | "notice" }>;

/** Runs the tasks and calls of a worker on its threads. They outlive links and masters. */
export interface WorkerTasks {
  handle(message: WorkerOrder): void;
  /** True while the worker takes no new tasks because it is short of memory. */
  readonly isPaused: boolean;
  /** Describes running tasks and stored outputs, for a master that may not know them. */
  report(): Pick<Registration, "running" | "done" | "has">;
  /** Ends everything that runs. */
  close(): Promise<void>;
}

interface Running {
  /** Keys of its stage or its functions. */
  readonly keys: readonly string[];
  readonly jobIsOver: Int32Array<SharedArrayBuffer>;
  thread: Thread | undefined;
}

export function createWorkerTasks(parts: WorkerTasksParts): WorkerTasks {
  const { source, slotCount, workBytesMax, heapBytesMax, memoryBytesMax, directory, send, onPause } = parts;
  const pool = createThreadPool({
    threadsMax: slotCount,
    profile: plainProfile,
    followsProcess: false,
    onWarning: (warning) => send({ ...warning, kind: "warning" }),
    heapBytesMax,
    nativeBytesMax: nativeShareOf(memoryBytesMax, slotCount),
  });
  const code = createWorkerCode({
    ...parts,
    isInUse: (key) => [...running.values()].some(({ keys }) => keys.includes(key)),
  });
  const respond = createAnswerSender(send, source.worker);
  const running = new Map<string, Running>();
  /** Outputs of finished tasks, until they are dropped. */
  const held = new Map<string, TaskDone>();

  /** The threads that have finished a task. */
  const warm = new WeakSet<Thread>();

  const endLargest = async (residentBytes: number): Promise<void> => {
    const holders = [...running].flatMap(([id, { thread }]) => (thread === undefined ? [] : [{ id, thread }]));
    const held = await Promise.all(holders.map(async (one) => ({ ...one, bytes: await one.thread.heldBytes() })));
    const [largest] = held.toSorted((left, right) => right.bytes - left.bytes);
    // The task may have ended while its thread was asked.
    if (largest === undefined || running.get(largest.id)?.thread !== largest.thread) return;
    const { id, thread, bytes } = largest;
    const process = `worker ${source.worker} uses ${residentBytes} bytes (limit ${memoryBytesMax})`;
    const what = `${id} was killed: ${process}, ${bytes} of them in the thread of this task`;
    await thread.terminate(new RuntimeError("out-of-memory", `${what}; use more partitions to make tasks smaller`));
  };

  const memory = watchMemory({
    bytesMax: memoryBytesMax,
    onPause,
    endLargest,
    runningCount: () => running.size,
    endIdle: () => pool.endIdle(),
  });

  const turns = createTaskTurns();

  const start = (id: string, keys: readonly string[]): Running => {
    const one: Running = { keys, jobIsOver: newSharedWord(), thread: undefined };
    running.set(id, one);
    return one;
  };

  // The master has decided whether a batch may share a thread.
  const withThread = createBatchLeases({
    ...pool,
    borrow: (id) => pool.borrow(code.profileOf(running.get(id)?.keys ?? [])),
    hasWaiters: () => false,
  });

  const onThread = <T>(place: BatchPlace, one: Running, run: (thread: Thread) => Promise<T>): Promise<T> => {
    return withThread(place, async (thread) => {
      one.thread = thread;
      try {
        if (isOver(one)) throw new RuntimeError("canceled", "the job has ended");
        return await run(thread);
      } finally {
        running.delete(place.id);
      }
    });
  };

  const runTask = async (task: Extract<ToWorker, { kind: "task" }>): Promise<WorkerAnswer> => {
    const { id, stageKey: key, partition, attempt, partitionArgs } = task;
    const spillPath = path.join(directory, `${filePrefix}${id}`);
    const fetchPath = `${spillPath}.fetched`;
    const one = start(id, [key]);
    let turn: TaskTurn | undefined;
    const failed = (thrown: unknown, lost: readonly HeldBlock[]): WorkerAnswer => {
      running.delete(id);
      for (const file of [spillPath, scratchPathOf(spillPath)]) rmSync(file, { force: true });
      return { kind: "failed", id, error: portError(thrown), lost };
    };
    try {
      await code.untilReady(one.keys);
      const { inputs, fetchedBytes, lost, problem } = await fetchInputs(task.inputs, source, fetchPath);
      if (lost.length > 0)
        return failed(
          new RuntimeError("block-lost", `${source.worker} cannot fetch ${lost.length} blocks ${problem}`),
          lost,
        );
      const place = { spillPath, workBytesMax, codec: parts.codec(), isTight: memory.isTight };
      const { jobIsOver } = one;
      turn = turns.enter({
        stageKey: key,
        partition,
        attempt,
        partitionArgs,
        inputs,
        jobIsOver,
        place,
        isMetered: true,
      });
      const { run } = turn;
      const runOn = (thread: Thread): Promise<DoneMessage | undefined> => {
        code.announce(thread, key);
        return run(thread);
      };
      let end = await onThread({ id }, one, runOn);
      while (end === undefined) {
        one.thread = undefined;
        running.set(id, one);
        await turn.leave();
        end = await onThread({ id }, one, runOn);
      }
      if (one.thread !== undefined) warm.add(one.thread);
      const { slices, rowCount, sliceRows, notes, inputBytes, spilledBytes, ranMs } = end;
      if (isOver(one)) throw new RuntimeError("canceled", "the job has ended");
      const done = {
        kind: "done",
        id,
        slices: slices.map(rangesOf),
        rowCount,
        sliceRows,
        notes,
        inputBytes: inputBytes + bytesOf(task.inputs, "inline"),
        shuffleReadBytes: bytesOf(task.inputs, "held"),
        fetchedBytes,
        spilledBytes,
        ranMs,
      } as const;
      held.set(id, done);
      return done;
    } catch (thrown) {
      await turn?.leave();
      const isUnreadable = thrown instanceof RuntimeError && unreadableCodes.has(thrown.code);
      return failed(thrown, isUnreadable ? await damagedBlocks(task.inputs, source) : []);
    } finally {
      if (task.inputs.length > 0) rmSync(fetchPath, { force: true });
    }
  };

  const runCalls = async ({ id, beside, ...batch }: Extract<ToWorker, { kind: "calls" }>): Promise<WorkerAnswer> => {
    const one = start(id, [...new Set(batch.calls.map(({ key }) => key))]);
    try {
      await code.untilReady(one.keys);
      return await onThread({ id, beside }, one, async (thread) => {
        // The function of a canceled call is forgotten. Only that call fails.
        for (const key of one.keys) if (code.has(key)) code.announce(thread, key);
        const { answers, ranMs } = await thread.runCalls(batch, [], (note) => sendNote({ kind: "note", id, note }));
        return { kind: "called", id, answers, ranMs };
      });
    } catch (thrown) {
      running.delete(id);
      return { kind: "failed", id, error: portError(thrown), lost: [] };
    }
  };

  /** A report that is too large to send fails its batch. */
  const sendNote = (message: NoteMessage): void => {
    try {
      send(message);
    } catch (thrown) {
      void running.get(message.id)?.thread?.terminate(RuntimeError.from(thrown));
    }
  };

  const stop = (id: string, isOvertaken: boolean = false): void => {
    const one = running.get(id);
    if (one === undefined || isOver(one)) return;
    Atomics.store(one.jobIsOver, 0, 1);
    const graceMs = isOvertaken && one.thread !== undefined && !warm.has(one.thread) ? warmUpGraceMs : stopGraceMs;
    setTimeout(() => running.get(id) === one && void one.thread?.terminate(), graceMs).unref();
  };

  const removeFile = (file: string): void => rmSync(path.join(directory, path.basename(file)), { force: true });

  const dropFiles = (files: readonly string[]): void => {
    for (const file of files) {
      removeFile(file);
      held.delete(file.slice(filePrefix.length));
    }
  };

  const dropStages = (stageKeys: ReadonlySet<string | undefined>): void => {
    for (const id of [...running.keys()]) if (stageKeys.has(stageKeyOf(id))) stop(id);
    for (const [id, { slices }] of [...held]) {
      if (!stageKeys.has(stageKeyOf(id))) continue;
      held.delete(id);
      for (const { file } of slices.flat().slice(0, 1)) removeFile(file);
    }
  };

  return {
    handle(message) {
      switch (message.kind) {
        case "task":
          void runTask(message).then((answer) => respond.ofTask(answer, running.size - slotCount));
          break;
        case "calls":
          void runCalls(message).then(respond.ofCalls);
          break;
        case "dispose":
          void pool.disposeValues().then(() => respond.ofCalls({ kind: "called", id: message.id, answers: [] }));
          break;
        case "stage":
        case "function":
        case "bundle":
        case "broadcast":
        case "dropBroadcast":
          code.receive(message);
          break;
        case "forget":
          code.forget(message.keys);
          pool.forget(message.keys);
          turns.forget(message.keys);
          break;
        case "cancel":
          for (const id of message.ids) stop(id, message.isOvertaken);
          break;
        case "dropFiles":
          dropFiles(message.files);
          break;
        case "dropStages":
          dropStages(new Set(message.stageKeys));
          break;
        default:
          message satisfies never;
      }
    },
    get isPaused() {
      return memory.isPaused;
    },
    report: () => ({
      running: [...running.keys()],
      done: [...held.values()],
      has: code.names(),
    }),
    async close() {
      memory.close();
      for (const id of running.keys()) stop(id);
      await pool.close();
      await code.close();
      const files = [...held.values()].flatMap(({ slices }) => slices.flat().slice(0, 1));
      held.clear();
      for (const { file } of files) removeFile(file);
    },
  };
}

function isOver({ jobIsOver }: Running): boolean {
  return Atomics.load(jobIsOver, 0) === 1;
}

function bytesOf(inputs: readonly (readonly ClusterBlock[])[], kind: ClusterBlock["kind"]): number {
  return inputs
    .flat()
    .filter((block) => block.kind === kind)
    .reduce((sum, { bytes }) => sum + (typeof bytes === "number" ? bytes : bytes.length), 0);
}

function rangesOf(blocks: readonly unknown[]): FileRange[] {
  return (blocks as readonly SpilledBlock[]).map(({ path: at, ...range }) => ({ ...range, file: path.basename(at) }));
}
