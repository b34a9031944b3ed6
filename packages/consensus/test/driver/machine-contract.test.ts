import { collectWarnings } from "@tutti/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  type AsyncMachine,
  createMemoryDisk,
  createMemoryNetwork,
  type Disk,
  openReplica,
  paxos,
  type Protocol,
  type Replica,
  type ReplicaOptions,
  slotPaxos,
  ticksOf,
  zab,
} from "../../src/index.ts";

const one = Uint8Array.of(1);
const protocols: readonly [string, (options?: { retainedEntriesMax: number }) => Protocol][] = [
  ["zab", zab],
  ["paxos", paxos],
  ["slot-paxos", slotPaxos],
];
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function open(machine: AsyncMachine, more: Partial<ReplicaOptions> = {}): Promise<Replica> {
  const parts = { storage: createMemoryDisk(), transport: createMemoryNetwork().transport, protocol: zab() };
  const replica = await openReplica({ id: 1, members: [1], tickMs: 2, segmentBytes: 4096, ...parts, ...more, machine });
  onTestFinished(() => replica.close());
  return replica;
}

async function propose(replica: Replica, count: number): Promise<void> {
  for (let left = count; left > 0; left -= 1) await replica.propose(one);
}

/** Proposes 15 times, with a snapshot after 10. Then a second member joins by that snapshot. */
async function joinBySnapshot(
  first: AsyncMachine,
  second: AsyncMachine,
  protocol: Protocol,
): Promise<readonly [Replica, Replica]> {
  const members = { voters: [1], observers: [2] };
  const shared = { protocol, members, transport: createMemoryNetwork().transport, snapshotEntries: 10 };
  const leader = await open(first, shared);
  await propose(leader, 15);
  await expect.poll(() => leader.status().snapshot, { interval: 1 }).toBeGreaterThan(0n);
  const joined = await open(second, { ...shared, id: 2 });
  await joined.read(() => undefined);
  return [leader, joined];
}

/** A counter whose state is the very bytes that it exchanges with the replica. */
function inPlace(): AsyncMachine & { bytes: Uint8Array } {
  return {
    bytes: new Uint8Array(1),
    apply(_position, txn) {
      this.bytes[0] = (this.bytes[0] ?? 0) + (txn[0] ?? 0);
      txn.fill(99);
      return this.bytes;
    },
    *snapshot() {
      yield this.bytes;
    },
    restore([chunk]) {
      this.bytes = chunk ?? new Uint8Array(1);
    },
  };
}

/** A counter that takes a turn of the event loop for everything, and is inconsistent meanwhile. */
class SlowCounter implements AsyncMachine {
  count = 0;
  isChanging = false;

  async #change(count: number): Promise<void> {
    expect(this.isChanging).toBe(false);
    this.isChanging = true;
    await nextTurn();
    this.count = count;
    this.isChanging = false;
  }

  async apply(): Promise<Uint8Array> {
    await this.#change(this.count + 1);
    return Uint8Array.of(this.count);
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    await nextTurn();
    yield Uint8Array.of(this.count);
  }

  restore([chunk]: readonly Uint8Array[]): Promise<void> {
    return this.#change(chunk?.[0] ?? 0);
  }
}

