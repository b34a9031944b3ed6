import { existsSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { hostname } from "node:os";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { BroadcastShipment } from "../../broadcast/broadcast.ts";
import { sharePayload } from "../../broadcast/payload.ts";
import { createBatchLeases, type BatchPlace } from "../../calls/batch-leases.ts";
import { processClock } from "../../clock.ts";
import type { ModuleBundle } from "../../closure/module-bundle.ts";
import { captureClosures } from "../../closure/capture.ts";
import type { Relocation } from "../../closure/relocation.ts";
import { scratchPathOf } from "../../executor/attempt-blocks.ts";
import { nativeShareOf } from "../../executor/native-memory.ts";
import type { BlockCodec, SpilledBlock } from "../../executor/stored-block.ts";
import { portError } from "../../executor/portable-error.ts";
import type { Thread } from "../../executor/thread.ts";
import { createThreadPool } from "../../executor/thread-pool.ts";
import type { DoneMessage, ToThread } from "../../executor/thread-messages.ts";
import { RuntimeError, type RuntimeErrorCode } from "../../runtime-error.ts";
import { createAnswerBatch } from "./answer-batch.ts";
import { damagedBlocks, fetchInputs, type BlockSource } from "./fetch-inputs.ts";
import { holdBroadcast, type HeldBroadcast } from "../wire/held-broadcast.ts";
import {
  stageKeyOf,
  type ClusterBlock,
  type FileRange,
  type HeldBlock,
  type NoteMessage,
  type Registration,
  type StageAnnouncement,
  type TaskDone,
  type ToWorker,
  type WorkerAnswer,
} from "../wire/messages.ts";
import { watchMemory } from "./memory-watch.ts";
import { withWorkerNamed } from "./name-worker.ts";
import { createTaskTurns, type TaskTurn } from "./task-turns.ts";
import { unpackBundle } from "./unpack-bundle.ts";
import { newSharedWord } from "../../executor/thread-words.ts";

/** A task that does not notice the end of its job within this time loses its thread. */
const stopGraceMs = 1_000;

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
  readonly send: (message: WorkerAnswer | NoteMessage) => void;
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
  readonly jobIsOver: Int32Array<SharedArrayBuffer>;
  thread: Thread | undefined;
}

export function createWorkerTasks(parts: WorkerTasksParts): WorkerTasks {
  const { source, slotCount, workBytesMax, heapBytesMax, memoryBytesMax, allowClosures, directory, send, onPause } =
    parts;
  const pool = createThreadPool({
    threadsMax: slotCount,
    heapBytesMax,
    nativeBytesMax: nativeShareOf(memoryBytesMax, slotCount),
  });
  /** A stage or function that cannot run here has its error, which is reported to the tasks that need it. */
  const announcements = new Map<string, Extract<ToThread, { kind: "stage" | "function" }> | RuntimeError>();
  const broadcasts = new Map<string, HeldBroadcast>();
  /** By hash of the bundle: the place of its files, or the reason why they are missing. */
  const relocations = new Map<string, Relocation | RuntimeError>();
  const running = new Map<string, Running>();
  /** Outputs of finished tasks, until they are dropped. */
  const held = new Map<string, TaskDone>();

  const announce = (thread: Thread, key: string): void => {
    const announcement = announcements.get(key);
    if (announcement instanceof RuntimeError) throw announcement;
    if (announcement === undefined) throw new RuntimeError("canceled", `${key} has ended`);
    for (const id of announcement.broadcastIds) {
      const broadcast = broadcasts.get(id);
      if (broadcast !== undefined) thread.share(broadcast);
    }
    thread.announce(key, () => announcement);
  };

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

  const start = (id: string): Running => {
    const one: Running = { jobIsOver: newSharedWord(), thread: undefined };
    running.set(id, one);
    return one;
  };

  // The master has decided whether a batch may share a thread.
  const withThread = createBatchLeases({ ...pool, hasWaiters: () => false });

  const onThread = <T>(place: BatchPlace, run: (thread: Thread) => Promise<T>): Promise<T> => {
    const one = running.get(place.id) ?? start(place.id);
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
    const one = start(id);
    let turn: TaskTurn | undefined;
    const failed = (thrown: unknown, lost: readonly HeldBlock[]): WorkerAnswer => {
      running.delete(id);
      for (const file of [spillPath, scratchPathOf(spillPath)]) rmSync(file, { force: true });
      return { kind: "failed", id, error: portError(thrown), lost };
    };
    try {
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
        announce(thread, key);
        return run(thread);
      };
      let end = await onThread({ id }, runOn);
      while (end === undefined) {
        one.thread = undefined;
        running.set(id, one);
        await turn.leave();
        end = await onThread({ id }, runOn);
      }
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
    try {
      return await onThread({ id, beside }, async (thread) => {
        // The function of a canceled call is forgotten. Only that call fails.
        for (const { key } of batch.calls) if (announcements.has(key)) announce(thread, key);
        const { answers, ranMs } = await thread.runCalls(batch, [], (note) => sendNote({ kind: "note", id, note }));
        return { kind: "called", id, answers, ranMs };
      });
    } catch (thrown) {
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

  /** Sends an answer. If it cannot be sent, a failure is sent instead. */
  const answerWith = (answer: WorkerAnswer): void => {
    try {
      send(answer);
    } catch (thrown) {
      send({ kind: "failed", id: answer.id, error: portError(thrown), lost: [] });
    }
  };

  /** A batch ends after a large result, so only its last call can have one that is too large to send. */
  const answerCalls = (answer: WorkerAnswer): void => {
    if (answer.kind !== "called") return answerWith(answer);
    try {
      send(answer);
    } catch (thrown) {
      answerWith({ ...answer, answers: answer.answers.with(-1, { kind: "error", error: portError(thrown) }) });
    }
  };

  /** A registration may name a task whose answer still waits here. Masters ignore the second answer. */
  const finished = createAnswerBatch<TaskDone>(answerWith, processClock);

  const stop = (id: string): void => {
    const one = running.get(id);
    if (one === undefined) return;
    Atomics.store(one.jobIsOver, 0, 1);
    setTimeout(() => running.get(id) === one && void one.thread?.terminate(), stopGraceMs).unref();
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
          void runTask(message).then((answer) =>
            answer.kind === "done"
              ? finished.add(answer, running.size - slotCount)
              : answerWith(withWorkerNamed(answer, source.worker)),
          );
          break;
        case "calls":
          void runCalls(message).then((answer) => answerCalls(withWorkerNamed(answer, source.worker)));
          break;
        case "stage":
          announcements.set(message.stageKey, withModules(located(message, allowClosures), relocations));
          break;
        case "function":
          announcements.set(message.key, allowClosures ? withModules(message, relocations) : noFunctions(message.key));
          break;
        case "bundle":
          relocations.set(message.bundle.hash, unpacked(message.bundle, directory));
          break;
        case "broadcast":
          broadcasts.set(message.shipment.id, holdBroadcast(sharedShipment(message.shipment)));
          break;
        case "dropBroadcast":
          broadcasts.get(message.id)?.release();
          broadcasts.delete(message.id);
          break;
        case "forget":
          for (const key of message.keys) announcements.delete(key);
          pool.forget(message.keys);
          turns.forget(message.keys);
          break;
        case "cancel":
          for (const id of message.ids) stop(id);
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
      has: [...announcements.keys(), ...broadcasts.keys(), ...relocations.keys()],
    }),
    async close() {
      memory.close();
      for (const id of running.keys()) stop(id);
      await pool.close();
      const files = [...held.values()].flatMap(({ slices }) => slices.flat().slice(0, 1));
      held.clear();
      for (const { file } of files) removeFile(file);
    },
  };
}

