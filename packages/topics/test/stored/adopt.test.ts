import { createPrng } from "@tutti/stdx";
import { expect, test } from "vitest";
import { Partition } from "../../src/broker/partition.ts";
import { LeaderChanges } from "../../src/cluster/leader-changes.ts";
import { logSettingsOf } from "../../src/core/topic-settings.ts";
import { PartitionLog } from "../../src/log/partition-log.ts";
import { TopicsError } from "../../src/topics-error.ts";
import { createManualClock } from "../manual-clock.ts";
import { SimDisk } from "../sim/sim-disk.ts";

test("the change adopt has no field place, because release 0.1.6 would take it for an append", async () => {
  const log = await PartitionLog.open(await new SimDisk(createPrng(1)).openDirectory("orders~3/0"), {
    isSynced: false,
    limits: () => logSettingsOf({}),
    warn: (message) => expect.fail(message),
    name: "orders-0",
  });
  const submitted: unknown[] = [];
  const changes = new LeaderChanges(1, {
    submit: (bytes) => {
      submitted.push(JSON.parse(new TextDecoder().decode(bytes.subarray(8))));
      return false;
    },
    notLeader: () => new TopicsError("not-leader", "no leader"),
    followers: { voters: [], observers: [] },
    outOfSync: [],
    clock: createManualClock(),
  });
  const partition = new Partition({ name: "orders", id: 3, settings: {} }, 0, log);
  await expect(changes.adopt(partition, 5)).rejects.toThrow("no leader");
  await log.close();
  const target = { topic: "orders", topicId: 3, partition: 0 };
  const state = { nextOffset: 0, producers: [], open: [], aborted: [] };
  expect(submitted).toEqual([{ serial: 1, change: { kind: "adopt", target, state, nowMs: 5 } }]);
});
