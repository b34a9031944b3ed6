import { readFileSync } from "node:fs";
import { expect, expectTypeOf, test } from "vitest";
import {
  type Commands,
  createMemoryDisk,
  createMemoryNetwork,
  defineMachine,
  type Disk,
  type Machine,
  type MachineDefinition,
  openTypedReplica,
  paxos,
  slotPaxos,
  type TypedReplicaOptions,
  zab,
} from "../../src/index.ts";
import { createTypedWorkload, simulateStack } from "../../src/sim/index.ts";

class Overdrawn extends Error {}

const bank = defineMachine({
  initial: { balances: new Map<string, bigint>(), days: new Set<Date>() },
  commands: {
    add(state, name: string, amount: bigint = 1n) {
      const balance = (state.balances.get(name) ?? 0n) + amount;
      state.balances.delete(name);
      state.balances.set(name, balance);
      if (balance < 0n) throw new Overdrawn(`${name} is overdrawn`);
      return balance;
    },
    close: (state, day: Date) => state.days.add(day),
  },
});

function openAlone<State extends object, Own extends Commands<State>>(
  machine: MachineDefinition<State, Own>,
  more: Partial<TypedReplicaOptions<State, Own>> = {},
) {
  const { transport } = createMemoryNetwork();
  const options = { id: 1, members: [1], tickMs: 1, segmentBytes: 65_536 };
  return openTypedReplica({ ...options, machine, storage: createMemoryDisk(), transport, ...more });
}

test("calls and reads have the types of the definition, and return copies", async () => {
  await using replica = await openAlone(bank);
  expectTypeOf(replica.commands.add).toEqualTypeOf<(name: string, amount?: bigint) => Promise<bigint>>();
  expect(await replica.commands.close(new Date(1))).toEqual(new Set([new Date(1)]));
  (await replica.read((state) => state.days)).clear();
  await replica.read((state) => state.days.clear());
  expect(await replica.read((state) => state.days.size)).toBe(1);
  expect(bank.initial.days.size).toBe(0);
});

test("a command that throws changes nothing, and stops no replica, also after a restart", async () => {
  const storage = createMemoryDisk();
  await using first = await openAlone(bank, { storage });
  for (const name of ["out of memory", "b"]) await first.commands.add(name);
  const failure = { code: "proposal-rejected", maybeApplied: false, cause: expect.any(Overdrawn) as unknown };
  await expect(first.commands.add("out of memory", -2n)).rejects.toMatchObject(failure);
  await first.close();
  await using second = await openAlone(bank, { storage });
  expect(await second.read((state) => [...state.balances].join(" "))).toBe("out of memory,1 b,1");
});

test("a value that cannot be replicated fails only its call", async () => {
  const values: Record<string, unknown> = { url: new URL("a:b"), function: () => 1, symbol: Symbol("a") };
  await using replica = await openAlone({
    initial: { list: [] as unknown[] },
    commands: {
      store: ({ list }, name: string) => void list.push(1, { value: values[name] }),
      give: ({ list }, name: string) => (list.push(1), values[name]),
      later: ({ list }) => (list.push(1), Promise.reject(new Error("late"))),
      clone: ({ list }) => structuredClone(list),
    },
  });
  const { store, give, later, clone } = replica.commands;
  const calls = [later(), clone(), ...Object.keys(values).flatMap((name) => [store(name), give(name)])];
  await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ code: "proposal-rejected" })));
  await expect(store(values["url"] as string)).rejects.toThrow(/invalid-options.*an instance of URL/);
  expect(await replica.read(({ list }) => list)).toEqual([]);
  expect(() => defineMachine({ initial: values, commands: {} })).toThrow("an instance of URL");
  expect(() => defineMachine({ initial: {}, commands: { wait: async () => 1 } })).toThrow("must be a synchronous");
});

test.each(["__proto__", "constructor", "toString"])("the key %s cannot change a built-in object", async (key) => {
  type Row = { tally?: number };
  await using replica = await openAlone({
    initial: { byName: {} as Record<string, Row>, list: [] as Row[] },
    commands: {
      byName: ({ byName }, name: string) => void ((byName[name] ??= {}).tally = 1),
      byIndex: ({ list }, index: number) => void ((list[index] ??= {}).tally = 1),
    },
  });
  await expect(replica.commands.byName(key)).rejects.toThrow("must not change a built-in object");
  await expect(replica.commands.byIndex(key as never)).rejects.toThrow("must not change a built-in object");
  for (const empty of [{}, []]) expect(Reflect.get(empty, key)).not.toHaveProperty("tally");
});

test("a huge index or length fails only its call", async () => {
  await using replica = await openAlone({
    initial: { list: [] as number[] },
    commands: {
      put: ({ list }, index: number) => void (list[index] = 1),
      grow: ({ list }, length: number) => void (list.length = length),
      replace: (state, length: number) => void (state.list = Object.assign([], { length })),
    },
  });
  for (const call of Object.values(replica.commands)) {
    await expect(call(2 ** 21)).rejects.toThrow(/proposal-rejected.*at most 1048576 holes/);
    await call(3);
  }
});

test("a view that outlives its command or query throws, instead of showing a later state", async () => {
  let kept: number[] = [];
  await using replica = await openAlone({
    initial: { list: [1], map: new Map([[1, 1]]) },
    commands: { keep: ({ list }) => void (kept = list) },
  });
  await replica.commands.keep();
  const keys = await replica.read(({ map }) => map.keys());
  for (const use of [() => kept[0], () => (kept[0] = 2), () => [...keys]]) expect(use).toThrow("has ended");
});

