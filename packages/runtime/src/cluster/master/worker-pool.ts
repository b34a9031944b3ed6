import { randomUUID } from "node:crypto";
import type { EventEmitter } from "eventemitter3";
import type { Link } from "@tutti/link";
import { createBatchLeases, type WithLease } from "../../calls/batch-leases.ts";
import { processClock, type Clock } from "../../clock.ts";
import type { JobEvents } from "../../core/job-events.ts";
import { jobOf } from "../../core/master-state.ts";
import { createTaskPace } from "../../core/task-pace.ts";
import { chooseWorker, type WorkerLoad } from "../../core/placement.ts";
import { RuntimeError } from "../../runtime-error.ts";
import type { Exclusion, KnownExclusion, WorkerFailure } from "../../core/worker-health.ts";
import type { DriverWarning } from "../../state/expected-state.ts";
import { openChannel, type Channel } from "../wire/channel.ts";
import { stageKeyOf, type ClusterBlock, type Registration, type ToMaster } from "../wire/messages.ts";
import { createSlotQueue, type BorrowWish, type Waiter } from "./slot-queue.ts";
import { createWorkerHandle, type PoolWorker, type WorkerHandle } from "./worker-handle.ts";
import { createWorkerExclusions } from "./worker-exclusions.ts";

/** Tasks of a brisk stage that wait on a worker for each of its slots. */
const aheadMax = 15;

/** Maximum number of remembered lost workers. A remembered worker cannot register again under its old name. */
const lostNamesMax = 10_000;

/** Registered workers of a cluster. Jobs borrow their slots one at a time. */
export interface WorkerPool {
  /** Slots of all registered workers, busy ones included. */
  slotCount(): number;
  /** Accepts the link of a worker that wants to register. */
  register(link: Link): void;
  /**
   * Waits for a free slot, preferably on the worker that holds most of the task's input. Rejects with `no-workers` if
   * no worker is available for `workerWaitMs`.
   *
   * The job with the fewest slots is served first, and each job in the order of its calls. Tasks of a brisk stage may wait on their
   * worker instead, if many of them are left.
   */
  borrow(job: string, wish?: BorrowWish): Promise<WorkerHandle>;
  giveBack(worker: WorkerHandle, job: string): void;
  /** True if a call of `borrow` waits. */
  hasWaiters(): boolean;
  /** Records how long a task ran. */
  ended(stageKey: string, ranMs: number): void;
  /** Records a task failure caused by a worker. Repeated failures exclude it from the stage, then from all stages. */
  blame(failure: Omit<WorkerFailure, "monotonicMs">): void;
  exclusionsOf(worker: string): readonly Exclusion[];
  /** Deletes blocks on the workers that hold them. */
  drop(blocks: readonly ClusterBlock[]): void;
  /** Protects the outputs of these stages, or of all stages of these jobs, from `dropUnclaimed`. */
  claim(keys: readonly string[]): void;
  unclaim(keys: readonly string[]): void;
  /** Stops unclaimed tasks of earlier masters and deletes their outputs. */
  dropUnclaimed(): void;
  /** Stops the tasks of these stages and deletes their outputs. */
  dropStages(stageKeys: readonly string[]): void;
  all(): Iterable<PoolWorker>;
  /** Returns an id for a batch of calls. It is unique across masters. */
  newId(): string;
  /** Calls `listener` with the id of each lost worker. Returns a function that removes the listener. */
  onLost(listener: (worker: string) => void): () => void;
  /** Declares a worker lost, even if its link is up. */
  lose(worker: string, why: string): void;
  /** Attempts at a partition that earlier masters sent. For each worker, finished attempts come first. */
  inherited(partitionId: string): readonly InheritedTask[];
  /** Resolves when `count` workers are registered. */
  untilWorkers(count: number): Promise<void>;
  /** Rejects the calls of `borrow` that wait. */
  rejectWaiting(error: RuntimeError): void;
  /** Closes all links. Workers keep their tasks and outputs. */
  close(): void;
}

export interface InheritedTask {
  readonly id: string;
  readonly worker: WorkerHandle;
}

