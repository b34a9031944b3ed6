import { inspect } from "node:util";
import { Worker, type MessagePort, type WorkerOptions } from "node:worker_threads";
import { messageOf } from "@tutti/stdx";
import type { HostLink } from "../../actors/actor-lane.ts";
import type { FromHost } from "../../actors/actor-messages.ts";
import type { RingMemory } from "../../actors/answer-ring.ts";
import type { CapturedBroadcast } from "../../broadcast/broadcast.ts";
import type { BatchAborts, CallAbort } from "../../calls/batch-aborts.ts";
import { canBeHeld, type CallNote } from "../../calls/call-notes.ts";
import type { CallTimes } from "../../calls/call-times.ts";
import { unreadable } from "../../codec/serialized-values.ts";
import { heapExceeded } from "../../jobs/job-errors.ts";
import { readableFormat } from "../../shipping/closure/graph/wire.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { sendAbort } from "../abort-channel.ts";
import { endThread, hasAddon, isStuckAfterImports, mayBeInAddon } from "./end-thread.ts";
import { restoreBuffers, withBuffers } from "../../codec/keep-buffers.ts";
import { checkModuleFile, explainReplaced, urlBeside } from "../../jobs/module-file.ts";
import { reviveError, uncaughtError } from "../../jobs/portable-error.ts";
import { joinProcessEnd } from "../process-end.ts";
import { nativeMemoryData } from "../native-memory.ts";
import { processMemoryBytes, defaultThreadCount } from "../process-memory.ts";
import type {
  CalledMessage,
  CallsMessage,
  FromThread,
  LastStarted,
  SentBatch,
  TaskEnds,
  TaskMessage,
  ToThread,
} from "../thread-messages.ts";
import { longBatch, expandAnswer, shortenBatch, type ShortAnswer, type ShortBatch } from "../thread-messages.ts";
import {
  begunBatchWord,
  callsWord,
  createThreadWords,
  endingWord,
  importsWord,
  runningBatchWord,
  threadData,
  type ThreadWords,
} from "../thread-words.ts";
import { AnswerBoard } from "../answer-board.ts";
import { awakeRanMsMax, createMailboxes, ThreadChannel } from "../thread-channel.ts";
import { createThreadLink } from "../thread-link.ts";
import { printOutput } from "../thread-output.ts";
import { BatchWatch } from "./batch-watch.ts";
import { HoldWatch } from "./hold-watch.ts";
import { followEnv, workerOptionsOf, type ThreadProfile } from "../../shipping/state/thread-profile.ts";
import type { DriverWarning } from "../../shipping/state/expected-state.ts";
import { dropListeners } from "../../shipping/state/per-thread.ts";
import { withoutHeapFlag } from "./heap-flag.ts";
import { disposeMsMax } from "../../shipping/state/thread-values.ts";

/** The build has all its files in one folder. */
const workerUrl: string = urlBeside(import.meta.url, "thread-worker").replace(/pool(?=\/thread-worker\.ts$)/, "inside");

/** Throws if threads cannot work here: in Bun, and in a bundle without their program. */
export function checkThreadsStart(): void {
  if (readableFormat() === undefined) {
    throw new RuntimeError(
      "invalid-argument",
      "this engine cannot send functions to threads, because its node:v8 has no Serializer; set threads: 0, so that functions " +
        "run in this thread, or use Node.js",
    );
  }
  checkModuleFile(workerUrl, "@tutti/runtime");
}

/** A worker thread of the pool. */
export interface Thread {
  readonly profile: ThreadProfile;
  /** True if it has values of `perThread` or of recipes. */
  hasValues(): boolean;
  /**
   * Sends the changes of `process.env`, if the thread follows this process. `isUrgent`: the next function may read it.
   */
  updateEnv(isUrgent: boolean): void;
  /** Disposes the values of `perThread`, and ends the thread. */
  close(): Promise<void>;
  /** Describes a stage or a function, once. Must precede its first task or call. */
  announce(key: string, describe: () => Extract<ToThread, { kind: "stage" | "function" }>): void;
  /** Sends a broadcast, once until it is released. Must precede the first stage that uses it. */
  share(broadcast: CapturedBroadcast): void;
  /** Forgets what was announced under these keys. */
  forget(keys: readonly string[]): void;
  /**
   * Runs the first task, and as many others as take little time. Call it again only after the answer. Rejects with
   * `worker-lost` if the thread ends.
   */
  runTasks(tasks: readonly TaskMessage[], lastStarted?: LastStarted): Promise<TaskEnds>;
  /** Runs calls. `transfers` are moved to the thread. Another batch may follow once this one waits for I/O. */
  runCalls(batch: SentBatch, transfers: readonly ArrayBuffer[], caller: BatchCaller): Promise<CalledMessage>;
  /** Makes it the host of actors. Its answers go to the option `onAnswers`. */
  hostActors(ring: RingMemory): HostThreadPort;
  /** Resolves when the setup modules and these announced functions have loaded. Rejects with their error. */
  warmUp(functions: Extract<ToThread, { kind: "warmUp" }>["functions"]): Promise<void>;
  /** Ends the thread for calls that do not return, unless `isStuck` turns false while it imports their modules. */
  abandon(isStuck: () => boolean, givesWay?: () => boolean): Promise<void>;
  /** Returns the size of the thread's heap and buffers. 0 if the thread cannot answer. */
  heldBytes(): Promise<number>;
  /**
   * Ends the thread. A running task is rejected at once with `reason` or `worker-lost`. Resolves when the thread has
   * ended, or after ten seconds if it cannot end, or at once if it is retired while it works. Such a thread does not
   * keep the program alive.
   */
  terminate(reason?: RuntimeError): Promise<void>;
}

