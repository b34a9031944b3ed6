// The program of a task thread. It runs one task at a time, and keeps stages, functions and broadcasts between tasks.
import { workerData } from "node:worker_threads";
import type { ActorHost } from "../../actors/host/actor-host.ts";
import { reviveBroadcast, type Broadcast } from "../../broadcast/broadcast.ts";
import { importModules } from "../../shipping/closure/modules/import-modules.ts";
import { loadClosures } from "../../shipping/closure/rebuild/revive.ts";
import { RuntimeError } from "../../runtime-error.ts";
import type { DriverWarning } from "../../shipping/state/expected-state.ts";
import { runLazyChecks } from "../../shipping/state/lazy-checks.ts";
import { setVariables } from "../../shipping/state/state-options.ts";
import { threadValues } from "../../shipping/state/thread-values.ts";
import { openAttemptBlocks } from "../../blocks/attempt-blocks.ts";
import { restoreBuffers, withBuffers } from "../../codec/keep-buffers.ts";
import { hostActors } from "./host-actors.ts";
import { dropKeptRows, openInputs } from "./kept-rows.ts";
import { isNativePending, runNative } from "../native-calls.ts";
import { portError } from "../../jobs/portable-error.ts";
import { CallRunner, type MakeFunction } from "./run-calls.ts";
import { loadStage, runTask, type LoadedStage } from "../../jobs/run-task.ts";
import { ThreadChannel, type Mailboxes } from "../thread-channel.ts";
import { ownThreadLink } from "../thread-link.ts";
import { expandBatch } from "../thread-messages.ts";
import type { ShortBatch, FromThread, TaskEnd, TaskMessage, ToThread } from "../thread-messages.ts";
import type { DoneMessage } from "../../jobs/run-task.ts";
import { redirectOutput } from "../thread-output.ts";
import { endingWord, importsWord, ownThreadWords } from "../thread-words.ts";
import { asUserImport, asWork, drainThread, throwIfEnding, watchAddons } from "../user-addons.ts";

type StageMessage = Extract<ToThread, { kind: "stage" }>;

/** Loaded stages. A failure to load stays here until a task needs the stage. */
const stages = new Map<string, Promise<LoadedStage>>();

/** Broadcasts are decoded at most once in each thread. */
const broadcasts = new Map<string, Broadcast<unknown>>();

/** Call this before the first `await`, because a broadcast may be dropped meanwhile. */
function broadcastsOf(ids: readonly string[]): ReadonlyMap<string, Broadcast<unknown>> {
  return new Map([...broadcasts].filter(([id]) => ids.includes(id)));
}

/** Settles when the setup modules have loaded. Their error fails every task and call. */
let setup: Promise<unknown> | undefined;

/** undefined: this thread runs calls and tasks. */
let actors: ActorHost | undefined;

const link = ownThreadLink();
const words = ownThreadWords()!;
const channel = new ThreadChannel<FromThread, ToThread>(link.port, {
  side: "thread",
  mailboxes: workerData as Mailboxes,
  // A caller that awaits each call sends the next one right after the answer.
  mayWait: () => true,
  onMessage: receive,
  // The parent would wait for an answer for ever.
  onUnreadable: crash,
});
const calls = new CallRunner(channel, link, words);
const post = (message: FromThread): void => channel.post(message);
const warn = (warning: DriverWarning): void => post({ kind: "warning", ...warning });
threadValues.onCreate = () => post({ kind: "created" });
threadValues.onWarning = (text) => warn({ driver: "", code: "TUTTI_PERFORMANCE", text });

function crash(thrown: unknown): void {
  calls.hasCrashed = true;
  post({ kind: "crashed", error: portError(thrown), wasEnding: Atomics.load(words, endingWord) === 1 });
}

async function loadAnnounced(message: StageMessage): Promise<LoadedStage> {
  const here = { broadcasts: broadcastsOf(message.broadcastIds), relocation: message.relocation, warn };
  await setup;
  return await asUserImport(() => loadStage(message, here));
}

/** Tasks that have ended wait no longer than this for the start of another one. */
const tasksMsMax = 5;

