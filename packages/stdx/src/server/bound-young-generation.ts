import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

/**
 * Limits the young generation of V8's heap. Only for commands, because it affects the whole process.
 *
 * V8 lets it grow to 128 MiB in a busy process. A server fills it with short-lived objects, so a fraction of that
 * is enough: the same CPU time, shorter pauses and less memory.
 *
 * V8 accepts a maximum only as an option of `node`, but its growth factor can change at any time. So this stops the
 * growth at the limit. V8 shrinks the young generation again when the process is idle.
 */
export function boundYoungGeneration(youngBytesMax: number): void {
  const observer = new PerformanceObserver(() => {
    if (youngBytes() < youngBytesMax) return;
    setFlagsFromString("--semi-space-growth-factor=1");
    // The observer makes each collection longer, and its objects survive. A timer is enough to notice the shrinking.
    observer.disconnect();
    const timer = setInterval(() => {
      if (youngBytes() >= youngBytesMax) return;
      clearInterval(timer);
      setFlagsFromString("--semi-space-growth-factor=2");
      boundYoungGeneration(youngBytesMax);
    }, 1000).unref();
  });
  observer.observe({ entryTypes: ["gc"] });
}

function youngBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name: name }) => name === "new_space")?.space_size ?? 0;
}
