import { describe, expect, test, vi } from "vitest";
import {
  type AsyncMachine,
  createMemoryDisk,
  createMemoryNetwork,
  openReplica,
  paxos,
  type Protocol,
  runAsLeader,
  slotPaxos,
  zab,
} from "../../src/index.ts";
import { processClock } from "../../src/driver/process-clock.ts";
import { sleep, VirtualEnsemble } from "./virtual-ensemble.ts";

/** Shortens the waits: a machine is slow after 200 ms. */
const replica = { machineStallMs: 1000 };

async function start(protocol: Protocol) {
  const ensemble = await VirtualEnsemble.start(protocol, { replica });
  const [first = 0, second = 0] = ensemble.followers;
  ensemble.roles.length = 0;
  return { ensemble, leader: ensemble.leader, first, second };
}

/** Sends writes through a member, and waits until it has applied them. */
async function burst(ensemble: VirtualEnsemble, id: number, count: number): Promise<void> {
  await ensemble.finish(Promise.all(Array.from({ length: count }, (_, byte) => ensemble.write(id, byte))));
}

describe.each([zab(), paxos(), slotPaxos()])("$name", (protocol) => {
  test("a retry gets the result of an attempt that waited for the machine while the leader changed", async () => {
    const { ensemble, leader, first } = await start(protocol);
    const request = { client: 7n, sequence: 1 };
    ensemble.applyMs.set(leader, 1500);
    expect(await ensemble.finish(ensemble.write(leader, 1, { request, timeoutMs: 300 }))).toMatch(/progress in apply/);
    expect(await ensemble.finish(ensemble.write(leader, 1, { request }))).toBe("ok");
    expect([ensemble.leader === leader, ensemble.applied.get(first)]).toEqual([false, [1]]);
  });

  test("a member that lags hands over as soon as it leads, and never reports that leadership", async () => {
    const { ensemble, leader, first: lagging, second: quick } = await start(protocol);
    const task = vi.fn();
    void runAsLeader(ensemble.replica(lagging), task);
    ensemble.applyMs.set(lagging, 100);
    await burst(ensemble, leader, 30);
    await ensemble.run(500);
    await ensemble.finish(ensemble.replica(leader).transferLeadership(lagging));
    await ensemble.run(100);
    expect(await ensemble.finish(ensemble.write(quick, 1, { timeoutMs: 100 }))).toBe("ok");
    expect(await ensemble.finish(ensemble.write(lagging, 2, { timeoutMs: 100 }))).toMatch(/lags \d+ ms behind the log/);
    await ensemble.run(3000);
    const roles = ensemble.roles.filter((role) => role.startsWith(`${lagging} `));
    expect([roles.includes(`${lagging} leading`), task.mock.calls]).toEqual([false, []]);
    expect(ensemble.replica(lagging).status().role).toBe("following");
    expect(roles.at(-1) ?? `${lagging} following`).toBe(`${lagging} following`);
  });

  test("the task of a leader whose machine hangs aborts when it hands over", async () => {
    const { ensemble, leader } = await start(protocol);
    const signals: AbortSignal[] = [];
    void runAsLeader(ensemble.replica(leader), (signal) => signals.push(signal));
    ensemble.applyMs.set(leader, 600_000);
    void ensemble.write(leader, 1);
    await ensemble.run(900);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
    await ensemble.run(300);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
    expect(ensemble.roles.findLast((role) => role.startsWith(`${leader} `))).toBe(`${leader} following`);
    expect(ensemble.replica(leader).status().stall).toMatch(/no progress in apply/);
  });

  test("a transfer from a leader that lags resolves before its machine has caught up", async () => {
    const { ensemble, leader, first } = await start(protocol);
    ensemble.applyMs.set(leader, 100);
    await burst(ensemble, first, 30);
    const transfer = ensemble.replica(leader).transferLeadership(first, { timeoutMs: 200 });
    expect(await ensemble.finish(transfer)).toEqual({ leader: first });
  });
});

test.each([0, 1])("a transfer and a close pass over a follower that lags (%i)", async (index) => {
  const { ensemble, leader, first, second } = await start(zab());
  const [lagging, quick] = index === 0 ? [first, second] : [second, first];
  ensemble.applyMs.set(lagging, 100);
  await burst(ensemble, leader, 30);
  await ensemble.run(300);
  expect(await ensemble.finish(ensemble.replica(leader).transferLeadership())).toEqual({ leader: quick });
  await ensemble.run(50);
  await ensemble.finish(ensemble.replica(quick).close());
  await ensemble.run(20);
  expect([ensemble.replica(leader).status().leader, ensemble.replica(leader).status().epoch]).toEqual([leader, 3]);
});

test("an established leader hands over once it lags by machineStallMs", async () => {
  const { ensemble, leader, first } = await start(zab());
  ensemble.applyMs.set(leader, 100);
  await burst(ensemble, first, 30);
  await ensemble.run(900);
  expect(ensemble.leader).toBe(leader);
  await ensemble.run(300);
  expect(ensemble.leader).not.toBe(leader);
});

test("if all members lag alike, none hands over, and a new leader is announced after the earlier entries", async () => {
  const { ensemble, leader, first, second } = await start(zab());
  ensemble.applyMs.set(leader, 98).set(first, 102).set(second, 100);
  for (let byte = 0; byte < 20; byte += 1) void ensemble.write(leader, byte);
  await ensemble.run(1200);
  expect(ensemble.roles).toEqual([]);
  const counts: unknown[] = [];
  const note = (): unknown => counts.push(ensemble.applied.get(first)?.length);
  ensemble.replica(first).events.on("role", ({ to }) => to === "leading" && note());
  void runAsLeader(ensemble.replica(first), note);
  await ensemble.finish(ensemble.replica(leader).transferLeadership(first));
  await ensemble.run(1500);
  expect([ensemble.leader, counts]).toEqual([first, [20, 20]]);
});