describe.each(protocols)("with %s", (_name, create) => {
  const protocol = create({ retainedEntriesMax: 0 });

  test("a machine may change the bytes of its snapshots, transactions and answers", async () => {
    const first = inPlace();
    const second = inPlace();
    const [leader, joined] = await joinBySnapshot(first, second, protocol);
    expect(second.bytes).toEqual(Uint8Array.of(15));
    const request = { client: 7n, sequence: 1 };
    await leader.propose(one, { request });
    await propose(joined, 1);
    expect((await leader.propose(one, { request })).answer).toEqual(Uint8Array.of(16));
    expect(await joined.digest()).toEqual(await leader.digest());
  });

  test("asynchronous methods run one at a time, and reads only between them", async () => {
    const machine = new SlowCounter();
    const [leader, joined] = await joinBySnapshot(new SlowCounter(), machine, protocol);
    expect(machine.count).toBe(15);
    const proposals = Array.from({ length: 20 }, () => leader.propose(one));
    const reads = proposals.map((proposal) => proposal.then(() => joined.read(() => machine.isChanging)));
    expect(await Promise.all(reads)).not.toContain(true);
    expect((await Promise.all(proposals)).map(({ answer }) => answer[0]).at(-1)).toBe(35);
  });

  test("a streamed snapshot reaches a new member, and is loaded again after a restart", async () => {
    const streamed = (): AsyncMachine & { count: number } => ({
      count: 0,
      apply() {
        this.count += 1;
        return undefined;
      },
      async *view() {
        await nextTurn();
        const { count } = this;
        for (let part = 0; part < count; part += 1) yield one;
      },
      async restoreStream(chunks) {
        this.count = 0;
        for await (const chunk of chunks) this.count += chunk.length;
      },
    });
    const shared = { protocol, members: { voters: [1], observers: [2] }, transport: createMemoryNetwork().transport };
    const leader = await open(streamed(), { ...shared, snapshotEntries: 10 });
    await propose(leader, 15);
    await expect.poll(() => leader.status().snapshot, { interval: 1 }).toBeGreaterThan(0n);
    const storage = createMemoryDisk();
    for (const machine of [streamed(), streamed()]) {
      const joined = await open(machine, { ...shared, id: 2, storage });
      expect(await joined.read(() => machine.count)).toBe(15);
      expect(joined.status().snapshot).toBe(leader.status().snapshot);
      await joined.close();
    }
  });

  test("a machine that reports its position gets no transaction twice", async () => {
    const stored = { count: 0, position: 0n, restores: 0 };
    const machine: AsyncMachine = {
      apply: (position) => void Object.assign(stored, { count: stored.count + 1, position }),
      snapshot: () => [Uint8Array.of(stored.count)],
      restore: ([chunk]) => Object.assign(stored, { count: chunk?.[0] ?? 0, restores: stored.restores + 1 }),
      storedPosition: () => stored.position,
    };
    const options = { protocol, storage: createMemoryDisk(), snapshotEntries: 10 };
    const request = { client: 7n, sequence: 1 };
    const before = await open(machine, options);
    await propose(before, 14);
    await before.propose(one, { request });
    await before.close();
    const after = await open(machine, { ...options, snapshotEntries: 1 });
    await propose(after, 1);
    expect(stored).toMatchObject({ count: 16, restores: 1 });
    await expect(after.propose(one, { request })).rejects.toMatchObject({ code: "proposal-expired" });
    await after.close();

    Object.assign(stored, { count: 0, position: 0n });
    expect(await (await open(machine, options)).read(() => stored.count)).toBe(16);
    await expect(open({ ...machine, storedPosition: () => 5n }, { protocol })).rejects.toMatchObject({
      code: "storage-foreign",
    });
  });
});

async function restart(storage: Disk, machine: AsyncMachine, count: number): Promise<Replica> {
  const before = await open(machine, { storage, snapshotEntries: 10 });
  await propose(before, count);
  await before.close();
  return open(machine, { storage });
}

test("a state that outlives the replica is reset before the log is applied again", async () => {
  let count = 0;
  const machine = { apply: () => Uint8Array.of((count += 1)), snapshot: () => [], restore: () => (count = 0) };
  expect(await (await restart(createMemoryDisk(), machine, 5)).read(() => count)).toBe(5);
});

test("chunks from one reused buffer are stored as they were yielded", async () => {
  let restored: readonly Uint8Array[] = [];
  const snapshot = function* (): Generator<Uint8Array> {
    const buffer = new Uint8Array(1);
    for (const value of [1, 2, 3]) yield buffer.fill(value);
  };
  await restart(createMemoryDisk(), { apply: () => undefined, snapshot, restore: (chunks) => (restored = chunks) }, 10);
  expect(restored.map(([value]) => value)).toEqual([1, 2, 3]);
});

test("a view that is a generator starts at the position of its snapshot", async () => {
  const machine: AsyncMachine & { count: number } = {
    count: 0,
    apply: () => Uint8Array.of((machine.count += 1)),
    *view() {
      yield Uint8Array.of(machine.count);
    },
    restore: ([chunk]) => (machine.count = chunk?.[0] ?? 0),
  };
  const storage = createMemoryDisk();
  const memory = createMemoryDisk();
  const mayOpen = Promise.withResolvers<void>();
  Object.assign(storage, memory, {
    open: async (name: string) => (name.startsWith("snapshot") && (await mayOpen.promise), memory.open(name)),
  });
  const before = await open(machine, { storage, snapshotEntries: 10 });
  await propose(before, 15);
  mayOpen.resolve();
  await expect.poll(() => before.status().snapshot, { interval: 1 }).toBeGreaterThan(0n);
  await before.close();
  expect(await (await open(machine, { storage })).read(() => machine.count)).toBe(15);
});

test("an answer that is no Uint8Array fails its call, and its log still replays", async () => {
  const storage = createMemoryDisk();
  for (const expected of [1, 2]) {
    let count = 0;
    const replica = await open({ ...inPlace(), apply: () => (count += 1) as never }, { storage });
    await expect(replica.propose(one)).rejects.toMatchObject({ code: "machine-failed", maybeApplied: true });
    expect(await replica.read(() => count)).toBe(expected);
    await replica.close();
  }
});

