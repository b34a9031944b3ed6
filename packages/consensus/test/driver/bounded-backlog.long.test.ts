import { describe, expect, test } from "vitest";
import { paxos, type Protocol, slotPaxos, zab } from "../../src/index.ts";
import { VirtualEnsemble } from "./virtual-ensemble.ts";

/** A machine is slow after 200 ms. Its backlog is full at 20 entries, and its member may leave at 40. */
const replica = { machineStallMs: 1000, snapshotEntries: 20 };
const retained = { retainedEntriesMax: 10 };

async function start(protocol: Protocol) {
  const machine = (applied: number[]) => ({
    snapshot: () => [Uint8Array.from(applied)],
    restore: ([chunk = new Uint8Array()]: readonly Uint8Array[]) => void applied.splice(0, Infinity, ...chunk),
  });
  const ensemble = await VirtualEnsemble.start(protocol, { replica, machine });
  const [slow = 0, other = 0] = ensemble.followers;
  let waitingMax = 0;
  /** Sends five writes each 50 ms, and returns the time that they took. */
  const load = async (through: number, count: number): Promise<number> => {
    const startMs = ensemble.world.nowMs;
    for (let sent = 0; sent < count; sent += 5) {
      const writes = Array.from({ length: 5 }, () => ensemble.write(through, 1));
      expect(new Set(await ensemble.finish(Promise.all(writes)))).toEqual(new Set(["ok"]));
      await ensemble.run(50);
      for (const id of ensemble.world.ids) {
        const { committed, applied } = ensemble.replica(id).status();
        // Positions of one epoch are consecutive.
        if (committed - applied < 10_000n) waitingMax = Math.max(waitingMax, Number(committed - applied));
      }
    }
    return ensemble.world.nowMs - startMs;
  };
  const countOf = (id: number) => ensemble.applied.get(id)?.length;
  return { ensemble, leader: ensemble.leader, slow, other, load, countOf, waitingMax: () => waitingMax };
}

describe.each([zab(retained), paxos(retained), slotPaxos(retained)])("$name", (protocol) => {
  test("a slow follower leaves the others their pace, and catches up by a snapshot", async () => {
    const { ensemble, leader, slow, load, countOf, waitingMax } = await start(protocol);
    ensemble.applyMs.set(slow, 100);
    expect(await load(leader, 300)).toBeLessThan(4000);
    expect(waitingMax()).toBeLessThan(60);
    expect(ensemble.warnings).toEqual([expect.stringContaining("stops receiving")]);
    await ensemble.run(5000);
    expect([countOf(slow), ensemble.replica(slow).status().leader]).toEqual([300, leader]);
  });

  test("the leader slows down for a follower that the quorum needs", async () => {
    const { ensemble, leader, slow, other, load, waitingMax } = await start(protocol);
    await ensemble.finish(ensemble.replica(other).close());
    ensemble.applyMs.set(slow, 100);
    expect(await load(leader, 100)).toBeGreaterThan(6000);
    expect(waitingMax()).toBeLessThan(40);
    expect(ensemble.leader).toBe(leader);
  });

  test("of two slow followers, the slower one leaves, and the other one sets the pace", async () => {
    const { ensemble, leader, slow, other, load, waitingMax } = await start(protocol);
    ensemble.applyMs.set(slow, 200).set(other, 30);
    await load(leader, 200);
    expect(waitingMax()).toBeLessThan(60);
    expect(ensemble.roles.filter((role) => role === `${leader} leading`)).toHaveLength(1);
  });

  test("a slow leader hands over, although its followers lag, too", async () => {
    const { ensemble, leader, slow, other, load, waitingMax } = await start(protocol);
    ensemble.applyMs.set(leader, 300).set(slow, 15).set(other, 15);
    // The callers of the follower keep it 30 entries behind.
    const write = (sequence: number) => ensemble.write(slow, 1, { request: { client: 1n, sequence } });
    const loop = async (first: number) => {
      for (let sequence = first; sequence <= 300; sequence += 30) await write(sequence);
    };
    await ensemble.finish(Promise.all(Array.from({ length: 30 }, (_, index) => loop(index + 1))));
    await load(other, 5);
    expect(ensemble.leader).not.toBe(leader);
    expect(waitingMax()).toBeLessThan(120);
  });

  test.each(["closes", "is cut off from the leader"])("a follower returns if the other one %s", async (fault) => {
    const { ensemble, leader, slow, other, load } = await start(protocol);
    ensemble.applyMs.set(slow, 100_000);
    await load(leader, 100);
    expect(ensemble.replica(slow).status().leader).toBeUndefined();
    if (fault === "closes") await ensemble.finish(ensemble.replica(other).close());
    else ensemble.cut(leader, other);
    await ensemble.run(8000);
    expect(ensemble.replica(slow).status().leader).toBeDefined();
  });
});
