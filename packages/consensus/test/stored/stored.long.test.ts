import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import {
  createFileDisk,
  createMemoryDisk,
  createMemoryNetwork,
  openReplica,
  openTypedReplica,
  paxos,
  processClock,
  seedTypedStorage,
  slotPaxos,
  zab,
  type Machine,
} from "../../src/index.ts";
import { everyKind, secondShelf, shelf } from "./typed-sample.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.0.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

/** Stores the first byte of each request. */
class Bytes implements Machine {
  values: number[] = [];
  apply(_position: bigint, txn: Uint8Array): Uint8Array {
    this.values.push(txn[0] ?? 0);
    return Uint8Array.of(this.values.length);
  }
  *snapshot(): Iterable<Uint8Array> {
    yield Uint8Array.from(this.values);
  }
  restore(chunks: readonly Uint8Array[]): void {
    this.values = chunks.flatMap((chunk) => [...chunk]);
  }
}

const protocols = [
  ["zab", zab()],
  ["paxos", paxos()],
  ["slotPaxos", slotPaxos()],
] as const;

test.each(protocols)(
  "a log that release 0.1.0 wrote with %s is read completely and accepts new entries",
  async (name, protocol) => {
    const machine = new Bytes();
    const storage = createFileDisk(path.join(stored, `consensus-${name}`));
    const { transport } = createMemoryNetwork();
    const replica = await openReplica({ id: 1, members: [1], protocol, machine, storage, transport });
    await replica.propose(Uint8Array.of(20));
    await replica.close();
    expect(machine.values).toEqual(Array.from({ length: 21 }, (_, index) => index));
  },
);

test.each(protocols)(
  "a log that release 0.1.3 wrote with %s keeps its history, members and results",
  async (name, protocol) => {
    const directory = await unpackStored(new URL("0.1.3.json", import.meta.url));
    onTestFinished(() => rm(directory, { recursive: true }));
    const histories = JSON.parse(await readFile(path.join(directory, "histories.json"), "utf8")) as Record<
      string,
      string
    >;
    const machine = new Bytes();
    const storage = createFileDisk(path.join(directory, `consensus-${name}`));
    const { transport } = createMemoryNetwork();
    await using replica = await openReplica({ id: 1, members: [1], protocol, machine, storage, transport });
    // The first request is in the snapshot, the second one is in the log, and the third one is new.
    for (const sequence of [1, 20, 21]) {
      const { answer } = await replica.propose(Uint8Array.of(sequence - 1), { request: { client: 7n, sequence } });
      expect([...answer]).toEqual([sequence]);
    }
    expect(machine.values).toEqual(Array.from({ length: 21 }, (_, index) => index));
    expect(replica.status().historyId).toBe(histories[name]);
    expect(replica.config()).toMatchObject({ voters: [1], observers: [2] });
  },
);

test("a typed machine of release 0.1.5 keeps its state and results, from its snapshot and from its log", async () => {
  const directory = await unpackStored(new URL("0.1.5.json", import.meta.url));
  onTestFinished(() => rm(directory, { recursive: true }));
  const storage = createFileDisk(path.join(directory, "typed"));
  const { transport } = createMemoryNetwork();
  await using replica = await openTypedReplica({ id: 1, members: [1], machine: shelf, storage, transport });
  const retry = (sequence: number): Promise<unknown> =>
    replica.withOptions({ request: { client: 7n, sequence } }).put("retry", 0);
  for (const [index, name] of ["snapshot", "log"].entries()) {
    const item = (await replica.read(({ items }) => items.get(name))) as Record<string, unknown>;
    expect(item).toStrictEqual(everyKind());
    expect(item["first"]).toBe(item["second"]);
    expect(await retry(2 * index + 1)).toStrictEqual([index + 1, everyKind()]);
    await expect(retry(2 * index + 2)).rejects.toThrow(`[proposal-rejected] put failed: ${name} is taken`);
  }
  expect(await replica.commands.put("new", 0)).toEqual([3, 0]);
});

test("a typed machine of release 0.1.6 keeps its version, keys and outcomes, in its directory and in its backup", async () => {
  const directory = await unpackStored(new URL("0.1.6.json", import.meta.url));
  onTestFinished(() => rm(directory, { recursive: true }));
  const seeded = createMemoryDisk();
  const backup = await readFile(path.join(directory, "backup"));
  await seedTypedStorage({ id: 1, storage: seeded, machine: secondShelf, backup });
  // The keys of the sample expire a day after its time.
  const clock = { ...processClock, nowMs: () => 1e12 };
  const options = { id: 1, members: [1], machine: secondShelf, clock, stopsOnDifference: true };
  // The directory has three more calls of `mix` in its log. Only the file `outcomes` covers the last one.
  for (const [storage, length] of [[createFileDisk(path.join(directory, "typed")), 6] as const, [seeded, 3] as const]) {
    await using replica = await openTypedReplica({ ...options, storage, transport: createMemoryNetwork().transport });
    expect(await replica.withOptions({ idempotencyKey: "first" }).mix("a")).toBe(2);
    expect([await replica.commands.mix("a"), replica.status().version]).toEqual([length, 2]);
  }
});
