import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, hostname, tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { listenForLinks } from "@tutti/link";
import {
  checkOptions,
  isLoopback,
  type OptionNames,
  type OptionRules,
  showValue,
  withValidCallback,
} from "@tutti/stdx";
import {
  checkBind,
  type ClusterAddress,
  type ClusterSecurity,
  defaultListen,
  linkOptions,
  securityNames,
} from "../wire/cluster-link.ts";
import { type CoordOptions, endOf, openCoord, sessionNames, workerNameOf } from "../coordination/coord-place.ts";
import { followMaster } from "../coordination/follow-master.ts";
import { fixedLeader, watchElection, type LeaderWatch } from "../coordination/leader-watch.ts";
import { processMemoryBytes } from "../../executor/process-memory.ts";
import type { BlockCodec } from "../../executor/stored-block.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { createWorkerLife, type WorkerLife, type WorkerLifeParts } from "./worker-life.ts";
import { createPeers, directoryField } from "./worker-peers.ts";

export const workerOptionNames: OptionNames<WorkerSettings & CoordOptions & { readonly master: ClusterAddress }> = {
  master: true,
  coord: true,
  slotCount: true,
  listen: true,
  advertise: true,
  directory: true,
  compression: true,
  readsNeighborFiles: true,
  workBytesMax: true,
  heapBytesMax: true,
  memoryBytesMax: true,
  allowClosures: true,
  onEvent: true,
  ...sessionNames,
  ...securityNames,
};
const optionRules: OptionRules<WorkerSettings> = {
  toError: (message) => new RuntimeError("invalid-argument", message),
  foreign: { cores: { use: "slotCount" }, threads: { use: "slotCount" }, maxThreads: { use: "slotCount" } },
};

/** Pause before a worker starts again after it could not reach the coordination service or was declared lost. */
const restartAfterMs = 200;

/** How often a draining worker checks if it may end. */
const idleAfterMs = 50;

/** V8's own limit on machines with much memory. */
const heapBytesLargest = 4 * 1024 * 1024 * 1024;

/** A process with two threads hardly starts with less. */
const memoryBytesMin = 128 * 1024 * 1024;

function codecOf(compression: string | undefined, host: string): BlockCodec | undefined {
  if (compression === "none") return undefined;
  if (compression === "zstd") return "zstd";
  if (compression === undefined) return isLoopback(host) ? undefined : "zstd";
  throw new RuntimeError(
    "invalid-argument",
    `compression must be "zstd" or "none", got ${JSON.stringify(compression)}`,
  );
}

/** How a worker finds its master: by its address, or by the election in a coordination service. */
export type WorkerPlace = { readonly master: ClusterAddress } | CoordOptions;

/** Resources that a worker offers, and its address. */
export interface WorkerSettings extends ClusterSecurity {
  /** Number of tasks that run at once. Default: the cores of this machine. */
  readonly slotCount?: number;
  /** Address on which other workers fetch blocks from this one. Default: a free port on 127.0.0.1. */
  readonly listen?: ClusterAddress;
  /** Address under which others reach this worker, if it differs from `listen`, for example in a container. */
  readonly advertise?: ClusterAddress;
  /**
   * Folder in which the worker creates its directory for blocks. `close()` removes it. Default: the system's for
   * temporary files.
   */
  readonly directory?: string;
  /**
   * Compression of rows between stages, used if it saves at least a tenth. All workers read both forms. Default: `zstd`
   * if the worker listens to other machines, and `none` on one machine, where compression is slower than copying.
   */
  readonly compression?: "zstd" | "none";
  /**
   * True: tasks read the block files of workers on the same machine. False: they fetch those blocks over the network, too.
   * Default: true.
   */
  readonly readsNeighborFiles?: boolean;
  /** Bytes that one task may hold while it works. Default: an eighth of the memory, divided by the slots. */
  readonly workBytesMax?: number;
  /**
   * Heap limit of one task. A task that needs more fails, and the worker goes on. Default: four fifths of the memory,
   * divided by the slots, at most 4 GiB.
   */
  readonly heapBytesMax?: number;
  /**
   * Memory limit of the whole process, including buffers, native memory and threads. Above 60 % tasks spill earlier,
   * above 80 % the worker takes no new tasks, and at 95 % the task that uses most memory fails with `out-of-memory`.
   * Default: four fifths of the memory of the machine or container.
   */
  readonly memoryBytesMax?: number;
  /**
   * If false, the worker runs only exports of modules that are installed where it was started, and no functions of
   * drivers. Default: true.
   */
  readonly allowClosures?: boolean;
  /** Called with a line for people when something happens. */
  readonly onEvent?: (line: string) => void;
}

/** Options of {@link startWorker}. */
export type WorkerOptions = WorkerSettings & WorkerPlace;

/** A process that runs tasks for a master. */
export interface ClusterWorker extends AsyncDisposable {
  /**
   * Takes no new tasks, waits until no task is running and no output is needed, and closes. After `timeoutMs` (default
   * 60,000) it closes anyway, and others recompute the outputs that are still needed.
   */
  drain(options?: { readonly timeoutMs?: number }): Promise<void>;
  /** Ends running tasks and frees everything. Further calls do nothing. */
  close(): Promise<void>;
}

