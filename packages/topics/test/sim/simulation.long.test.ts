import { test } from "vitest";
import { simulateConsumerGroup } from "./simulate-consumer-group.ts";
import { simulateGroup } from "./simulate-group.ts";
import { simulateMembers } from "./simulate-members.ts";
import { simulateTopics } from "./simulate-topics.ts";

/** `SEED=13` replays one run, `SEEDS=5000` runs more. */
const first = Number(process.env["SEED"] ?? 1);
const count = Number(process.env["SEEDS"] ?? (process.env["SEED"] === undefined ? 60 : 1));

test("power cuts and full disks lose nothing that was acknowledged", async () => {
  for (let seed = first; seed < first + count; seed += 1) {
    await simulateTopics(seed).catch((cause: unknown) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
  }
});

test("members of an ensemble keep the same records while machines, disks and the network fail", async () => {
  for (let seed = first; seed < first + Math.ceil(count / 6); seed += 1) {
    await simulateMembers(seed).catch((cause: unknown) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
  }
});

test("members of a group agree after they came, left and fell silent at random", () => {
  for (let seed = first; seed < first + 5 * count; seed += 1) {
    try {
      simulateGroup(seed);
    } catch (cause) {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    }
  }
});

test("members with the protocol of Kafka 4 never share a partition, and end with a balanced assignment", () => {
  for (let seed = first; seed < first + count; seed += 1) {
    try {
      simulateConsumerGroup(seed);
    } catch (cause) {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    }
  }
});
