import { checkNumber, isLoopback, kinds, type OptionNames, type OptionRules, warnOnce } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import type { Logger } from "../../logger.ts";
import {
  checkBind,
  type ClusterAddress,
  type ClusterSecurity,
  defaultListen,
  securityNames,
} from "../wire/cluster-link.ts";
import { withParsedAddresses } from "../wire/address-options.ts";
import { type CoordOptions, sessionNames } from "../coordination/coord-place.ts";
import { processMemoryBytes, defaultThreadCount } from "../../threads/process-memory.ts";
import type { BlockCodec } from "../../blocks/stored-block.ts";
import { taskBudget } from "../../blocks/task-budget.ts";
import { invalidArgument, RuntimeError } from "../../runtime-error.ts";

export const workerOptionNames: OptionNames<WorkerSettings & CoordOptions & { readonly master: ClusterAddress }> = {
  master: true,
  coord: true,
  slotCount: kinds.number(0),
  listen: true,
  advertise: true,
  directory: true,
  compression: true,
  readsNeighborFiles: kinds.flag,
  workBytesMax: kinds.number(0),
  heapBytesMax: kinds.number(0),
  memoryBytesMax: true,
  allowClosures: kinds.flag,
  masterWaitMs: kinds.positive,
  metrics: true,
  onEvent: kinds.callback,
  logger: kinds.logger,
  ...sessionNames,
  ...securityNames,
};
const optionRules: OptionRules<WorkerSettings> = {
  foreign: { cores: { use: "slotCount" }, threads: { use: "slotCount" }, maxThreads: { use: "slotCount" } },
};

/** V8's own limit on machines with much memory. */
const heapBytesLargest = 4 * 1024 * 1024 * 1024;

/** A process with two threads hardly starts with less. */
const memoryBytesMin = 128 * 1024 * 1024;

/** `host`: the one on which the worker listens. */
export function codecOf(compression: string | undefined, host: string = defaultListen.host): BlockCodec | undefined {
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
  /** Number of tasks that run at once. Default: one for each core, as far as they fit into memory. */
  readonly slotCount?: number;
  /**
   * Address on which other workers fetch blocks from this one. Default: a free port on 127.0.0.1; with a secret, on the
   * address that reaches the master.
   */
  readonly listen?: ClusterAddress;
  /**
   * Address under which others reach this worker, if it differs from `listen`, for example in a container. Port 0: the
   * port on which it listens.
   */
  readonly advertise?: ClusterAddress;
  /**
   * Folder in which the worker creates its directory for blocks, which `close()` removes. A missing folder is created.
   * Default: the system's for temporary files.
   */
  readonly directory?: string;
  /**
   * Compression of rows between stages, used if it saves at least a tenth. All workers read both forms. Default: `zstd`
   * if the worker listens to other machines, and `none` on one machine, where compression is slower than copying.
   */
  readonly compression?: "zstd" | "none";
  /**
   * True: tasks read the block files of workers on the same machine. False: they fetch those blocks over the network,
   * too. Default: true.
   */
  readonly readsNeighborFiles?: boolean;
  /**
   * Encoded size of the rows that one task may hold before it spills. Default: 1/32 of `heapBytesMax`, or of a slot's
   * share of `memoryBytesMax` if that is less.
   */
  readonly workBytesMax?: number;
  /**
   * Heap limit of one task. A task that needs more fails, and the worker goes on. Default: four fifths of the memory,
   * divided by the slots, at most 4 GiB and at most `memoryBytesMax`.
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
  /** The worker closes when it has had no master for this long. Default: it waits forever. */
  readonly masterWaitMs?: number;
  /** Address for `/health` and `/metrics`. They have no data of users, so it may be any. Default: none. */
  readonly metrics?: ClusterAddress;
  /** Called with a line for people when something happens. */
  readonly onEvent?: (line: string) => void;
  /** Receives the same lines, and the warnings. Default: none. */
  readonly logger?: Logger;
}

/** Options of {@link startWorker}. */
export type WorkerOptions = WorkerSettings & WorkerPlace;

/** Returns the options with parsed addresses, and without an invalid callback. Throws if one is invalid. */
export function checkWorkerOptions(options: WorkerOptions): WorkerOptions {
  checkOptions<WorkerSettings>("startWorker", options, workerOptionNames, {
    ...optionRules,
  });
  options = withParsedAddresses("startWorker", options);
  checkBind((options.listen ?? defaultListen).host, options);
  codecOf(options.compression);
  return options;
}

type WorkerLimits = Required<Pick<WorkerSettings, "slotCount" | "workBytesMax" | "heapBytesMax" | "memoryBytesMax">>;

export function limitsOf(options: WorkerSettings): WorkerLimits {
  const slotCount = options.slotCount ?? defaultThreadCount();
  const processBytes = processMemoryBytes();
  const memoryBytesMax = options.memoryBytesMax ?? Math.floor((processBytes * 4) / 5);
  checkNumber("memoryBytesMax", memoryBytesMax, kinds.number(memoryBytesMin), invalidArgument);
  // V8 collects garbage later in a larger heap, so a heap above the limit of the process ends tasks that would fit.
  const heapBytesMax =
    options.heapBytesMax ?? Math.min(heapBytesLargest, Math.floor((processBytes * 4) / 5 / slotCount), memoryBytesMax);
  if (heapBytesMax > memoryBytesMax) {
    const what = `heapBytesMax (--heap) should be at most memoryBytesMax (--memory), got ${heapBytesMax} and ${memoryBytesMax}`;
    warnOnce("TUTTI_PERFORMANCE", `startWorker: ${what}; tasks fail with out-of-memory before they fill their heap`);
  }
  const workBytesMax =
    options.workBytesMax ?? taskBudget({ heapBytesMax, processBytesMax: memoryBytesMax / slotCount });
  return { slotCount, workBytesMax, heapBytesMax, memoryBytesMax };
}