/**
 * Starts a worker. It registers with the master, again after each broken link, and runs the tasks that it gets. When
 * another master is elected, the worker continues its tasks for that one. Everyone who knows the secret can run code in
 * this process. Without a secret that is everyone who can reach the address on this machine. There is no sandbox.
 *
 * ```ts no-run
 * import { startWorker } from "@tutti/runtime/cluster";
 *
 * const worker = await startWorker({ coord: "zk1:2181,zk2:2181/tutti", slotCount: 2 });
 * process.once("SIGTERM", () => void worker.close());
 * ```
 */
export async function startWorker(options: WorkerOptions): Promise<ClusterWorker> {
  checkOptions<WorkerSettings>("startWorker", options, workerOptionNames, {
    ...optionRules,
    flags: ["allowClosures", "readsNeighborFiles"],
  });
  options = withValidCallback("startWorker", options, "onEvent");
  const { listen = defaultListen, onEvent = () => undefined } = options;
  checkBind(listen.host, options);
  const slotCount = options.slotCount ?? availableParallelism();
  const processBytes = processMemoryBytes();
  const workBytesMax = options.workBytesMax ?? Math.floor(processBytes / 8 / slotCount);
  const heapBytesMax =
    options.heapBytesMax ?? Math.min(heapBytesLargest, Math.floor((processBytes * 4) / 5 / slotCount));
  const memoryBytesMax = options.memoryBytesMax ?? Math.floor((processBytes * 4) / 5);
  if (!(memoryBytesMax >= memoryBytesMin)) {
    throw new RuntimeError(
      "invalid-argument",
      `memoryBytesMax must be at least ${memoryBytesMin}, got ${showValue(memoryBytesMax)}`,
    );
  }
  const directory = mkdtempSync(path.join(options.directory ?? tmpdir(), "tutti-worker-"));
  const peers = createPeers(options, { directory, readsNeighborFiles: options.readsNeighborFiles ?? true });
  const server = await listenForLinks(listen, {
    ...linkOptions(`worker ${process.pid}`, { [directoryField]: directory }, options),
    onLink: (link) => peers.accept(link),
  });
  const reached = options.advertise ?? server.address;
  const about = {
    role: "worker",
    slots: String(slotCount),
    host: reached.host,
    port: String(reached.port),
    machine: hostname(),
    pid: String(process.pid),
    node: process.version,
  };
  const draining = new AbortController();
  const parts: WorkerLifeParts = {
    slotCount,
    workBytesMax,
    codec: codecOf(options.compression, listen.host),
    heapBytesMax,
    memoryBytesMax,
    allowClosures: options.allowClosures ?? true,
    directory,
    peers,
    draining: draining.signal,
    onEvent,
  };
  let life: WorkerLife | undefined;
  const live = async (leaders: LeaderWatch, name: string | undefined, signal: AbortSignal): Promise<void> => {
    const own = createWorkerLife(parts, name);
    life = own;
    const until = AbortSignal.any([signal, own.over]);
    const link = (): ReturnType<typeof linkOptions> => linkOptions(`worker ${process.pid}`, about, options);
    try {
      await followMaster({ leaders, options: link, serve: (one) => own.serve(one, until), onEvent }, until);
    } finally {
      await own.close();
    }
  };
  const closing = new AbortController();
  const serving = repeat(closing.signal, onEvent, async () => {
    if (!("coord" in options)) return await live(fixedLeader(options.master), undefined, closing.signal);
    await liveAsMember(options, about, closing.signal, live);
  });
  const close = async (): Promise<void> => {
    closing.abort();
    await serving;
    // Close the peers first, because a server closes only after its last connection.
    peers.close();
    await server.close();
    rmSync(directory, { recursive: true, force: true });
  };
  const drain: ClusterWorker["drain"] = async (limits = {}) => {
    checkOptions("worker.drain", limits, { timeoutMs: true });
    const { timeoutMs = 60_000 } = limits ?? {};
    draining.abort();
    const deadline = performance.now() + timeoutMs;
    while (life?.isIdle() === false && performance.now() < deadline && !closing.signal.aborted)
      await delay(idleAfterMs);
    await close();
  };
  return { drain, close, [Symbol.asyncDispose]: close };
}

/** Runs for one session with the coordination service. When it ends, the worker loses its name and its outputs. */
async function liveAsMember(
  options: CoordOptions,
  about: Readonly<Record<string, string>>,
  closing: AbortSignal,
  live: (leaders: LeaderWatch, name: string, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const place = await openCoord(options, closing);
  try {
    const until = AbortSignal.any([closing, endOf(place)]);
    const data = JSON.stringify(about);
    const mode = "ephemeralSequential";
    const { path: node } = await place.session.create(`${place.workers}/w`, data, { mode, signal: until });
    await live(await watchElection(place, until), workerNameOf(node), until);
  } finally {
    await place.session.close();
  }
}

async function repeat(signal: AbortSignal, onEvent: (line: string) => void, run: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await run().catch((thrown: unknown) => {
      if (!signal.aborted) onEvent(`the coordination service cannot be reached: ${String(thrown)}`);
    });
    await delay(restartAfterMs, undefined, { signal }).catch(() => undefined);
  }
}