test("a stuck leader hands over to a voter that lags if no other is quick", async () => {
  const { ensemble, leader, first, second } = await start(zab());
  ensemble.applyMs.set(leader, 600_000).set(first, 100).set(second, 100);
  for (let byte = 0; byte < 50; byte += 1) void ensemble.write(first, byte);
  await ensemble.run(1800);
  expect(ensemble.leader).toBe(leader);
  await ensemble.run(400);
  expect(ensemble.followers).toContain(leader);
});

test("a snapshot has the state of its position, although an asynchronous view fixes it late", async () => {
  const ensemble = await VirtualEnsemble.start(zab(), {
    size: 1,
    replica: { snapshotEntries: 20 },
    machine: (applied, process) => ({
      view: async function* () {
        await sleep(process, 50);
        yield Uint8Array.from(applied);
      },
      restore: ([chunk = []]) => applied.splice(0, Infinity, ...chunk),
    }),
  });
  const bytes = Array.from({ length: 30 }, (_, byte) => byte);
  for (const byte of bytes) await ensemble.finish(ensemble.write(1, byte));
  await ensemble.run(200);
  ensemble.world.end(1, "kill");
  ensemble.world.start(1);
  await ensemble.run(1000);
  expect(ensemble.replica(1).status().snapshot).toBeGreaterThan(0n);
  expect(ensemble.applied.get(1)).toEqual(bytes);
});

test.each(["synchronous", "async"])("a backlog of %s calls lets the event loop turn, also at a start", async (form) => {
  const counts = { spentMs: 0, callMs: 5, inTurn: 0, most: 0 };
  const work = (): undefined => {
    counts.spentMs += counts.callMs;
    counts.most = Math.max(counts.most, (counts.inTurn += 1));
  };
  const apply = form === "async" ? async () => work() : work;
  const machine: AsyncMachine = { apply, snapshot: () => [], restore: () => undefined };
  const soon = (run: () => void): void => processClock.soon(() => ((counts.inTurn = 0), run()));
  const clock = { ...processClock, monotonicMs: () => counts.spentMs, soon };
  const options = { id: 1, members: [1], protocol: zab(), machine, storage: createMemoryDisk(), clock };
  for (const [callMs, most] of [
    [5, 10],
    [5, 10],
    [0, 300],
  ] as const) {
    const isFirst = counts.spentMs === 0;
    Object.assign(counts, { callMs, inTurn: 0, most: 0 });
    await using one = await openReplica({ ...options, transport: createMemoryNetwork().transport });
    if (isFirst) await Promise.all(Array.from({ length: 300 }, () => one.propose(Uint8Array.of(1))));
    await one.read(() => undefined);
    expect(counts.most).toBeGreaterThan(most / 2);
    expect(counts.most).toBeLessThanOrEqual(2 * most);
  }
});

test.each([zab(), paxos(), slotPaxos()])("$name names no leader while its replay is paused", async (protocol) => {
  let count = 0;
  const machine: AsyncMachine = { apply: () => void (count += 1), snapshot: () => [], restore: () => undefined };
  const clock = { ...processClock, monotonicMs: () => 5 * count };
  const options = { id: 1, members: [1], protocol, machine, storage: createMemoryDisk(), clock };
  const open = () => openReplica({ ...options, transport: createMemoryNetwork().transport });
  const first = await open();
  await Promise.all(Array.from({ length: 300 }, () => first.propose(Uint8Array.of(1))));
  await first.close();
  const startCount = count;
  await using one = await open();
  const waitFor = async (isMet: () => boolean): Promise<number> => {
    while (!isMet()) await new Promise(setImmediate);
    return count - startCount;
  };
  await waitFor(() => count > startCount);
  const seen = await Promise.all([
    new Promise((resolve) => void runAsLeader(one, () => resolve(count - startCount))),
    waitFor(() => one.status().leader === 1),
    waitFor(() => one.status().role === "leading"),
  ]);
  expect(seen).toEqual([300, 300, 300]);
});

test.each([
  [zab(), paxos()],
  [slotPaxos(), zab()],
  [paxos(), slotPaxos()],
])("members warn once of a peer with another protocol (%#)", async (protocol, other) => {
  const ensemble = VirtualEnsemble.open(protocol, { size: 2, protocolOf: (id) => (id === 2 ? other : undefined) });
  await ensemble.run(1000);
  const rule = /member \d runs another protocol than [a-z-]+; configure the same protocol on all members/;
  const errors = await ensemble.finish(Promise.all([1, 2].map((id) => ensemble.write(id, 1, { timeoutMs: 10 }))));
  expect(errors.join()).toMatch(rule);
  expect(ensemble.warnings.join()).toMatch(rule);
  expect(new Set(ensemble.warnings).size).toBe(ensemble.warnings.length);
});

test("a limit for silence below the interval of heartbeats closes no healthy link", async () => {
  const ensemble = await VirtualEnsemble.start(zab(), { silenceMs: 30 });
  ensemble.roles.length = 0;
  await ensemble.run(1000);
  expect(ensemble.roles).toEqual([]);
});
