import { expect, test } from "vitest";
import { openEventLog } from "../../src/cluster/master/event-log.ts";

test("metrics include the events that the log has dropped from memory, each once", () => {
  const log = openEventLog(undefined, expect.unreachable);
  log.write("workerJoined", { worker: "w0", slotCount: 2 });
  for (let index = 0; index < 100_010; index += 1) {
    log.write("taskFinished", { index, name: "ü→" });
    if (index === 10) log.metrics();
  }
  const lines = log.lines();
  expect(lines.length).toBeLessThan(100_000);
  expect(lines.length).toBeGreaterThan(50_000);
  const isInPlace = (line: string, at: number) => line.endsWith(`"index":${100_010 - lines.length + at},"name":"ü→"}`);
  expect(lines.every(isInPlace)).toBe(true);
  expect(log.metrics().split("\n")).toEqual(
    expect.arrayContaining(["tutti_workers 1", 'tutti_tasks_total{state="finished"} 100010']),
  );
});