test("a restore([]) that throws fails the start, except on the log of a release that accepted it", async () => {
  const storage = createMemoryDisk();
  const failing = (): AsyncMachine => {
    const machine = inPlace();
    return { ...machine, restore: (chunks) => (void chunks[0]!.length, machine.restore?.(chunks)) };
  };
  const rule = /machine-failed.*restore\(\[\]\) must load the initial state, but failed/;
  await expect(open(failing(), { storage })).rejects.toThrow(rule);
  const first = await open(inPlace(), { storage });
  await propose(first, 3);
  await first.close();
  await expect(open(failing(), { storage })).rejects.toThrow(rule);
  await storage.remove("begins-with-reset");
  const warnings = await collectWarnings(async () => {
    expect((await (await open(failing(), { storage })).propose(one)).answer).toEqual(Uint8Array.of(4));
  });
  expect(warnings).toEqual([expect.stringMatching(/gets its transactions twice/)]);
});

test.each([
  [
    "an asynchronous prepare",
    { prepare: (async () => ({ txn: one })) as never },
    /prepare must return .* got a promise/,
  ],
  ["a chunk that is a string", { snapshot: () => ["text" as never] }, /must yield Uint8Array chunks/],
  ["an apply that rejects", { apply: () => Promise.reject(new Error("no space")) }, /apply threw .* no space/],
])("%s stops the replica and names the rule", async (_name, part, rule) => {
  const replica = await open({ ...inPlace(), ...part }, { snapshotEntries: 1 });
  replica.propose(one).catch(() => undefined);
  const error = await replica.stopped;
  expect(error?.code).toBe("machine-failed");
  expect(error?.message).toMatch(rule);
});

test("a streamed snapshot that is damaged is found before the machine gets it", async () => {
  const storage = createMemoryDisk();
  const machine: AsyncMachine = { apply: () => one, snapshot: () => [one, one], restoreStream: async () => undefined };
  const replica = await open(machine, { storage, snapshotEntries: 3 });
  await propose(replica, 3);
  await expect.poll(() => replica.status().snapshot, { interval: 1 }).toBeGreaterThan(0n);
  await replica.close();
  const name = (await storage.list()).find((file) => file.startsWith("snapshot-")) ?? "";
  await (await storage.open(name)).write(Uint8Array.of(7), ((await storage.read(name))?.length ?? 0) - 9);
  const restarted = await open(machine, { storage });
  expect(restarted.status()).toMatchObject({ snapshot: 0n, recovery: { harmlessDamage: `${name} is corrupt` } });
});

test("digests differ if apply is not deterministic", async () => {
  const first = inPlace();
  const second = inPlace();
  const [leader, joined] = await joinBySnapshot(first, second, zab({ retainedEntriesMax: 0 }));
  second.bytes[0] = 3;
  const here = await leader.digest();
  const there = await joined.digest();
  expect(here.position).toBe(there.position);
  expect(here.digest).not.toBe(there.digest);
});

test("openReplica rejects if an asynchronous restore cannot reset the state", async () => {
  const machine = { ...inPlace(), restore: () => Promise.reject(new Error("database is locked")) };
  await expect(open(machine)).rejects.toThrow(/machine-failed.*database is locked/);
});

test("a machine whose restore([]) loses its initial state begins no log", async () => {
  const machine = Object.assign(inPlace(), { bytes: Uint8Array.of(100) });
  await expect(open(machine)).rejects.toThrow(/machine-failed.*let the constructor create the same state/);
});

test("a log of a release that never called restore([]) is applied to the state that its machine starts with", async () => {
  const storage = createMemoryDisk();
  const first = await open(inPlace(), { storage });
  await propose(first, 3);
  await first.close();
  await storage.remove("begins-with-reset");
  const warnings = await collectWarnings(async () => {
    for (const expected of [104, 105]) {
      const seeded = await open(Object.assign(inPlace(), { bytes: Uint8Array.of(100) }), { storage });
      expect((await seeded.propose(one)).answer).toEqual(Uint8Array.of(expected));
      // This write follows that of the early snapshot.
      await seeded.propose(Uint8Array.of(0));
      await seeded.close();
    }
  });
  expect(warnings).toEqual([expect.stringMatching(/must load the initial state, but changed it/)]);
});

test("an asynchronous machine applies nothing until an asynchronous query has ended", async () => {
  const machine = new SlowCounter();
  const replica = await open(machine);
  let proposal: Promise<unknown> | undefined;
  const seen = await replica.read(async () => {
    proposal = replica.propose(one);
    for (let turn = 0; turn < 50; turn += 1) await nextTurn();
    return machine.count;
  });
  await proposal;
  expect([seen, machine.count]).toEqual([0, 1]);
});

test("the query of a synchronous machine may wait for a proposal", async () => {
  const replica = await open(inPlace());
  expect((await replica.read(() => replica.propose(one))).answer).toEqual(one);
});

