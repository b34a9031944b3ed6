import { describe, expect, test } from "vitest";
import {
  createMemoryDisk,
  defineMachine,
  processClock,
  readStale,
  repairReplica,
  takeSnapshot,
} from "../../src/index.ts";
import { encodeCall } from "../../src/typed/call-format.ts";
import { TypedCompanion } from "../../src/typed/typed-companion.ts";
import { Ensemble, until } from "./ensemble.ts";

function shop(countMax: number = Infinity, wording: string = "too many") {
  return defineMachine({
    initial: { lamps: 10 },
    commands: {
      reserve(state, count: number) {
        if (count > Math.min(state.lamps, countMax)) throw new Error(wording);
        state.lamps -= count;
      },
    },
  });
}

/** Returns a machine whose `draw` has another outcome in each run. */
function lottery() {
  let runCount = 0;
  return defineMachine({
    initial: { drawn: [] as number[], count: 0 },
    commands: { draw: ({ drawn }) => void drawn.push((runCount += 1)), count: (state) => (state.count += 1) },
  });
}

const servesOn = { stopsOnDifference: false };

describe("a short replay", () => {
  const counting = (onRun: () => void) =>
    defineMachine({ initial: { sum: 0 }, commands: { add: (state) => (onRun(), (state.sum += 1)) } });

  test("each call runs once, and a start after close runs none again", async () => {
    let runCount = 0;
    const machine = counting(() => (runCount += 1));
    const ensemble = new Ensemble(1);
    const [first] = await ensemble.deployAll(machine);
    await first.commands.add();
    await Promise.all([first.commands.add(), first.commands.add()]);
    const [second] = await ensemble.deployAll(machine);
    expect([await second.read(({ sum }) => sum), runCount]).toEqual([3, 3]);
  });

  test("snapshotBytes counts the calls, and not what the leader adds to them", async () => {
    const [replica] = await new Ensemble(1, {
      snapshotBytes: 2000,
      clock: { ...processClock, monotonicMs: () => 0 },
    }).deployAll(lottery());
    const callBytes = encodeCall("count", []).length;
    for (let bytes = 0; bytes < 1500; bytes += callBytes) await replica.commands.count();
    expect(replica.status().counts.snapshots).toBe(0);
    for (let bytes = 0; bytes < 600; bytes += callBytes) await replica.commands.count();
    await until(() => expect(replica.status().counts.snapshots).toBe(1));
  });

  test("a snapshot follows a second of applying", async () => {
    let timeMs = 0;
    const clock = { ...processClock, monotonicMs: () => timeMs };
    const [replica] = await new Ensemble(1, { clock }).deployAll(counting(() => (timeMs += 400)));
    for (let count = 0; count < 3; count += 1) await replica.commands.add();
    // The leader runs a call before it logs it, so the snapshot may begin before the last call is applied.
    await until(() => expect(replica.status().counts.snapshots).toBe(1));
    expect(replica.status().snapshot).toBeGreaterThanOrEqual(replica.status().applied - 1n);
  });

  test.each([
    ["is too slow", 1000, false, "needs more than closeSnapshotMs (500)"],
    ["fails", 0, true, "has failed (no snapshots here)"],
  ])("close succeeds if its snapshot %s, and loses nothing", async (_, stepMs, fails, warning) => {
    let timeMs = 0;
    const disk = createMemoryDisk();
    const open = (name: string) => {
      if (!name.startsWith("snapshot")) return disk.open(name);
      timeMs += stepMs;
      return fails ? Promise.reject(new Error("no snapshots here")) : disk.open(name);
    };
    const ensemble = new Ensemble(1, { closeSnapshotMs: 500, clock: { ...processClock, monotonicMs: () => timeMs } });
    ensemble.disks.set(1, { ...disk, open });
    const [first] = await ensemble.deployAll(shop());
    await first.commands.reserve(1);
    await first.close();
    expect(first.warnings).toEqual([expect.stringContaining(warning)]);
    const [second] = await ensemble.deployAll(shop(), { closeSnapshotMs: 0 });
    expect([second.status().snapshot, await second.read(({ lamps }) => lamps)]).toEqual([0n, 9]);
  });
});

