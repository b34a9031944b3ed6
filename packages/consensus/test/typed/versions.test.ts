import { expect, test } from "vitest";
import { changesOf, defineMachine, type PrepareContext, slotPaxos, versionInForce, zab } from "../../src/index.ts";
import { simulateStack } from "../../src/sim/index.ts";
import { encodeCall } from "../../src/typed/call-format.ts";
import { TypedCompanion } from "../../src/typed/typed-companion.ts";
import { createDeployedWorkload } from "../../tools/deployed-machine.ts";
import { Ensemble, until } from "./ensemble.ts";

const first = defineMachine({
  initial: { total: 0 },
  commands: { bill: (state, net: number) => (state.total += net) },
});

const second = defineMachine({
  codeVersion: 2,
  initial: { total: 0, steps: [] as number[] },
  migrateState: (state, from) => void (state.steps = [...(state.steps ?? []), from]),
  commands: {
    bill: (state, net: number) => (state.total += versionInForce() < 2 ? net : 2 * net),
    reset: (state) => (state.total = 0),
  },
});

test.each([zab, slotPaxos])(
  "the switch waits for all members, and old code then refuses to start: %o",
  async (protocol) => {
    const ensemble = new Ensemble(3, { protocol: protocol(), stopsOnDifference: true });
    const [old] = await ensemble.deployAll(first);
    await old.commands.bill(1);
    await ensemble.close(3);
    const one = await ensemble.deploy(1, second);
    const two = await ensemble.deploy(2, second);
    expect([await one.commands.bill(1), one.status().version]).toEqual([2, 1]);
    await expect(two.commands.reset()).rejects.toThrow("the switch to 2 waits for member 3");
    expect(await (await ensemble.deploy(2, first)).commands.bill(1)).toBe(3);
    const resets: string[] = [];
    changesOf(one).on("reset", ({ reason }) => resets.push(reason));
    const all = [one, await ensemble.deploy(2, second), await ensemble.deploy(3, second)];
    for (const replica of all) await until(() => expect(replica.status().version).toBe(2));
    expect(await one.commands.bill(1)).toBe(5);
    for (const replica of all) expect(await replica.read((state) => state)).toEqual({ total: 5, steps: [1] });
    expect([resets, ...all.map(({ warnings }) => warnings)]).toEqual([["migration"], [], [], []]);
    await expect(ensemble.deploy(3, first)).rejects.toThrow("the ensemble has switched to version 2");
  },
);

test("a new command waits for the switch even if release 0.1.5 began the log", () => {
  const [old, next] = [first, second].map((machine) => {
    const companion = new TypedCompanion(machine as never, { stopsOnDifference: true, closeSnapshotMs: 0 });
    companion.restore([]);
    // That release logged a call without the names of its commands.
    companion.apply(1n, encodeCall("bill", [1]));
    return companion;
  }) as [TypedCompanion, TypedCompanion];
  const logged = old.prepare(encodeCall("bill", [1]), { position: 2n, nowMs: 0 } as PrepareContext);
  next.apply(2n, (logged as { txn: Uint8Array }).txn);
  const early = next.prepare(encodeCall("reset", []), { position: 3n, nowMs: 0 } as PrepareContext);
  expect("reject" in early ? String(early.reject) : "logged").toContain("version 1 is in force");
});

test("new code with another initial state replays a log without a snapshot, and migrates step by step", async () => {
  const ensemble = new Ensemble(1);
  await (await ensemble.deployAll(first))[0].commands.bill(7);
  await ensemble.killAll();
  const [replica] = await ensemble.deployAll({ ...second, codeVersion: 4 });
  await until(() => expect(replica.status().version).toBe(4));
  expect(await replica.read((state) => [state, versionInForce()])).toEqual([{ total: 7, steps: [1, 2, 3] }, 4]);
});

test("a new ensemble begins with the version of its code, without a migration", async () => {
  const [replica] = await new Ensemble(1).deployAll(second);
  expect([await replica.commands.bill(1), await replica.read(({ steps }) => steps)]).toEqual([2, []]);
});