test("a proposal is answered although its duplicate was refused", async () => {
  const replica = await open(inPlace());
  const options = { request: { client: 7n, sequence: 1 }, timeoutMs: 3000 };
  const first = replica.propose(one, options);
  await expect(replica.propose(one, options)).rejects.toMatchObject({ code: "overloaded" });
  expect((await first).answer).toEqual(one);
});

test("a busy machine gets two streamed snapshots, although the second removes the file of the first", async () => {
  const gated = (): AsyncMachine & { count: number; gate?: Promise<void> } => ({
    count: 0,
    async apply() {
      await this.gate;
      this.count += 1;
      return undefined;
    },
    snapshot() {
      return [Uint8Array.of(this.count)];
    },
    async restoreStream(chunks) {
      for await (const [count = 0] of chunks) this.count = count;
    },
  });
  const network = createMemoryNetwork();
  const members = { voters: [1], observers: [2] };
  const shared = {
    protocol: zab({ retainedEntriesMax: 0 }),
    members,
    transport: network.transport,
    snapshotEntries: 10,
  };
  const machine = gated();
  const gate = Promise.withResolvers<void>();
  const leader = await open(gated(), shared);
  const busy = await open(machine, { ...shared, id: 2 });
  await busy.read(() => undefined);
  let isWaiting = false;
  Object.defineProperty(machine, "gate", { get: () => ((isWaiting = true), gate.promise) });
  try {
    await propose(leader, 1);
    await expect.poll(() => isWaiting, { interval: 1 }).toBe(true);
    for (let round = 0; round < 2; round += 1) {
      const before = leader.status().applied;
      network.cut(1, 2);
      await propose(leader, 25);
      await expect.poll(() => leader.status().snapshot, { interval: 1 }).toBeGreaterThan(before);
      network.mend(1, 2);
      await expect.poll(() => busy.status().snapshot, { interval: 1 }).toBeGreaterThan(before);
      for (let turn = 0; turn < 50; turn += 1) await nextTurn();
    }
  } finally {
    gate.resolve();
  }
  expect(await busy.read(() => machine.count)).toBe(51);
});

describe("a restore that does not load the snapshot", () => {
  async function reopen(part: Partial<AsyncMachine>): Promise<Replica> {
    const storage = createMemoryDisk();
    const machine: AsyncMachine = { apply: () => one, snapshot: () => [one], restore: () => undefined };
    const replica = await open(machine, { storage, snapshotEntries: 3 });
    await propose(replica, 3);
    await expect.poll(() => replica.status().snapshot, { interval: 1 }).toBeGreaterThan(0n);
    await replica.close();
    return open({ ...machine, ...part }, { storage });
  }

  test.each<[string, object, RegExp]>([
    ["restore is a generator", { *restore() {} }, /restore must not be a generator/],
    ["restoreStream is a generator", { async *restoreStream() {} }, /restoreStream must not be a generator/],
    [
      "restoreStream does not await its reads",
      {
        restoreStream: (chunks: AsyncIterable<Uint8Array>) =>
          void chunks[Symbol.asyncIterator]()
            .next()
            .catch(() => undefined),
      },
      /must resolve after it has read/,
    ],
  ])("fails if %s", async (_name, part, rule) => {
    await expect(reopen(part)).rejects.toThrow(rule);
  });

  test("fails the start if restoreStream reads nothing", async () => {
    await expect(reopen({ restoreStream: async () => undefined })).rejects.toThrow(/machine-failed.*has read none/);
  });
});

test("a request that is a string, and unknown names of members and limits are rejected", async () => {
  const replica = await open(inPlace());
  await expect(replica.propose("a=1" as never)).rejects.toThrow(/request must be a Uint8Array, got string/);
  await replica.reconfigure(replica.config());
  await expect(replica.reconfigure({ voters: [1], learners: [2] } as never)).rejects.toThrow("no option learners");
  expect(() => ticksOf({ syncLimit: 5 } as never)).toThrow("no option syncLimit");
});

test("a view is ended if its snapshot fails, and any failure but a full disk stops the replica", async () => {
  const disk = createMemoryDisk();
  const fail = (): Promise<never> => Promise.reject(new Error("EIO: the disk is broken"));
  const storage = { ...disk, open: (name: string) => (name.startsWith("snapshot-") ? fail() : disk.open(name)) };
  let isEnded = false;
  async function* view(): AsyncGenerator<Uint8Array> {
    try {
      yield one;
    } finally {
      isEnded = true;
    }
  }
  const replica = await open({ ...inPlace(), view }, { storage, snapshotEntries: 1 });
  replica.propose(one).catch(() => undefined);
  expect([(await replica.stopped)?.code, isEnded]).toEqual(["storage-failed", true]);
});