async function runTasks({ tasks, lastStarted }: Extract<ToThread, { kind: "tasks" }>): Promise<void> {
  const startedAtMs = performance.now();
  const ends: TaskEnd[] = [];
  for (const [index, task] of tasks.entries()) {
    if (index > 0 && lastStarted && Atomics.compareExchange(lastStarted, 0, index - 1, index) < 0) break;
    const end = await runAnnounced(task).catch((thrown: unknown): TaskEnd => ({
      kind: "failed",
      error: portError(thrown),
    }));
    ends.push(end);
    if (end.kind === "failed" || performance.now() > startedAtMs + tasksMsMax) break;
  }
  const notes = ends.flatMap((end) => (end.kind === "done" ? end.notes : []));
  post(withBuffers({ kind: "ran", ends: [ends[0]!, ...ends.slice(1)] }, notes));
}

async function runAnnounced(task: TaskMessage): Promise<DoneMessage> {
  const stage = await stages.get(task.stageKey);
  if (stage === undefined) throw new RuntimeError("invalid-argument", `stage ${task.stageKey} was never announced`);
  throwIfEnding();
  const done = await runTask(stage, {
    partition: task.partition,
    attempt: task.attempt,
    partitionArgs: task.partitionArgs,
    inputs: openInputs(task),
    blocks: openAttemptBlocks(task.place, () => post({ kind: "spills" })),
    isMetered: task.isMetered === true,
    checkpoint: () => {
      throwIfEnding();
      if (Atomics.load(task.jobIsOver, 0) === 1) throw new RuntimeError("canceled", `${stage.name} has ended`);
    },
  });
  runLazyChecks();
  return done;
}

async function loadFunction(message: Extract<ToThread, { kind: "function" }>): Promise<MakeFunction> {
  const here = { broadcasts: broadcastsOf(message.broadcastIds), relocation: message.relocation, warn };
  await setup;
  return await asUserImport(() => loadClosures(message.closures, here, message.isTemplate === true));
}

async function warmUp({ id, functions }: Extract<ToThread, { kind: "warmUp" }>): Promise<void> {
  try {
    await setup;
    for (const { key, isCalled } of functions) {
      const [fn] = (await calls.functions.get(key))?.(undefined) ?? [];
      if (isCalled) await fn?.();
    }
    post({ kind: "warmed", id, error: undefined });
  } catch (thrown) {
    post({ kind: "warmed", id, error: portError(thrown) });
  }
}

redirectOutput(words, post);
watchAddons();
Atomics.sub(words, importsWord, 1);

// By default Node.js would end the thread in the middle of its native calls.
process.on("uncaughtException", crash);

// `process.exit()` throws the error of this listener, so the native call fails that called the function.
process.on("exit", () => {
  if (isNativePending())
    throw new RuntimeError("task-failed", "process.exit() was called in the middle of a query or an import");
});

function receive(sent: ToThread | ShortBatch): void {
  channel.shortWait.end();
  const message = Array.isArray(sent) ? expandBatch(sent) : sent;
  restoreBuffers(message);
  switch (message.kind) {
    case "stage": {
      // Modules may load native addons.
      const loading = runNative(() => loadAnnounced(message));
      loading.catch(() => undefined);
      stages.set(message.stageKey, loading);
      break;
    }
    case "tasks":
      void asWork(() => threadValues.track(runTasks(message)));
      break;
    case "function": {
      const loading = runNative(() => loadFunction(message));
      loading.catch(() => undefined);
      calls.functions.set(message.key, loading);
      break;
    }
    case "calls":
      // A call that runs out of memory is not repeated, so it gets the whole heap.
      dropKeptRows();
      void asWork(() => threadValues.track(calls.run(message)));
      break;
    case "hostActors":
      actors = hostActors(message.ring, { channel, words, calls });
      break;
    case "orders":
    case "order":
      actors!.receive(message);
      break;
    case "warmUp":
      void asWork(() => warmUp(message));
      break;
    case "setup":
      setup = runNative(() => asUserImport(() => importModules(message.modules)));
      setup.catch(() => undefined);
      break;
    case "env":
      setVariables(message.changes);
      break;
    case "dispose":
      void asWork(() => threadValues.dispose()).then((warnings) =>
        post({ kind: "disposed", id: message.id, warnings }),
      );
      break;
    case "dropValue":
      threadValues.drop(message.id);
      break;
    case "retire":
      link.port.unref();
      void drainThread();
      break;
    case "broadcast":
      broadcasts.set(message.shipment.id, reviveBroadcast(message.shipment));
      break;
    case "dropBroadcast":
      broadcasts.delete(message.id);
      break;
    case "forget":
      for (const key of message.keys) if (!stages.delete(key)) calls.functions.delete(key);
      dropKeptRows(message.keys);
      break;
    default:
      message satisfies never;
  }
}