export interface WorkerPoolOptions {
  readonly emitter: EventEmitter<JobEvents>;
  /** How long tasks wait while no worker is available. After that they fail with `no-workers`. */
  readonly workerWaitMs: number;
  /** How long a disconnected worker may take to reconnect before it counts as lost. */
  readonly workerGraceMs: number;
  /** Prefix of the names for workers that register without one. Default: `w`. */
  readonly namePrefix?: string;
  /**
   * True if an unknown worker with this name may keep its tasks and outputs. Otherwise it starts again without them, because the ids
   * of its tasks may mean other jobs here. Default: all may.
   */
  readonly inheritsFrom?: (worker: string) => boolean;
  /** Exclusions that earlier masters decided. */
  readonly exclusions?: readonly KnownExclusion[];
  /** Called for each new exclusion, so that later masters can inherit it. */
  readonly onExcluded?: (exclusion: Exclusion) => void;
  readonly onWarning?: (warning: DriverWarning) => void;
  /** Returns why workers are missing. undefined: no reason is known. */
  readonly explain?: () => string | undefined;
  /** For simulators. Default: {@link processClock}. */
  readonly clock?: Clock;
}

/** Lends slots to the batches of calls of one job or driver. */
export function leasesOf(pool: WorkerPool, job: string): WithLease<WorkerHandle> {
  return createBatchLeases({
    borrow: () => pool.borrow(job),
    giveBack: (worker) => pool.giveBack(worker, job),
    hasWaiters: () => pool.hasWaiters(),
  });
}

/** Lets the workers dispose their values of `perThread`. Workers of earlier releases would not respond. */
export async function disposeValues(pool: WorkerPool): Promise<void> {
  const id = `dispose ${pool.newId()}`;
  const workers = [...pool.all()].filter(
    ({ isUp, channel }) => isUp && channel.link.peer.about?.["disposes"] === "true",
  );
  await Promise.allSettled(workers.map(async (worker) => await worker.ask(id, { kind: "dispose", id })));
}

const noLocalBytes: ReadonlyMap<string, number> = new Map();

/** Returns how many tasks a worker can take if `aheadCount` tasks may wait there for each of its slots. */
function loadOf(worker: PoolWorker, aheadCount: number): WorkerLoad & { readonly worker: PoolWorker } {
  return { worker, id: worker.id, freeSlotCount: worker.freeSlotCountWith(aheadCount) };
}

function slotCountOf(workers: ReadonlyMap<string, PoolWorker>): number {
  return [...workers.values()].reduce((sum, worker) => sum + worker.slotCount, 0);
}

/** Returns a function that gives names which no other process gives. */
function createIds(): () => string {
  const prefix = randomUUID();
  let count = 0;
  return () => `${prefix}/${(count += 1)}`;
}

function hasRoom(worker: PoolWorker): boolean {
  return worker.freeSlotCountWith(aheadMax) > 0;
}

/** True if two links come from the same worker. A name does not prove it, because another master may have given the same name. */
function isSameWorker({ link: one }: Channel, { link: other }: Channel): boolean {
  return ["machine", "pid", "host", "port"].every((field) => one.peer.about?.[field] === other.peer.about?.[field]);
}

