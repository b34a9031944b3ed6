import { describe, expect, test } from "vitest";
import { createWorkerHealth, type WorkerHealth } from "../../src/core/worker-health.ts";

const options = { failedTasksMax: 2, excludedStagesMax: 2, excludedMs: 1_000 };

function fail(health: WorkerHealth, stageKey: string, partition: number, monotonicMs = 0, worker = "w1"): string[] {
  const told = health.failed({ worker, stageKey, partition, message: "the disk is full", monotonicMs });
  return told.map((one) => one.stageKey ?? "all");
}

describe("a worker on which tasks fail", () => {
  test("is excluded from a stage when two different tasks of that stage failed there", () => {
    const health = createWorkerHealth(options);
    expect(fail(health, "j1.0", 3)).toEqual([]);
    // A task that kills every worker says nothing about the worker.
    expect(fail(health, "j1.0", 3)).toEqual([]);
    expect(fail(health, "j1.1", 5)).toEqual([]);
    expect(fail(health, "j1.0", 4, 0, "w2")).toEqual([]);
    expect(fail(health, "j1.0", 4)).toEqual(["j1.0"]);
    expect(health.exclusionOf("w1", "j1.0", 10)?.reason).toBe(
      "2 tasks of the stage j1.0 failed there; the last: the disk is full",
    );
    expect(health.exclusionOf("w1", "j1.1", 10)).toBeUndefined();
    expect(health.exclusionOf("w2", "j1.0", 10)).toBeUndefined();
    expect(fail(health, "j1.0", 5)).toEqual([]);
  });

  test("is excluded from all stages when two stages have excluded it, even if these have ended", () => {
    const health = createWorkerHealth(options);
    for (const partition of [0, 1]) fail(health, "j1.0", partition);
    health.forgetStages(["j1.0"]);
    expect(health.exclusionOf("w1", "j1.0", 10)).toBeUndefined();
    fail(health, "j2.0", 0, 500);
    expect(fail(health, "j2.0", 1, 500)).toEqual(["j2.0", "all"]);
    expect(health.exclusionOf("w1", "j9.9", 600)?.reason).toMatch(
      /^it was excluded from 2 stages; 2 tasks of the stage j2.0/,
    );
    expect(health.exclusionOf("w1", undefined, 600)).toBeDefined();
  });

  test("gets tasks again after the exclusion, without its old failures", () => {
    const health = createWorkerHealth(options);
    for (const stage of ["j1.0", "j1.1"]) for (const partition of [0, 1]) fail(health, stage, partition);
    expect(health.exclusionOf("w1", "j1.0", 999)).toBeDefined();
    expect(health.exclusionOf("w1", "j1.0", 1_000)).toBeUndefined();
    expect(health.expire(1_000).map((one) => one.stageKey)).toEqual(["j1.0", "j1.1", undefined]);
    expect(health.all()).toEqual([]);
    expect(fail(health, "j1.0", 0, 1_100)).toEqual([]);
    expect(fail(health, "j1.0", 1, 1_100)).toEqual(["j1.0"]);
  });

  test("stays excluded under the next master, and ended stages still count", () => {
    const first = createWorkerHealth(options);
    for (const partition of [0, 1]) fail(first, "j1.0", partition);
    const known = (isOver: boolean): WorkerHealth =>
      createWorkerHealth(
        options,
        first.all().map((one) => ({ ...one, isOver })),
      );
    expect(known(false).exclusionOf("w1", "j1.0", 999)).toEqual(first.exclusionOf("w1", "j1.0", 999));
    expect(known(false).expire(1_000)).toHaveLength(1);
    const later = known(true);
    expect(later.exclusionOf("w1", "j1.0", 10)).toBeUndefined();
    fail(later, "j2.0", 0, 500);
    expect(fail(later, "j2.0", 1, 500)).toEqual(["j2.0", "all"]);
    const last = createWorkerHealth(
      options,
      later.all().map((one) => ({ ...one, isOver: false })),
    );
    expect(last.exclusionOf("w1", undefined, 600)?.reason).toMatch(/^it was excluded from 2 stages/);
  });

  test("is forgotten when it is lost", () => {
    const health = createWorkerHealth(options);
    for (const partition of [0, 1]) fail(health, "j1.0", partition);
    health.forgetWorker("w1");
    expect(health.exclusionOf("w1", "j1.0", 0)).toBeUndefined();
  });
});

test("an exclusion does not expire early, and an expired one does not count toward that from all stages", () => {
  const health = createWorkerHealth(options);
  for (const partition of [0, 1]) fail(health, "j1.0", partition);
  expect(health.expire(999)).toEqual([]);
  fail(health, "j2.0", 0, 1_000);
  expect(fail(health, "j2.0", 1, 1_000)).toEqual(["j2.0"]);
});

test("further failures do not prolong the exclusion from all stages", () => {
  const health = createWorkerHealth(options);
  for (const stage of ["j1.0", "j1.1"]) for (const partition of [0, 1]) fail(health, stage, partition);
  fail(health, "j1.2", 0, 500);
  expect(fail(health, "j1.2", 1, 500)).toEqual(["j1.2"]);
  expect(health.expire(999)).toEqual([]);
  expect(health.exclusionOf("w1", "j2.0", 1_000)).toBeUndefined();
});
