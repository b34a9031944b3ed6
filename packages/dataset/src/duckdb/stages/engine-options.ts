import type { Executor } from "@tutti/runtime";

export interface FrameEngineOptions {
  readonly timeZone: string;
  /** True if SQL texts may read files with functions of the engine. */
  readonly sqlReadsFiles: boolean;
  /** Memory that the engine may use before it spills. The process has one limit, which the last context sets. */
  readonly memoryBytesMax?: number | undefined;
  readonly spillDirectory?: string | undefined;
  /** undefined: every plan runs as a single stage. */
  readonly partitioned?: PartitionedOptions | undefined;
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
