import { kinds, type OptionNames, type OptionRules } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import type { RunOptions, WatchedRunOptions } from "../jobs/job-result.ts";

const runNames: OptionNames<WatchedRunOptions> = {
  signal: kinds.signal,
  timeoutMs: kinds.duration,
  onJobId: kinds.callback,
};
const runRules: OptionRules<WatchedRunOptions> = {
  bare: (value) => (typeof value === "number" ? "timeoutMs" : undefined),
};

export function checkRunOptions(caller: string, options: RunOptions | undefined): void {
  checkOptions<WatchedRunOptions>(caller, options, runNames, runRules);
}

/**
 * Hints for the options of piscina, workerpool and Node's `Worker`. `threads` is the option for the size of the pool.
 */
export function poolRules<Options extends { readonly heapBytesMax?: number }>(
  threads: keyof Options & string,
): OptionRules<Options> {
  return {
    bare: threads,
    foreign: {
      maxThreads: { use: threads },
      maxWorkers: { use: threads },
      minThreads: { remedy: "threads start on demand, or with warmUp() of createPool" },
      maxQueue: { remedy: "use queuedMax of createPool" },
      queuedMax: { remedy: "use createPool" },
      idleTimeout: { remedy: "use idleMs of createPool" },
      idleMs: { remedy: "use createPool" },
      resourceLimits: { use: "heapBytesMax" },
      filename: { remedy: "pass exportOf(filename, name) to submit or map" },
    },
  };
}
