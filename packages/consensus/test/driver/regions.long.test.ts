import { describe, expect, test } from "vitest";
import { paxos, slotPaxos, zab } from "../../src/index.ts";
import { VirtualEnsemble } from "./virtual-ensemble.ts";

describe.each([zab(), paxos(), slotPaxos()])("$name", (protocol) => {
  test("elects a leader and fails over at a round trip of 500 ms", async () => {
    const ensemble = await VirtualEnsemble.start(protocol, { roundTripMs: () => 500 });
    const [survivor = 0] = ensemble.followers;
    ensemble.world.end(ensemble.leader, "kill");
    await ensemble.run(100);
    expect(await ensemble.finish(ensemble.write(survivor, 1))).toBe("ok");
  });

  test.each([
    ["from all members", false],
    ["from all members but the leader", true],
  ])("transfers the leadership to a member that is far %s", async (_name, isNearLeader) => {
    let isFar = (_ends: readonly number[]): boolean => false;
    const roundTripMs = (...ends: number[]): number => (isFar(ends) ? 500 : 0);
    const ensemble = await VirtualEnsemble.start(protocol, { size: 5, roundTripMs });
    const { leader } = ensemble;
    const [far = 0] = ensemble.followers;
    isFar = (ends) => ends.includes(far) && !(isNearLeader && ends.includes(leader));
    await ensemble.run(600);
    expect(await ensemble.finish(ensemble.replica(leader).transferLeadership(far))).toEqual({ leader: far });
  });

  test("elects another leader if the successor fails during a transfer", async () => {
    const ensemble = await VirtualEnsemble.start(protocol, { roundTripMs: () => 100 });
    const [successor = 0] = ensemble.followers;
    const transfer = ensemble.replica(ensemble.leader).transferLeadership(successor);
    ensemble.world.after(130, () => ensemble.world.end(successor, "kill"));
    await expect(ensemble.finish(transfer)).rejects.toMatchObject({ code: "transfer-failed" });
  });

  test.each(["is silent", "has died"])("a transfer to a member that %s fails, and writes continue", async (state) => {
    const ensemble = await VirtualEnsemble.start(protocol);
    const { leader, world } = ensemble;
    const [successor = 0] = ensemble.followers;
    if (state === "is silent") world.host(successor).stop(60_000, false);
    else world.end(successor, "kill");
    const transfer = ensemble.replica(leader).transferLeadership(successor);
    // In per-slot Paxos the leader goes on, and cannot tell such a member from a slow one.
    const maybeApplied = protocol.name === slotPaxos().name;
    await expect(ensemble.finish(transfer)).rejects.toMatchObject({ maybeApplied });
    await expect(ensemble.finish(transfer)).rejects.toMatchObject({ code: "transfer-failed" });
    expect(await ensemble.finish(ensemble.write(leader, 1))).toBe("ok");
  });

  test("two distant candidates do not keep taking a near voter from each other", async () => {
    const roundTripMs = (...ends: number[]): number => (ends.includes(3) ? 0 : 500);
    for (const seed of [1, 2, 3, 4, 5]) {
      const { roles } = await VirtualEnsemble.start(protocol, { seed, roundTripMs });
      expect(roles.filter((role) => role.endsWith("leading")).length).toBeLessThan(6);
    }
  });

  test.each([3, 5])(
    "a minority of %i members that is cut off from the leader says so, and never leads",
    async (size) => {
      const ensemble = await VirtualEnsemble.start(protocol, { size });
      const { leader } = ensemble;
      const minority = ensemble.followers.slice(0, (size - 1) / 2);
      ensemble.roles.length = 0;
      for (const id of minority) ensemble.cut(id, leader);
      for (const id of minority) {
        const message = await ensemble.finish(ensemble.write(id, 1, { timeoutMs: 700 }));
        expect(message).toMatch(/no link to the leader .* another member may serve the call$/);
      }
      expect(ensemble.roles.toSorted()).toEqual(minority.map((id) => `${id} looking`));
    },
  );

  test("names recoverQuorum only if the linked members with a vote are no quorum", async () => {
    const ensemble = await VirtualEnsemble.start(protocol, { roundTripMs: () => 200 });
    const [asked = 0, other = 0] = ensemble.followers;
    ensemble.world.end(ensemble.leader, "kill");
    for (let count = 0; count < 15; count += 1)
      expect(await ensemble.finish(ensemble.write(asked, 1, { timeoutMs: 20 }))).not.toContain("recoverQuorum");
    ensemble.world.host(other).wipe();
    ensemble.world.start(other);
    expect(await ensemble.finish(ensemble.write(asked, 1, { timeoutMs: 3000 }))).toContain("recoverQuorum");
  });
});
