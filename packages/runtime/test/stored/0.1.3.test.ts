import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { EventLog } from "../../src/monitor/event-log.ts";
import { metricsOf } from "../../src/monitor/web/metrics.ts";

test("an event log of release 0.1.3 is continued, and its jobs and tasks count", async () => {
  const stored = await unpackStored(new URL("0.1.3.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  const log = new EventLog(path.join(stored, "events.jsonl"), expect.unreachable);
  log.catchUp();
  onTestFinished(() => log.close());
  log.write("jobFinished", { master: "m", job: "j2", outcome: "succeeded" });
  log.catchUp();
  expect(metricsOf(log.summary)).toContain('tutti_jobs_finished_total{outcome="succeeded"} 2');
  expect(metricsOf(log.summary)).toContain('tutti_tasks_total{state="finished"} 2');
});