describe("a replay with changed code", () => {
  test.each([
    ["alone", [8]],
    ["last of several in flight", [0, 1, 8]],
  ])("warns of a call that was acknowledged right before a kill: %s", async (_, counts) => {
    const ensemble = new Ensemble(1, servesOn);
    const [first] = await ensemble.deployAll(shop());
    await Promise.all(counts.map((count) => first.commands.reserve(count)));
    const { applied: position } = first.status();
    await ensemble.killAll();
    const [second] = await ensemble.deployAll(shop(5));
    expect(second.status().difference).toEqual({ command: "reserve", position });
    await until(() => expect(second.warnings).toEqual([expect.stringMatching(/^reserve at \S+ has another outcome/)]));
    await expect(takeSnapshot(second)).rejects.toThrow("this replica differs since reserve");
    // It has taken no snapshot at its close either.
    const [third] = await ensemble.deployAll(shop());
    expect([third.status().difference, third.status().snapshot]).toEqual([undefined, 0n]);
  });

  test("stops with the option, and a rollback brings the history back", async () => {
    const ensemble = new Ensemble(3);
    const [leader] = await ensemble.deployAll(shop());
    await leader.commands.reserve(8);
    await ensemble.killAll();
    const changed = await Promise.all([1, 2, 3].map((id) => ensemble.deploy(id, shop(5), { snapshotEntries: 1 })));
    expect((await Promise.race(changed.map(({ stopped }) => stopped)))?.message).toContain("reserve at");
    for (const id of [1, 2, 3]) await ensemble.close(id);
    for (const replica of await ensemble.deployAll(shop())) expect(await replica.read(({ lamps }) => lamps)).toBe(2);
  });

  test("accepts a reworded error, writes in another order, and a write that changes nothing", async () => {
    const initial = { a: 0, b: { c: 0 }, d: 1, list: [{}] };
    type State = typeof initial;
    const fail = (text: string) => () => expect.unreachable(text);
    const before = (state: State) => ((state.a = 1), (state.b = { c: 2 }), void (state.list = [{ e: 3 }]));
    const after = (state: State) => (
      (state.list = [{ e: 3 }]),
      (state.d = 1),
      (state.b = { c: 2 }),
      void (state.a = 1)
    );
    const ensemble = new Ensemble(1);
    const [first] = await ensemble.deployAll({ initial, commands: { set: before, fail: fail("old") } });
    await Promise.allSettled([first.commands.set(), first.commands.fail()]);
    await ensemble.killAll();
    const [second] = await ensemble.deployAll({ initial, commands: { set: after, fail: fail("new") } });
    expect([second.status().difference, await second.read(({ a }) => a)]).toEqual([undefined, 1]);
  });
});

describe("replicas", () => {
  test("notice a difference in the last calls before a pause", async () => {
    const [leader, ...others] = await new Ensemble(3, servesOn).deployAll(lottery());
    await Promise.all([leader.commands.count(), leader.commands.draw()]);
    for (const other of others) await until(() => expect(other.status().difference?.command).toBe("draw"));
    expect(leader.status().difference).toBeUndefined();
  });

  test("by default stop, and store no snapshot before the leader's outcome is known", async () => {
    const ensemble = new Ensemble(3, { stopsOnDifference: true });
    const [leader, follower] = await ensemble.deployAll(shop());
    const { id } = follower.status();
    const changed = await ensemble.deploy(id, shop(5), { snapshotEntries: 1 });
    await changed.read(() => undefined);
    await Promise.all([leader.commands.reserve(1), leader.commands.reserve(8)]);
    expect((await changed.stopped)?.code).toBe("machine-failed");
    expect(await (await ensemble.deploy(id, shop())).read(({ lamps }) => lamps)).toBe(1);
  });

  test("that differ keep saying so after a snapshot and a restart", async () => {
    const ensemble = new Ensemble(3, { ...servesOn, snapshotEntries: 2 });
    const machine = lottery();
    const [leader, follower] = await ensemble.deployAll(machine);
    await leader.commands.draw();
    const { applied } = leader.status();
    while (follower.status().snapshot <= applied) await follower.commands.count();
    const { id } = follower.status();
    await expect(ensemble.deploy(id, machine, { stopsOnDifference: true })).rejects.toThrow("draw at");
    expect((await ensemble.deploy(id, machine)).status().difference?.command).toBe("draw");
  });

  test("get the leader's state from repairReplica while calls continue, and keep it", async () => {
    const ensemble = new Ensemble(3, servesOn);
    const machine = lottery();
    const [leader, ...others] = await ensemble.deployAll(machine);
    await leader.commands.draw();
    const repairs = { isDone: false };
    const repairing = Promise.all(others.map((other) => repairReplica(other))).finally(() => (repairs.isDone = true));
    while (!repairs.isDone) await leader.commands.count();
    await repairing;
    const state = await leader.read((all) => all);
    await ensemble.killAll();
    for (const replica of await ensemble.deployAll(machine))
      expect([await replica.read((all) => all), replica.status().difference]).toEqual([state, undefined]);
  });

  test("that do not differ are not misled by a leader that does, and repair it", async () => {
    const ensemble = new Ensemble(3, servesOn);
    const [leader, follower, third] = await ensemble.deployAll(shop());
    const { id } = follower.status();
    const changed = await ensemble.deploy(id, shop(5));
    await changed.read(() => undefined);
    await leader.commands.reserve(8);
    await until(() => expect(changed.status().difference).toBeDefined());
    await leader.transferLeadership(id);
    await expect(third.commands.reserve(3)).rejects.toThrow("too many");
    await repairReplica(changed);
    expect([readStale(changed, ({ lamps }) => lamps), leader.warnings, third.warnings]).toEqual([2, [], []]);
  });
});