/** The connection to a thread that hosts actors. See `HostLink`. */
export interface HostThreadPort extends Pick<HostLink, "post" | "abort" | "isExecuting"> {
  /** Delivers all messages that have arrived. */
  drain(): void;
}

/** The connection of a running batch to its caller. */
export interface BatchCaller {
  readonly onNote: (note: CallNote) => void;
  readonly aborts: BatchAborts;
}

type RanMessage = Extract<FromThread, { kind: "ran" }>;
type Answer = RanMessage | CalledMessage | Extract<FromThread, { kind: "disposed" | "warmed" }>;

/** A task or a batch of calls without an answer. */
interface Asked {
  readonly answer: PromiseWithResolvers<Answer>;
  readonly watch: BatchWatch | undefined;
  /** True if the thread had other work when it was sent. */
  readonly isBeside: boolean;
}

/** Batches count from 1. */
const taskId = 0;

export interface ThreadOptions {
  /** undefined: V8's own limit. */
  readonly heapBytesMax: number | undefined;
  /** See {@link nativeMemoryBytes}. undefined: an equal share of the memory of this process. */
  readonly nativeBytesMax?: number | undefined;
  readonly profile: ThreadProfile;
  /** True if the thread has the arguments and the current variables of this process, because that is the driver. */
  readonly followsProcess: boolean;
  readonly times?: CallTimes | undefined;
  readonly onWarning: (warning: DriverWarning) => void;
  /** Called when a task creates a file in a folder of its own making. */
  readonly onSpill?: () => void;
  /** Called once, when the thread cannot run anything more. A retired thread lives on until `exited` resolves. */
  readonly onEnd: (exited: Promise<void> | undefined, reason: RuntimeError) => void;
  /** Only for a thread that hosts actors. Such a thread always counts as working. */
  readonly onAnswers?: (message: FromHost) => void;
}

/** Share of the heap for new objects. */
const youngShare = 1 / 8;

/** V8's own value is 48 MB. With this one, tasks that create millions of rows take a fifth less CPU time. */
const youngMbMax = 192;

/**
 * Threads inherit `--input-type`, with which Node.js rejects a file as the entry point, but not a file that the entry
 * point imports. Passing `execArgv` without the flag is no remedy: Node.js then rejects all flags that concern the
 * whole process.
 */
function entryUrl(): URL {
  const hasInputType = /--input[-_]type/.test([...process.execArgv, process.env["NODE_OPTIONS"]].join(" "));
  if (!hasInputType) return new URL(workerUrl);
  return new URL(`data:text/javascript,${encodeURIComponent(`import ${JSON.stringify(workerUrl)};`)}`);
}

/** Starts a thread. An idle thread does not keep the program alive. */
export function startThread(options: ThreadOptions): Thread {
  return new WorkerThread(options);
}

class WorkerThread implements Thread {
  readonly profile: ThreadProfile;
  readonly updateEnv: (isUrgent: boolean) => void;
  readonly #options: ThreadOptions;
  readonly #words = createThreadWords();
  readonly #board = new AnswerBoard();
  readonly #holds = new HoldWatch(this.#words);
  readonly #worker: Worker;
  readonly #channel: ThreadChannel<ToThread, FromThread>;
  readonly #abortPort: MessagePort;
  readonly #exited: Promise<void>;
  readonly #announced = new Set<string>();
  /** Broadcasts that this thread has, by id, each with the function that stops waiting for its release. */
  readonly #shared = new Map<string, () => void>();
  readonly #asked = new Map<number, Asked>();
  readonly #dropValue = (id: string): void => void (this.#hasValues && this.#post({ kind: "dropValue", id }));
  #hasValues = false;
  /** True if decoded rows of earlier tasks may take a part of the heap. */
  #mayKeepRows = false;
  /** True while the thread works for calls that nobody waits for. */
  #isAbandoned: (() => boolean) | undefined;
  #batchCount = 0;
  #lastRanMs = 0;
  #endedBy: RuntimeError | undefined;
  #ending: Promise<void> | undefined;

