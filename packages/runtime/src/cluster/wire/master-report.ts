import type { JobReport, WorkerReport } from "../../monitor/summary/reports.ts";

/** State of a master, for people and tools. */
export interface MasterReport {
  /** Address of the master. */
  readonly master: string;
  /** How many times a master was elected. */
  readonly termCount: number;
  readonly jobs: readonly JobReport[];
  /** Number of ended jobs that the master has dropped from its memory. */
  readonly droppedJobCount: number;
  readonly workers: readonly WorkerReport[];
  /** True if the question has deleted the receipt of a write. */
  readonly hasForgottenWrite?: true;
}
