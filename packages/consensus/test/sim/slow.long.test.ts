import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createSimWorld, simulateStack } from "../../src/sim/index.ts";
import { type ConsensusError, openReplica, type Replica, zab } from "../../src/index.ts";

test.each(["zab", "paxos", "slot-paxos"] as const)(
  "%s stays safe and live with slow links, slow disks and pauses",
  async (protocol) => {
    for (const seed of scaledSeeds(1)) {
      const { violation, commits } = await simulateStack({ seed, protocol, voters: 3, slow: true, durationMs: 1000 });
      expect(violation).toBeUndefined();
      expect(commits).toBeGreaterThan(0);
    }
  },
);

test("a call without a timeout ends on a removed member", async () => {
  const replicas = new Map<number, Replica>();
  const machine = { apply: () => undefined, snapshot: () => [], restore: () => undefined };
  const world = createSimWorld({
    seed: 1,
    ids: [1, 2],
    main: ({ id, storage, transport, clock }) => {
      const opening = openReplica({
        id,
        members: [1, 2],
        protocol: zab(),
        machine,
        storage,
        transport,
        clock,
        segmentBytes: 4096,
      });
      void opening.then((replica) => replicas.set(id, replica));
    },
  });
  world.network.calm();
  for (const id of world.ids) world.start(id);
  await world.run(2000);
  void replicas.get(1)?.reconfigure([1]);
  await world.run(4000);
  let code: string | undefined;
  replicas
    .get(2)
    ?.read(() => 0)
    .catch((error: ConsensusError) => (code = error.code));
  await world.run(10_000);
  expect(code).toBe("removed");
});