  constructor(options: ThreadOptions) {
    const { profile, followsProcess } = options;
    this.profile = profile;
    this.#options = options;
    const mailboxes = createMailboxes();
    const link = createThreadLink({ isInDriver: followsProcess, times: options.times?.memory });
    this.#abortPort = link.abortPort;
    this.#words[importsWord] = 1;
    const data = { ...threadData(this.#words), ...this.#board.data, ...mailboxes, ...link.data };
    this.#worker = openWorker(options, data, link.transferList);
    this.#channel = new ThreadChannel<ToThread, FromThread>(link.port, {
      side: "parent",
      mailboxes,
      mayWait: () => this.#asked.size === 1,
      onMessage: (message) => this.#receive(message),
      onUnreadable: (cause) => void this.terminate(unreadable("a report or a note of a function", cause)),
    });
    link.port.unref();
    if (profile.setup.length > 0) this.#post({ kind: "setup", modules: profile.setup });
    this.updateEnv = followsProcess
      ? followEnv(profile.env, (changes) => this.#post({ kind: "env", changes }))
      : () => undefined;
    this.#exited = guardUntilExit(this.#worker, this.#words, () => this.#ending !== undefined);
    this.#listenForEnd();
    dropListeners.add(this.#dropValue);
  }

  hasValues(): boolean {
    return this.#hasValues;
  }

  async warmUp(functions: Extract<ToThread, { kind: "warmUp" }>["functions"]): Promise<void> {
    const id = (this.#batchCount += 1);
    const answer = await this.#ask(id, () => this.#post({ kind: "warmUp", id, functions }));
    if ("error" in answer && answer.error !== undefined) throw reviveError(answer.error);
  }

  async abandon(isStuck: () => boolean, givesWay?: () => boolean): Promise<void> {
    this.#isAbandoned = isStuck;
    if (await isStuckAfterImports(this.#words, isStuck, givesWay)) await this.terminate();
  }

  async close(): Promise<void> {
    if (this.#isAbandoned?.() === true) return void this.terminate();
    // A model must not be disposed while it computes. A retired thread disposes its values itself.
    if (this.#hasValues && !(hasAddon(this.#words) && this.#asked.size > 0)) {
      // The thread's own time limit does not work while a function blocks it.
      const timer = setTimeout(() => this.#end("it is blocked"), disposeMsMax + 500);
      const id = (this.#batchCount += 1);
      const answer = await this.#ask(id, () => this.#post({ kind: "dispose", id })).catch((thrown: unknown) => ({
        warnings: [`perThread: dispose failed: ${String(thrown)}`],
      }));
      clearTimeout(timer);
      for (const text of "warnings" in answer ? answer.warnings : [])
        this.#options.onWarning({ driver: "", code: "TUTTI_PERFORMANCE", text });
    }
    await this.terminate();
  }

  announce(key: string, describe: () => Extract<ToThread, { kind: "stage" | "function" }>): void {
    if (this.#announced.has(key)) return;
    const message = describe();
    this.#announced.add(key);
    if (message.kind === "stage") this.updateEnv(true);
    this.#post(withBuffers(message, message.kind === "stage" ? [message.args] : []));
  }

  share({ shipment, onRelease }: CapturedBroadcast): void {
    if (this.#shared.has(shipment.id)) return;
    const stop = onRelease(() => {
      stop();
      this.#shared.delete(shipment.id);
      this.#post({ kind: "dropBroadcast", id: shipment.id });
    });
    this.#shared.set(shipment.id, stop);
    this.#post({ kind: "broadcast", shipment });
  }

  forget(keys: readonly string[]): void {
    const known = keys.filter((key) => this.#announced.delete(key));
    if (known.length > 0) this.#post({ kind: "forget", keys: known });
  }

  async runTasks(tasks: readonly TaskMessage[], lastStarted?: LastStarted): Promise<TaskEnds> {
    for (const { attempt, kept } of tasks) {
      const names = kept?.names.filter((name) => name !== undefined) ?? [];
      for (const name of names) this.#announced.add(name);
      this.#mayKeepRows = attempt === 0 && kept !== undefined && (this.#mayKeepRows || names.length > 0);
    }
    const args = tasks.map(({ partitionArgs }) => partitionArgs);
    return (
      (await this.#ask(taskId, () =>
        this.#post(withBuffers({ kind: "tasks", tasks, lastStarted }, args)),
      )) as RanMessage
    ).ends;
  }

  runCalls(
    batch: SentBatch,
    transfers: readonly ArrayBuffer[],
    { onNote, aborts }: BatchCaller,
  ): Promise<CalledMessage> {
    this.#mayKeepRows = false;
    const watch = new BatchWatch(batch, onNote, this.#asked.size === 0 ? this.#board : undefined);
    const id = (this.#batchCount += 1);
    const usesBoard = watch.board !== undefined;
    const { calls, resultBytesMax } = batch;
    const message = {
      kind: "calls",
      id,
      calls,
      resultBytesMax,
      usesBoard,
      lastStarted: usesBoard ? undefined : watch.lastStarted,
    } as const;
    const passOn = (abort: CallAbort): void => sendAbort(this.#abortPort, this.#words, [id, abort]);
    for (const abort of aborts.follow(passOn)) passOn(abort);
    const answer = this.#ask(id, () => this.#postCalls(message, transfers), watch);
    if (canBeHeld(calls) && this.#asked.has(id)) this.#holds.add(id, onNote);
    if (this.#lastRanMs < awakeRanMsMax) this.#channel.shortWait.begin();
    return answer as Promise<CalledMessage>;
  }

  hostActors(ring: RingMemory): HostThreadPort {
    this.#post({ kind: "hostActors", ring });
    return {
      post: (message, transfers) => this.#post(message, transfers),
      abort: (id, abort) => sendAbort(this.#abortPort, this.#words, [id, abort]),
      isExecuting: (id) => Atomics.load(this.#words, runningBatchWord) === (id | 0),
      drain: () => this.#channel.drain(),
    };
  }

  #hasWork(): boolean {
    return this.#asked.size > 0 || this.#options.onAnswers !== undefined;
  }

  async heldBytes(): Promise<number> {
    try {
      const { used_heap_size: heap, external_memory: buffers } = await this.#worker.getHeapStatistics();
      return heap + buffers;
    } catch {
      // The thread has ended meanwhile.
      return 0;
    }
  }

  #settle(id: number): Asked | undefined {
    const settled = this.#asked.get(id);
    this.#asked.delete(id);
    this.#holds.remove(id);
    this.#channel.shortWait.end();
    // A late answer must not let the program exit while it waits for the end of the thread.
    if (settled !== undefined && this.#asked.size === 0) this.#worker.unref();
    return settled;
  }

  #endWith(reason: RuntimeError): void {
    if (this.#endedBy !== undefined) return;
    this.#endedBy = reason;
    dropListeners.delete(this.#dropValue);
    for (const stop of this.#shared.values()) stop();
    // The thread starts no call once it sees this word, so the batches after the begun one never run.
    Atomics.store(this.#words, endingWord, 1);
    const begunId = Atomics.load(this.#words, begunBatchWord);
    for (const [id, { watch, isBeside }] of [...this.#asked]) {
      // A batch that had the thread alone is charged, because its imports may be what ends threads.
      if (isBeside && id > begunId) watch?.takeBack();
      else watch?.fail();
      this.#settle(id)?.answer.reject(this.#endedBy);
    }
    this.#options.onEnd(hasAddon(this.#words) ? this.#exited : undefined, reason);
  }

  #end(why: string, cause?: unknown): void {
    // Another thread would run out of memory, too, unless kept rows took it. A second attempt runs without them.
    const code = (cause as { readonly code?: unknown } | undefined)?.code;
    const error =
      code === "ERR_WORKER_OUT_OF_MEMORY" && !this.#mayKeepRows
        ? heapExceeded(why, cause)
        : new RuntimeError("worker-lost", `the thread ended: ${why}`, { cause });
    this.#endWith(error);
  }

  #ask(id: number, send: () => void, watch?: BatchWatch): Promise<Answer> {
    const answer = Promise.withResolvers<Answer>();
    try {
      if (this.#endedBy !== undefined) throw this.#endedBy;
      // This throws if a value cannot be cloned. Nothing was sent then.
      send();
      this.#asked.set(id, { answer, watch, isBeside: this.#asked.size > 0 });
      this.#worker.ref();
    } catch (thrown) {
      // The caller gets no note before this function returns.
      void Promise.resolve().then(() => {
        watch?.fail();
        answer.reject(thrown);
      });
    }
    return answer.promise;
  }

  /** A batch may end early. So one that cannot be sent is halved, until the call with the bad argument fails alone. */
  #postCalls(message: CallsMessage, transfers: readonly ArrayBuffer[]): void {
    try {
      this.#post(shortenBatch(message) ?? longBatch(message), transfers);
    } catch (thrown) {
      if (message.calls.length === 1) throw thrown;
      this.#postCalls({ ...message, calls: message.calls.slice(0, message.calls.length >> 1) }, transfers);
    }
  }

  #receive(sent: FromThread | ShortAnswer): void {
    const message = Array.isArray(sent) ? expandAnswer(sent) : sent;
    restoreBuffers(message);
    if (message.kind === "crashed") {
      const error = reviveError(message.error);
      if (message.wasEnding) this.#end(error.message, error);
      else if (this.#hasWork()) this.#endWith(uncaughtError(error));
      else this.#warnOfCrash(error);
      void this.terminate();
    } else if (message.kind === "note" || message.kind === "answered")
      this.#asked.get(message.id)?.watch?.receive(message);
    else if (message.kind === "answers") this.#options.onAnswers?.(message);
    else if (message.kind === "output") printOutput(this.#words, message);
    else if (message.kind === "warning") this.#options.onWarning(message);
    else if (message.kind === "created") this.#hasValues = true;
    else if (message.kind === "spills") this.#options.onSpill?.();
    else {
      if (message.kind === "called") this.#lastRanMs = message.ranMs;
      const { answer, watch } = this.#settle(message.kind === "ran" ? taskId : message.id) ?? {};
      answer?.resolve(message.kind === "called" ? watch!.end(message) : message);
    }
  }

  #warnOfCrash(error: Error): void {
    this.#options.onWarning({
      driver: "",
      code: "TUTTI_OPERATION",
      text: `a thread was ended by an error that nothing caught: ${inspect(error)}`,
    });
  }

  async terminate(reason?: RuntimeError): Promise<void> {
    if (reason !== undefined) this.#endWith(reason);
    this.#end("it was terminated");
    await (this.#ending ??= endThread(this.#worker, this.#words, () => this.#post({ kind: "retire" })));
  }

  #post(message: ToThread | ShortBatch, transfers?: readonly ArrayBuffer[]): void {
    this.#channel.post(message, transfers);
  }

  #listenForEnd(): void {
    for (const event of ["error", "exit"]) this.#worker.on(event, () => this.#channel.drain());
    // With work, the error reaches its caller.
    this.#worker.on(
      "error",
      (cause: Error) => !this.#hasWork() && this.#endedBy === undefined && this.#warnOfCrash(cause),
    );
    this.#worker.on("error", (cause) =>
      this.#end(explainReplaced(cause, workerUrl, "@tutti/runtime") ?? messageOf(cause), cause),
    );
    this.#worker.on("exit", (code) => this.#end(`exit code ${code}`));
  }
}

function openWorker(
  { heapBytesMax, nativeBytesMax, profile, followsProcess }: ThreadOptions,
  data: Readonly<Record<string, unknown>>,
  transferList: MessagePort[],
): Worker {
  const start = (): Worker =>
    new Worker(entryUrl(), {
      name: "tutti-task",
      workerData: { ...data, ...nativeMemoryData(nativeBytesMax) },
      transferList,
      argv: followsProcess ? process.argv.slice(2) : [],
      ...workerOptionsOf(profile),
      ...limitsOf(heapBytesMax),
    });
  const worker = heapBytesMax === undefined ? start() : withoutHeapFlag(start);
  worker.unref();
  return worker;
}

/** Keeps the end of the process from ending the thread inside a native call. Resolves when the thread has ended. */
async function guardUntilExit(worker: Worker, words: ThreadWords, isEnding: () => boolean): Promise<void> {
  const leaveProcessEnd = joinProcessEnd(() => {
    Atomics.store(words, endingWord, 1);
    return Atomics.load(words, callsWord) > 0 || mayBeInAddon(words, { isRetired: isEnding() }) ? "busy" : "quiet";
  });
  await new Promise((resolve) => worker.once("exit", resolve));
  leaveProcessEnd();
}

function limitsOf(heapBytesMax: number | undefined): WorkerOptions {
  const heapMb = (heapBytesMax ?? processMemoryBytes() / defaultThreadCount()) / (1024 * 1024);
  const maxYoungGenerationSizeMb = Math.min(youngMbMax, Math.ceil(heapMb * youngShare));
  if (heapBytesMax === undefined) return { resourceLimits: { maxYoungGenerationSizeMb } };
  return { resourceLimits: { maxYoungGenerationSizeMb, maxOldGenerationSizeMb: heapMb - maxYoungGenerationSizeMb } };
}
