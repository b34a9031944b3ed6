// Loaded into each instance by soak-shop.ts. At SIGUSR2, it collects the garbage, and logs the heap and the CPU time.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

// This flag changes no limit. `queryObjects` needs none, but takes a heap snapshot, during which sessions can expire.
setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

process.on("SIGUSR2", () => {
  collectGarbage();
  // Only the second collection subtracts the buffers that the first has freed.
  collectGarbage();
  const { user, system } = process.cpuUsage();
  const { heapUsed, external } = process.memoryUsage();
  console.error(`usage ${heapUsed} ${external} ${user + system}`);
});
