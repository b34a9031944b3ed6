import { collectWarnings } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import {
  createMemoryDisk,
  type Disk,
  paxos,
  type Protocol,
  recoverQuorum,
  seedStorage,
  slotPaxos,
  type ZabOptions,
  zab,
} from "../../src/index.ts";
import { Ensemble } from "../conformance/ensemble.ts";
import { bytesOf } from "../conformance/ledger.ts";

const often = { interval: 1 };
const protocols: readonly [string, (options?: Partial<Pick<ZabOptions, "stallTicks">>) => Protocol][] = [
  ["zab", zab],
  ["paxos", paxos],
  ["slot-paxos", slotPaxos],
];

/** A disk whose writes can be held back. */
function createHeldDisk(): Disk & { hold(): () => void } {
  const disk = createMemoryDisk();
  let held: Promise<void> | undefined;
  return {
    ...disk,
    open: async (name) => {
      const file = await disk.open(name);
      return { ...file, write: async (bytes, offset) => (await held, file.write(bytes, offset)) };
    },
    hold: () => {
      const { promise, resolve } = Promise.withResolvers<void>();
      held = promise;
      return resolve;
    },
  };
}

describe.each(protocols)("with %s", (_name, create) => {
  const start = async (observers: readonly number[] = []): Promise<Ensemble> => {
    const ensemble = new Ensemble([1, 2, 3], { protocol: create(), segmentBytes: 4096 }, observers);
    await ensemble.startAll();
    await ensemble.leader();
    await ensemble.member(1).replica.propose(bytesOf("5"));
    return ensemble;
  };
  const settled = async (ensemble: Ensemble): Promise<number> => {
    const leader = await ensemble.leader();
    const { replica } = ensemble.member(leader);
    const caughtUp = (): number =>
      replica.status().followers.filter(({ durable }) => durable === replica.status().committed).length;
    await expect.poll(caughtUp, often).toBe(ensemble.members.size - 1);
    return leader;
  };

  test("the leader shows the progress of voters and observers", async () => {
    await using ensemble = await start([4]);
    const leader = await settled(ensemble);
    const { followers } = ensemble.member(leader).replica.status();
    expect(followers.filter(({ voting }) => !voting)).toMatchObject([{ id: 4, isInStep: true }]);
    expect(ensemble.member(4).replica.status().followers).toEqual([]);
  });

  test("the leadership passes to each chosen voter, and to no observer", async () => {
    await using ensemble = await start([4]);
    for (const to of [1, 2, 3, 1]) {
      const { replica } = ensemble.member(await settled(ensemble));
      expect(await replica.transferLeadership(to)).toEqual({ leader: to });
    }
    await settled(ensemble);
    await expect(ensemble.member(1).replica.transferLeadership(4)).rejects.toMatchObject({ code: "transfer-failed" });
    await expect(ensemble.member(2).replica.transferLeadership()).rejects.toThrow(/2 must be the leader/);
    await ensemble.member(2).replica.propose(bytesOf("1"));
    expect(ensemble.member(2).ledger.balance).toBe(6);
  });

  test("a leader that closes names its successor", async () => {
    await using ensemble = await start();
    const leader = await settled(ensemble);
    const reasons: string[] = [];
    for (const { replica } of ensemble.members.values())
      replica.events.on("role", ({ reason }) => reasons.push(reason));
    await ensemble.stop(leader);
    await ensemble.leader();
    expect(reasons.join()).toMatch(/leadership passes|passes the leadership/);
  });

  test("a leader with a stalled disk reports it, steps down, and follows when the disk responds", async () => {
    await using ensemble = new Ensemble([1, 2, 3], {
      protocol: create({ stallTicks: 20 }),
      slowDiskMs: 10,
      segmentBytes: 4096,
    });
    const disks = [1, 2, 3].map(() => createHeldDisk());
    for (const [index, disk] of disks.entries()) ensemble.disks.set(index + 1, disk);
    await ensemble.startAll();
    const first = await ensemble.leader();
    const { replica, ledger } = ensemble.member(first);
    const waits: number[] = [];
    replica.events.on("slowDisk", ({ waitedMs }) => waits.push(waitedMs));
    const release = disks[first - 1]?.hold();
    try {
      const proposal = replica.propose(bytesOf("5"));
      await expect.poll(() => replica.status().role, often).toBe("looking");
      const others = [1, 2, 3].filter((id) => id !== first);
      await ensemble.member(await ensemble.leader(others)).replica.propose(bytesOf("1"));
      await expect(replica.read(() => 0, { timeoutMs: 1 })).rejects.toThrow(/the disk has not responded/);
      expect(waits.slice(0, 2)).toEqual([10, 20]);
      release?.();
      await proposal;
      expect(await replica.read(() => ledger.balance)).toBe(6);
    } finally {
      release?.();
    }
  });

  test("a removed member is told, also after a restart", async () => {
    await using ensemble = await start();
    const leader = await settled(ensemble);
    const [removed = 0, other = 0] = [1, 2, 3].filter((id) => id !== leader);
    const told = new Promise((resolve) => ensemble.member(removed).replica.events.on("removed", resolve));
    await ensemble.member(leader).replica.reconfigure([leader, other]);
    expect(await told).toMatchObject({ voters: [leader, other] });
    await ensemble.stop(removed);
    const { replica } = await ensemble.start(removed);
    await expect.poll(() => replica.status().isRemoved, often).toBe(true);
    await expect(replica.read(() => 0, { timeoutMs: 1 })).rejects.toThrow(/was removed from the ensemble/);
  });

  test("a new voter that has never run is named in a warning, or rejected on request", async () => {
    await using ensemble = await start();
    await settled(ensemble);
    const { replica } = ensemble.member(1);
    const absent = 10 + protocols.findIndex(([, one]) => one === create);
    const voters = [1, 2, 3, absent];
    await expect(replica.reconfigure({ voters }, { requireInStep: true })).rejects.toMatchObject({
      code: "proposal-rejected",
    });
    await expect(replica.reconfigure({ observers: [1] } as never)).rejects.toMatchObject({ code: "invalid-options" });
    expect(replica.config().voters).toEqual([1, 2, 3]);
    expect((await collectWarnings(() => replica.reconfigure(voters))).join()).toContain(
      `voters ${absent} are not in step`,
    );
  });

  test("a survivor continues alone after recoverQuorum, and takes new members", async () => {
    await using ensemble = await start();
    await ensemble.member(1).replica.reconfigure({ voters: [1, 2, 3], observers: [4] });
    await ensemble.member(1).replica.propose(bytesOf("2"));
    const options = { id: 1, storage: ensemble.disks.get(1) ?? createMemoryDisk(), protocol: create() };
    for (const id of [1, 2, 3]) await ensemble.stop(id);
    const stuck = (await ensemble.start(1)).replica.read(() => 0, { timeoutMs: 10 });
    await expect(stuck).rejects.toThrow(/no link to 2, 3; the voters come from the log.*recoverQuorum/);
    await ensemble.stop(1);

    await recoverQuorum(options);
    const { replica, ledger } = await ensemble.start(1);
    await replica.propose(bytesOf("1"));
    expect([ledger.balance, replica.config().voters]).toEqual([8, [1]]);
    await replica.reconfigure({ voters: [1], observers: [2] });
    ensemble.disks.delete(2);
    const second = await ensemble.start(2);
    expect(await second.replica.read(() => second.ledger.balance)).toBe(8);
    await expect(recoverQuorum({ ...options, storage: createMemoryDisk() })).rejects.toMatchObject({
      code: "storage-foreign",
    });
  });
});

test("a timeout in a new ensemble names the missing voters and bootstrap", async () => {
  await using ensemble = new Ensemble([1, 2, 3], { protocol: zab() });
  await ensemble.start(1);
  const { replica } = await ensemble.start(2);
  // The link to member 1 may take longer than one call.
  const outcome = (): Promise<unknown> => replica.propose(bytesOf("1"), { timeoutMs: 20 }).catch(String);
  await expect.poll(outcome).toMatch(/no link to 3; a new ensemble waits for all .*bootstrap/);
});

test("a timeout in an ensemble with only one seeded member says to seed all members", async () => {
  await using ensemble = new Ensemble([1, 2, 3], { protocol: zab() });
  const storage = createMemoryDisk();
  await seedStorage({ id: 2, storage, chunks: [] });
  ensemble.disks.set(2, storage);
  const { replica } = await ensemble.start(1);
  await ensemble.start(3);
  await ensemble.start(2);
  const outcome = (): Promise<unknown> => replica.propose(bytesOf("1"), { timeoutMs: 20 }).catch(String);
  await expect.poll(outcome).toMatch(/a voter without data has no vote; .*seed all members/);
});
