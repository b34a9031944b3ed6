import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { effectiveRows } from "../../src/core/setting-rows.ts";
import { runSeeds } from "./run-seeds.ts";
import { simulateMembers } from "./simulate-members.ts";
import { simulateTopics } from "./simulate-topics.ts";
import { excludedSettings, settingChoices } from "./workload/draw-plan.ts";

test("the workload draws each setting of topics, or excludes it with a reason", () => {
  expect([...Object.keys(settingChoices), ...Object.keys(excludedSettings)].toSorted()).toEqual(
    Object.keys(effectiveRows).toSorted(),
  );
});

test("one server keeps its promises while transactions, compaction and consumers meet power cuts", async () => {
  const counts = await runSeeds(scaledSeeds(6), (seed) => simulateTopics(seed, 2));
  expect(counts.get("committed transaction")).toBeGreaterThan(0);
});

test("three servers keep the same promises", async () => {
  const counts = await runSeeds(scaledSeeds(1), simulateMembers);
  expect(counts.get("committed transaction")).toBeGreaterThan(0);
});
