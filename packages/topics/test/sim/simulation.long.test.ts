import { scaledSeeds } from "@tutti/testkit";
import { test } from "vitest";
import { simulateConsumerGroup } from "./simulate-consumer-group.ts";
import { simulateGroup } from "./simulate-group.ts";
import { simulateMembers } from "./simulate-members.ts";
import { simulateTopics } from "./simulate-topics.ts";

test("power cuts and full disks lose nothing that was acknowledged", async () => {
  for (const seed of scaledSeeds(60)) {
    await simulateTopics(seed).catch((cause: unknown) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
  }
});

test("members of an ensemble keep the same records while machines, disks and the network fail", async () => {
  for (const seed of scaledSeeds(10)) {
    await simulateMembers(seed).catch((cause: unknown) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
  }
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