export function createWorkerPool(options: WorkerPoolOptions): WorkerPool {
  const { emitter, workerWaitMs, workerGraceMs, clock = processClock } = options;
  const workers = new Map<string, PoolWorker>();
  const graceTimers = new Map<string, () => void>();
  const lostNames = new Set<string>();
  const queue = createSlotQueue<PoolWorker>();
  const pace = createTaskPace();
  const exclusions = createWorkerExclusions({ ...options, clock, workers, onExpiry: () => assignSlots() });
  /** Keys of the stages and jobs whose outputs `dropUnclaimed` keeps. */
  const claimed = new Set<string>();
  const lostListeners = new Set<(worker: string) => void>();
  const countWaiters = new Set<() => void>();
  let workerCount = 0;
  let isClosed = false;
  let cancelNoWorker: (() => void) | undefined;

  const choose = (waiter: Waiter): PoolWorker | undefined => {
    const monotonicMs = clock.monotonicMs();
    // The last tasks of a stage wait for free slots, so that all workers end at about the same time.
    const areMany = queue.waitingCountOf(waiter.job) > aheadMax * slotCountOf(workers);
    const aheadCount = areMany && waiter.overtakes === undefined && pace.isBrisk(waiter.stageKey) ? aheadMax : 0;
    const loads = Array.from(workers.values(), (worker) => loadOf(worker, aheadCount));
    const suitable = loads.filter(
      ({ worker, id, freeSlotCount }) =>
        freeSlotCount > 0 &&
        waiter.overtakes?.includes(id) !== true &&
        !exclusions.isAvoided(worker, waiter, monotonicMs),
    );
    return chooseWorker(suitable, waiter.localBytes ?? noLocalBytes)?.worker;
  };

  const assignSlots = (): void => {
    queue.serve({
      hasRoom: () => [...workers.values()].some(hasRoom),
      choose,
      give: (worker) => (worker.busySlotCount += 1),
    });
    cancelNoWorker?.();
    cancelNoWorker = undefined;
    const hasNoWorker = [...workers.values()].every((worker) => worker.isDraining);
    if (queue.size === 0 || !hasNoWorker || isClosed || workerWaitMs === Infinity) return;
    const giveUp = (): void => {
      const what = `no worker has been available for ${workerWaitMs} ms, and ${queue.size} tasks are waiting`;
      queue.rejectAll(new RuntimeError("no-workers", [what, options.explain?.() ?? []].flat().join("; ")));
    };
    cancelNoWorker = clock.after(workerWaitMs, giveUp);
  };

  const lose = (id: string, why: string): void => {
    const worker = workers.get(id);
    if (worker === undefined) return;
    workers.delete(id);
    graceTimers.get(id)?.();
    graceTimers.delete(id);
    exclusions.forgetWorker(id);
    lostNames.add(id);
    const [oldest] = lostNames;
    if (lostNames.size > lostNamesMax && oldest !== undefined) lostNames.delete(oldest);
    // Listeners run before the worker's tasks fail: retries must know which outputs are lost.
    for (const listener of [...lostListeners]) listener(id);
    worker.lose(new RuntimeError("worker-lost", `worker ${id} is lost: ${why}`));
    emitter.emit("workerLost", { worker: id, reason: why, atMs: clock.monotonicMs() });
    if (!isClosed) assignSlots();
  };

  const isClaimed = (stageKey: string): boolean => claimed.has(stageKey) || claimed.has(jobOf(stageKey));

  const dropUnclaimed = (channel: Channel, ids: Iterable<string>): void => {
    const stageKeys = new Set([...ids].flatMap((id) => stageKeyOf(id) ?? []).filter((key) => !isClaimed(key)));
    if (stageKeys.size > 0) channel.send({ kind: "dropStages", stageKeys: [...stageKeys] });
  };

  const admit = (channel: Channel, registration: Registration): PoolWorker | undefined => {
    const { namePrefix = "w", inheritsFrom = () => true } = options;
    const id = registration.worker ?? `${namePrefix}${(workerCount += 1)}`;
    const known = workers.get(id);
    // A name that another master has given can look like one of the coordination service.
    const isInherited = channel.link.peer.about?.["namedBy"] !== "master" && inheritsFrom(id);
    const isForeign =
      known === undefined ? registration.worker !== undefined && !isInherited : !isSameWorker(known.channel, channel);
    if (isForeign || lostNames.has(id)) {
      const reason = lostNames.has(id)
        ? "it was declared lost, and its tasks were given to other workers"
        : "its name and its outputs belong to an earlier master";
      channel.send({ kind: "reset", reason });
      channel.link.close();
      return undefined;
    }
    if (known !== undefined && registration.linkNumber < known.linkNumber) {
      channel.link.destroy();
      return undefined;
    }
    graceTimers.get(id)?.();
    graceTimers.delete(id);
    channel.send({ kind: "registered", worker: id });
    if (known !== undefined) {
      known.attach(channel, registration);
      // Messages sent while the link was down are lost, so the pool repeats its requests to drop stages.
      dropUnclaimed(channel, [...registration.running, ...registration.done.map((done) => done.id)]);
      assignSlots();
      return known;
    }
    const { slots = "1", host = "", port = "0", machine = host } = channel.link.peer.about ?? {};
    const about = { id, slotCount: Number(slots), host, port: Number(port), onFree: assignSlots };
    const worker = createWorkerHandle(about, channel, registration);
    workers.set(id, worker);
    const atMs = clock.monotonicMs();
    emitter.emit("workerJoined", {
      worker: id,
      slotCount: worker.slotCount,
      host: machine,
      address: `${host}:${port}`,
      atMs,
    });
    // Exclusions inherited from earlier masters. Listeners of this master have not seen them yet.
    exclusions.report(id, atMs);
    assignSlots();
    for (const check of [...countWaiters]) check();
    return worker;
  };

  const onDown = (worker: PoolWorker, why: string): void => {
    if (isClosed || workers.get(worker.id) !== worker) return;
    worker.isUp = false;
    graceTimers.set(
      worker.id,
      clock.after(workerGraceMs, () => lose(worker.id, why)),
    );
  };

  return {
    slotCount: () => slotCountOf(workers),
    register(link) {
      if (isClosed) return link.destroy();
      let worker: PoolWorker | undefined;
      const channel = openChannel({
        link,
        directory: undefined,
        onMessage(message) {
          const received = message as ToMaster;
          if (received.kind === "register") worker = admit(channel, received);
          else if (received.kind === "leave") lose(worker?.id ?? "", "it was closed");
          else if (worker?.channel !== channel) return;
          else if (received.kind === "drain") {
            worker.isDraining = true;
            assignSlots();
          } else if (received.kind === "pause") {
            const { isPaused, residentBytes } = received;
            Object.assign(worker, { isPaused, residentBytes });
            emitter.emit("workerPaused", { worker: worker.id, isPaused, residentBytes, atMs: clock.monotonicMs() });
            assignSlots();
          } else if (received.kind === "beat") worker.residentBytes = received.residentBytes;
          else if (received.kind === "warning") options.onWarning?.(received);
          else worker.answer(received);
        },
        onDown(reason) {
          if (worker?.channel === channel) onDown(worker, reason.message);
        },
      });
    },
    borrow(job, wish = {}) {
      if (isClosed) return Promise.reject(new RuntimeError("executor-closed", "the cluster executor is closed"));
      const waiter: Waiter = { ...wish, job, lent: Promise.withResolvers<WorkerHandle>() };
      queue.add(waiter);
      assignSlots();
      return waiter.lent.promise;
    },
    blame: exclusions.blame,
    exclusionsOf: exclusions.exclusionsOf,
    giveBack({ id }, job) {
      queue.giveBack(job);
      const worker = workers.get(id);
      if (worker === undefined) return;
      worker.busySlotCount -= 1;
      assignSlots();
    },
    hasWaiters: () => queue.size > 0,
    rejectWaiting: (error) => queue.rejectAll(error),
    ended: (stageKey, ranMs) => pace.ended(stageKey, ranMs),
    drop(blocks) {
      const held = blocks.filter((block) => block.kind === "held");
      for (const [id, own] of Map.groupBy(held, (block) => block.worker)) workers.get(id)?.dropFiles(own);
    },
    claim(keys) {
      for (const key of keys) claimed.add(key);
    },
    unclaim(keys) {
      for (const key of keys) claimed.delete(key);
    },
    dropStages(stageKeys) {
      for (const key of stageKeys) claimed.delete(key);
      exclusions.forgetStages(stageKeys);
      pace.forget(stageKeys);
      const dropped = new Set(stageKeys);
      for (const worker of workers.values()) worker.forgetInherited(dropped);
      for (const worker of workers.values()) worker.channel.send({ kind: "dropStages", stageKeys });
    },
    all: () => workers.values(),
    newId: createIds(),
    onLost(listener) {
      lostListeners.add(listener);
      return () => lostListeners.delete(listener);
    },
    lose,
    dropUnclaimed() {
      for (const worker of workers.values()) dropUnclaimed(worker.channel, worker.inherited());
    },
    inherited(partitionId) {
      return [...workers.values()].flatMap((worker) => worker.inheritedOf(partitionId).map((id) => ({ id, worker })));
    },
    untilWorkers: (wanted) =>
      new Promise((resolve) => {
        const check = (): void => {
          if (workers.size < wanted) return;
          countWaiters.delete(check);
          resolve();
        };
        countWaiters.add(check);
        check();
      }),
    close() {
      isClosed = true;
      cancelNoWorker?.();
      for (const cancel of graceTimers.values()) cancel();
      exclusions.close();
      queue.rejectAll(new RuntimeError("executor-closed", "the executor was closed"));
      for (const worker of [...workers.values()]) lose(worker.id, "the executor was closed");
    },
  };
}