test("if all replicas differ from their history, a repair accepts the leader's state", async () => {
  const ensemble = new Ensemble(3, servesOn);
  const [leader] = await ensemble.deployAll(shop());
  await leader.commands.reserve(8);
  await ensemble.killAll();
  const all = await ensemble.deployAll(shop(5));
  for (const replica of all.toReversed()) await repairReplica(replica);
  for (const replica of await ensemble.deployAll(shop(5), { stopsOnDifference: true }))
    expect(await replica.read(({ lamps }) => lamps)).toBe(10);
});

describe("a stack overflow", () => {
  const recurse = (): number => 1 + recurse();
  /** `hasRoom` stands for a larger stack. */
  const digging = (hasRoom: boolean) =>
    defineMachine({
      initial: { count: 0 },
      commands: { dig: (state) => (state.count += hasRoom ? 100 : recurse()), count: (state) => (state.count += 1) },
    });

  async function startWith(leaderHasRoom: boolean) {
    const ensemble = new Ensemble(3);
    const [leader, follower] = await ensemble.deployAll(digging(leaderHasRoom));
    const other = await ensemble.deploy(follower.status().id, digging(!leaderHasRoom));
    await other.read(() => undefined);
    return { leader, other };
  }

  test("of the leader rejects the call on a replica with more stack, too", async () => {
    const { other } = await startWith(false);
    await expect(other.commands.dig()).rejects.toThrow(/proposal-rejected. dig failed: Maximum call stack/);
    expect(await other.commands.count()).toBe(1);
  });

  test("on all replicas rejects the call, also among others in flight", async () => {
    const all = await new Ensemble(3).deployAll(digging(false));
    const [, { commands }] = all;
    const [, dug] = await Promise.allSettled([commands.count(), commands.dig()]);
    expect(dug).toMatchObject({ reason: { code: "proposal-rejected", maybeApplied: false } });
    for (const replica of all) await replica.commands.count();
  });

  test("stops a replica on an entry of release 0.1.5, which others may have applied", () => {
    const companion = new TypedCompanion(digging(false) as never, { stopsOnDifference: false, closeSnapshotMs: 0 });
    companion.restore([]);
    expect(() => companion.apply(1n, encodeCall("dig", []))).toThrow("--stack-size");
  });

  test("stops a replica if the leader has applied the call, and is no rejection there", async () => {
    const { leader, other } = await startWith(true);
    const [, dug] = await Promise.allSettled([other.commands.count(), other.commands.dig()]);
    expect(dug).toMatchObject({ reason: { code: "machine-failed", maybeApplied: true } });
    expect((await other.stopped)?.message).toContain("--stack-size");
    expect(await leader.read(({ count }) => count)).toBe(101);
  });
});

test("a committed call that can never be applied is passed by code that rejects it", async () => {
  const growing = (bytesMax: number) =>
    defineMachine({
      initial: { size: 0 },
      commands: {
        grow(state, bytes: number) {
          if (bytes > bytesMax) throw new RangeError("too large");
          return (state.size += new ArrayBuffer(bytes).byteLength);
        },
      },
    });
  const ensemble = new Ensemble(1, { stopsOnDifference: true });
  const [first] = await ensemble.deployAll(growing(Infinity));
  await expect(first.commands.grow(2 ** 50)).rejects.toMatchObject({ code: "machine-failed" });
  const [second] = await ensemble.deployAll(growing(1024));
  expect(await second.commands.grow(1)).toBe(1);
});
