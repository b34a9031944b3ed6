import { readdirSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

export interface Usage {
  /** The heap and the buffers of this thread, in MiB. */
  readonly memory: number;
  /** The open files and sockets of the process. */
  readonly handles: number;
}

/** Collects the garbage, and measures the rest. */
export function measureUsage(): Usage {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  collectGarbage();
  // Only the second collection subtracts the buffers that the first has freed.
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return { memory: (heapUsed + external) / 2 ** 20, handles: readdirSync("/dev/fd").length };
}
