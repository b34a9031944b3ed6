import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { runSeeds } from "./run-seeds.ts";
import { simulateConsumerGroup } from "./simulate-consumer-group.ts";
import { simulateGroup } from "./simulate-group.ts";
import { simulateMembers } from "./simulate-members.ts";
import { simulateTopics } from "./simulate-topics.ts";
import { rareEvents } from "./workload/ledger.ts";

test("power cuts and full disks lose nothing that was acknowledged", async () => {
  const seeds = scaledSeeds(40);
  const counts = await runSeeds(seeds, simulateTopics);
  if (seeds.length > 1) expect([...rareEvents, "rebuilt index" as const].filter((one) => !counts.has(one))).toEqual([]);
});

test("members of an ensemble keep the same records while machines, disks and the network fail", async () => {
  const seeds = scaledSeeds(24);
  const counts = await runSeeds(seeds, simulateMembers);
  if (seeds.length > 1)
    expect([...rareEvents, "copy after an absence" as const].filter((one) => !counts.has(one))).toEqual([]);
});

test("members of a group agree after they came, left and fell silent at random", () => {
  for (const seed of scaledSeeds(300)) {
    try {
      simulateGroup(seed);
    } catch (cause) {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    }
  }
});

test("members with the protocol of Kafka 4 never share a partition, and end with a balanced assignment", () => {
  for (const seed of scaledSeeds(60)) {
    try {
      simulateConsumerGroup(seed);
    } catch (cause) {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    }
  }
});