test.each([
  ["throws", () => expect.unreachable("no way"), "no way"],
  ["returns a new state", (state: object) => ({ ...state }), "must change the state that it gets"],
  [
    "writes and returns a new state",
    (state: object) => ({ ...Object.assign(state, { steps: [] }), more: 1 }),
    "must change the state that it gets",
  ],
])("a migration that %s warns, and the code can be rolled back", async (_, migrateState, reason) => {
  const ensemble = new Ensemble(1, { closeSnapshotMs: 0 });
  await (await ensemble.deployAll(first))[0].commands.bill(1);
  const [failing] = await ensemble.deployAll({ ...second, migrateState });
  await until(() => expect(failing.warnings[0]).toContain(reason));
  expect(await failing.commands.bill(1)).toBe(2);
  expect(await (await ensemble.deployAll(first))[0].commands.bill(1)).toBe(3);
});

test("a migration may return the value of its last expression", async () => {
  const ensemble = new Ensemble(1);
  await (await ensemble.deployAll(first))[0].commands.bill(1);
  const steps: ((state: Record<string, unknown>) => unknown)[] = [
    (state) => (state["byName"] = {}),
    (state) => (state["byName"] ??= {}),
    (state) => (state["steps"] = [1, 2]),
    (state) => (state["steps"] as number[]).splice(0, 1),
  ];
  const migrateState = (state: Record<string, unknown>, from: number) => steps[from - 1]?.(state);
  const [replica] = await ensemble.deployAll({ ...second, codeVersion: 5, migrateState });
  await until(() => expect(replica.status().version).toBe(5));
  expect(await replica.read((state) => state)).toEqual({ total: 1, byName: {}, steps: [2] });
});

test("without versions, a command is rejected while a connected member lacks it", async () => {
  const ensemble = new Ensemble(3);
  const [leader, follower] = await ensemble.deployAll(first);
  const wider = { ...first, commands: { ...first.commands, read: ({ total }: { total: number }) => total } };
  await leader.commands.bill(1);
  const upgraded = await ensemble.deploy(follower.status().id, wider);
  await expect(upgraded.commands.read()).rejects.toThrow("read failed: the leader does not have this command");
  await leader.transferLeadership(follower.status().id);
  await expect(upgraded.commands.read()).rejects.toThrow(/read failed: member \d does not have this command/);
  expect(await (await ensemble.deployAll(wider))[1].commands.read()).toBe(1);
});

test("a changed initial state that a snapshot hides fails the start, until it is changed back or migrated", async () => {
  const ensemble = new Ensemble(1);
  await (await ensemble.deploy(1, first)).commands.bill(1);
  const changed = { ...first, initial: { total: 5 } };
  await expect(ensemble.deploy(1, changed)).rejects.toThrow(/machine-failed.*initial has changed.*raise codeVersion/);
  expect(await (await ensemble.deploy(1, first)).commands.bill(1)).toBe(2);
  const migrated = await ensemble.deploy(1, { ...changed, codeVersion: 2 });
  await until(() => expect(migrated.status().version).toBe(2));
  expect(await (await ensemble.deploy(1, { ...changed, codeVersion: 2 })).commands.bill(1)).toBe(3);
});

test("a definition with the members version and migrate is rejected with the right names", async () => {
  const own = { ...first, version: 3, migrate: (state: { total: number }) => void (state.total *= 100) };
  await expect(new Ensemble(1).deployAll(own)).rejects.toThrow(/use codeVersion.*use migrateState/);
});

test.each<[object, string]>([
  [{ codeVersion: "1.2.0" }, "codeVersion must be an integer"],
  [{ codeVersion: 0 }, "codeVersion must be an integer"],
  [{ codeVersion: 2, migrateState: async () => undefined }, "migrateState must be a synchronous function"],
])("a definition with %o is rejected", (members, problem) => {
  expect(() => defineMachine({ ...first, ...members })).toThrow(problem);
});

test("versionInForce throws outside a command or query", () => {
  expect(() => versionInForce()).toThrow("must be called in a command or query");
});

test("the simulator deploys versions, and finds a migration that differs between replicas", async () => {
  const options = { seed: 4, voters: 3, durationMs: 1000 };
  const { violation, faults } = await simulateStack({ ...options, workload: createDeployedWorkload() });
  expect([violation, faults["deploy"] !== 0]).toEqual([undefined, true]);
  const planted = await simulateStack({ ...options, workload: createDeployedWorkload("migration-differs") });
  expect(planted.violation).toMatch(/migrate at \S+ has another outcome/);
});
