import type { Executor } from "@tutti/runtime";

export interface FrameEngineOptions {
  readonly timeZone: string;
  /** True if SQL texts may read files with functions of the engine. */
  readonly sqlReadsFiles: boolean;
  /** undefined: the context shares an instance of the engine with others. */
  readonly limits?: EngineLimits | undefined;
  /** True if tasks run in other processes. */
  readonly isRemote?: boolean;
  /** undefined: every plan runs as a single stage. */
  readonly partitioned?: PartitionedOptions | undefined;
}

/** The settings of an instance of the engine. */
export interface EngineLimits {
  /** Memory that the engine may use before it spills. */
  readonly memoryBytesMax?: number | undefined;
  readonly threads?: number | undefined;
  readonly spillDirectory?: string | undefined;
}

/** The settings of a context for its tasks. Plain data. */
export interface TaskOptions {
  readonly timeZone: string;
  /** The instance of a context with its own limits. Other threads do not have it, and use their shared one. */
  readonly instanceId?: string;
  readonly spillDirectory?: string | undefined;
}

/** When and how plans are cut into stages. */
export interface PartitionedOptions {
  readonly mode: "always" | "auto";
  readonly executor: () => Executor;
  /** Number of partitions of leaves and exchanges. Default: the number of tasks that run at once, at least 2. */
  readonly partitionCount?: number | undefined;
  /** With `auto`: plans that read fewer bytes run as a single stage. */
  readonly bytesMin: number;
  /** Maximum size of a join side that is broadcast. */
  readonly broadcastBytesMax: number;
  /** Join slices with more rows are skewed: several tasks may share them. */
  readonly skewedRowsMin: number;
}
