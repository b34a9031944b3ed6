// Loaded into each instance by soak-shop.ts. At SIGUSR2, it collects the garbage, and logs the heap and the CPU time.
import { queryObjects } from "node:v8";

process.on("SIGUSR2", () => {
  // This forces a full collection without a flag of Node.js.
  queryObjects(WeakRef);
  const { user, system } = process.cpuUsage();
  const { heapUsed, external } = process.memoryUsage();
  console.error(`usage ${heapUsed} ${external} ${user + system}`);
});