test.each([
  ["memory", () => new ArrayBuffer(2 ** 50), "allocation failed"],
  ["disk", () => readFileSync(import.meta.dirname), "EISDIR"],
])("a failure of the %s stops the replica with its cause", async (_, fail, cause) => {
  await using replica = await openAlone({ initial: {}, commands: { fail: () => void fail() } });
  await expect(replica.commands.fail()).rejects.toMatchObject({ code: "machine-failed" });
  expect((await replica.stopped)?.message).toContain(cause);
});

test.each([
  ["lacks a command", { ...bank, commands: {} }, "the log has the command add"],
  ["has another initial state", { ...bank, initial: { ...bank.initial, more: 1 } }, "initial state"],
])("a replica that %s of its log stops", async (_, changed, cause) => {
  const storage = createMemoryDisk();
  await using first = await openAlone(bank, { storage, closeSnapshotMs: 0 });
  await first.commands.add("a");
  await first.close();
  await using second = await openAlone(changed, { storage });
  expect((await second.stopped)?.message).toContain(cause);
});

test("a snapshot keeps the state, and the results of requests with an id", async () => {
  const storage: Disk = createMemoryDisk();
  const idOf = (sequence: number) => ({ request: { client: 7n, sequence } });
  await using first = await openAlone(bank, { storage, snapshotEntries: 4 });
  await first.commands.close(new Date(1));
  await first.withOptions(idOf(1)).add("a", 2n ** 70n);
  await expect(first.withOptions(idOf(2)).add("b", -1n)).rejects.toThrow("add failed: b is overdrawn");
  while (first.status().counts.snapshots < 3) await first.commands.add("c");
  const state = await first.read((all) => all);
  await first.close();
  await using second = await openAlone(bank, { storage });
  expect(await second.withOptions(idOf(1)).add("a", 2n ** 70n)).toBe(2n ** 70n);
  await expect(second.withOptions(idOf(2)).add("b", -1n)).rejects.toThrow("add failed: b is overdrawn");
  expect(await second.read((all) => all)).toEqual(state);
});

test.each([zab, paxos, slotPaxos])("calls that a change of the leader loses are applied once: %o", async (protocol) => {
  const network = createMemoryNetwork();
  const open = (id: number) =>
    openAlone(bank, { id, members: [1, 2, 3], transport: network.transport, protocol: protocol(), tickMs: 2 });
  const replicas = await Promise.all([1, 2, 3].map(open));
  await Promise.all(replicas.map(({ commands }) => commands.add("a")));
  const leader = replicas.find((one) => one.status().role === "leading") ?? expect.unreachable();
  const others = replicas.filter((one) => one !== leader);
  for (const other of others) network.cut(leader.status().id, other.status().id);
  const calls = replicas.map(({ commands }) => commands.add("a"));
  await others[0]?.commands.add("a");
  for (const other of others) network.mend(leader.status().id, other.status().id);
  await Promise.all(calls);
  expect(await leader.read((state) => state.balances.get("a"))).toBe(7n);
  for (const replica of replicas) await replica.close();
});

test("the simulator accepts a deterministic machine, and checks its invariant", async () => {
  const run = async (limit: bigint): Promise<string | undefined> => {
    const workload = createTypedWorkload(bank, {
      call: (chance) => ["add", String(chance.nextBelow(3)), BigInt(chance.nextBelow(9) - 3)],
      invariant: ({ balances }) => balances.forEach((sum) => expect(sum >= 0n && sum < limit, "range").toBe(true)),
    });
    return (await simulateStack({ seed: 2, workload, durationMs: 300 })).violation;
  };
  expect(await run(1_000_000n)).toBeUndefined();
  expect(await run(3n)).toContain("range");
});

test("the machine of a typed workload can be wrapped", async () => {
  const plain = createTypedWorkload(bank, { call: (chance) => ["add", String(chance.nextBelow(3))] });
  const machine = (id: number): Machine => {
    const inner = plain.machine(id);
    return {
      prepare: (request, context) => inner.prepare?.(request, context) ?? { txn: request },
      apply: (position, txn) => inner.apply(position, txn),
      snapshot: () => inner.snapshot?.() ?? [],
      restore: (chunks) => inner.restore?.(chunks),
    };
  };
  const { violation, commits } = await simulateStack({ seed: 2, workload: { ...plain, machine }, durationMs: 300 });
  expect(violation).toBeUndefined();
  expect(commits).toBeGreaterThan(10);
});

test("a request whose sequence is a time in seconds keeps its result, whatever its client is", async () => {
  const machine = defineMachine({ initial: {}, commands: { fill: (_, length: number) => "x".repeat(length) } });
  await using replica = await openAlone(machine);
  const call = (second: number): Promise<string> =>
    replica.withOptions({ request: { client: 0xa5c3n, sequence: 1_800_000_000 + second } }).fill(6_000_000);
  for (const second of [0, 1, 2]) await call(second);
  expect((await call(0)).length).toBe(6_000_000);
});

test.each([
  ["Date.now", () => Date.now()],
  ["new Date()", () => new Date().getFullYear()],
  ["performance.now", () => performance.now()],
  ["Math.random", () => Math.random()],
  ["crypto.randomUUID", () => crypto.randomUUID()],
])("the simulator finds a command that calls %s, even if the result is the same", async (name, source) => {
  const { now } = Date;
  const machine = defineMachine({ initial: {}, commands: { peek: () => source() !== undefined } });
  const workload = createTypedWorkload(machine, { call: () => ["peek"] });
  expect((await simulateStack({ seed: 2, workload })).violation).toContain(`the command peek calls ${name}`);
  expect(Date.now).toBe(now);
});