function withModules<M extends { readonly bundle: string | undefined }>(
  message: M | RuntimeError,
  relocations: ReadonlyMap<string, Relocation | RuntimeError>,
): (M & { readonly relocation?: Relocation | undefined }) | RuntimeError {
  if (message instanceof RuntimeError || message.bundle === undefined) return message;
  const relocation = relocations.get(message.bundle);
  return relocation instanceof RuntimeError ? relocation : { ...message, relocation };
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

/** Resolves the module of a stage from the worker's folder, or at the driver's path if this machine has it. */
function located(message: StageAnnouncement, allowClosures: boolean): StageAnnouncement | RuntimeError {
  const { module } = message;
  if (!allowClosures && !hasNoClosures(message)) return noFunctions(message.name);
  try {
    const resolved = createRequire(path.join(process.cwd(), "worker.js")).resolve(module.specifier);
    return { ...message, module: { ...module, url: pathToFileURL(resolved).href } };
  } catch (thrown) {
    if (allowClosures && module.url.startsWith("file:") && existsSync(fileURLToPath(module.url))) return message;
    const what = `the worker at ${hostname()}, started in ${process.cwd()}, cannot find the module ${module.specifier}; install it there`;
    return new RuntimeError("invalid-argument", what, { cause: thrown });
  }
}

/**
 * Unpacks a bundle. An error such as a full disk is reported to the tasks that need it, and does not break the link.
 */
function unpacked(bundle: ModuleBundle, directory: string): Relocation | RuntimeError {
  try {
    return unpackBundle(bundle, directory);
  } catch (cause) {
    return RuntimeError.from(cause, "spill-failed");
  }
}

/** Copies a broadcast into memory that all threads share. */
function sharedShipment({ id, payload }: BroadcastShipment): BroadcastShipment {
  return { id, payload: sharePayload(payload) };
}

/** The encoded form of an empty list of functions. */
let nothingCaptured: Uint8Array | undefined;

function hasNoClosures({ closures }: StageAnnouncement): boolean {
  nothingCaptured ??= captureClosures([]).bytes;
  return Buffer.compare(closures, nothingCaptured) === 0;
}

function noFunctions(what: string): RuntimeError {
  const why = "allowClosures is false, so it runs only exports of installed modules";
  return new RuntimeError("invalid-argument", `${what}: this worker rejects functions from drivers: ${why}`);
}
