// Measures the memory of a program with a server inside, under the loads of `topics.bench.ts`.
import type { Benchmark } from "@tutti/testkit";
import { loads, unreadCount } from "./loads.ts";
import { startEmbedded } from "./measured-servers.ts";
import { openDrivers } from "./open-drivers.ts";
import { describePeak, emptyProcessMemory, watchMemory } from "./peak-memory.ts";

/** Time for which each client runs each load. */
const loadMs = 15_000;

async function peakUnderLoad(nodeOptions: readonly string[]): Promise<string> {
  const drivers = openDrivers();
  const { address, processId, stop } = await startEmbedded(nodeOptions);
  const measure = watchMemory(processId);
  for (const driver of drivers) {
    for (const { work, count } of loads) {
      const topic = `${driver.name}-${work}`;
      if (work === "consume") await driver.run("produce", address, topic, count + unreadCount);
      for (const endMs = performance.now() + loadMs; performance.now() < endMs;) {
        await driver.run(work, address, topic, count);
      }
    }
  }
  const peak = describePeak(["a program with a server", ...nodeOptions].join(", "), measure());
  for (const driver of drivers) driver.close();
  await stop();
  return peak;
}

export const benchmark: Benchmark = {
  name: "embedded-topics",
  open: () => ({
    cases: [],
    notes: async () => [
      describePeak("an empty Node.js process", emptyProcessMemory()),
      await peakUnderLoad([]),
      await peakUnderLoad(["--max-semi-space-size=2"]),
    ],
  }),
};
