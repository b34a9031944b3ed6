import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { openEventLog } from "../../src/cluster/master/event-log.ts";

test("an event log of release 0.1.3 is continued, and its jobs and tasks count", async () => {
  const stored = await unpackStored(new URL("0.1.3.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  const log = openEventLog(path.join(stored, "events.jsonl"), expect.unreachable);
  onTestFinished(() => log.close());
  log.write("jobFinished", { outcome: "succeeded" });
  log.reload();
  expect(log.metrics()).toContain('tutti_jobs_finished_total{outcome="succeeded"} 2');
  expect(log.metrics()).toContain('tutti_tasks_total{state="finished"} 2');
});
