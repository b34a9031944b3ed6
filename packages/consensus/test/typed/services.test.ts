import { expect, expectTypeOf, test } from "vitest";
import {
  changesOf,
  commandTimeMs,
  createBackup,
  createMemoryDisk,
  createMemoryNetwork,
  defineMachine,
  openReplica,
  processClock,
  readStale,
  runAsLeader,
  seedTypedStorage,
  takeSnapshot,
  zab,
} from "../../src/index.ts";
import { expiredAnswer } from "../../src/typed/answer-format.ts";
import { IdempotencyKeys } from "../../src/typed/idempotency-keys.ts";
import { Ensemble, until } from "./ensemble.ts";

const journal = defineMachine({
  initial: { lines: [] as string[] },
  commands: {
    write(state, lines: string[]) {
      if (lines.length === 0) throw Object.assign(new Error("nothing to write"), { code: "EMPTY" });
      return state.lines.push(...lines.splice(0));
    },
    time: () => commandTimeMs(),
  },
});

function seed(ensemble: Ensemble, id: number, source: { backup: Uint8Array } | { state: typeof journal.initial }) {
  const storage = createMemoryDisk();
  ensemble.disks.set(id, storage);
  return seedTypedStorage({ id, storage, machine: journal, ...source });
}

test("a backup of a running follower starts a new ensemble, with the idempotency keys", async () => {
  const [leader, follower] = await new Ensemble(3).deployAll(journal);
  await leader.withOptions({ idempotencyKey: "k" }).write(["a"]);
  const backup = await createBackup(follower);
  await leader.commands.write(["late"]);
  const restored = new Ensemble(3, { stopsOnDifference: true });
  for (const id of [1, 2, 3]) await seed(restored, id, { backup });
  const [one, two] = await restored.deployAll(journal);
  expect([await one.withOptions({ idempotencyKey: "k" }).write(["a"]), await two.commands.write(["b"])]).toEqual([
    1, 2,
  ]);
  await expect(seed(restored, 4, { backup: backup.subarray(0, -1) })).rejects.toMatchObject({
    code: "storage-damaged",
  });
});

test("a plain state starts a new ensemble, which a later version migrates", async () => {
  const ensemble = new Ensemble(1);
  await seed(ensemble, 1, { state: { lines: ["a"] } });
  const [replica] = await ensemble.deployAll({
    ...journal,
    codeVersion: 2,
    migrateState: ({ lines }) => void lines.push("b"),
  });
  await until(() => expect(readStale(replica, ({ lines }) => lines)).toEqual(["a", "b"]));
  await expect(seed(ensemble, 2, { backup: await createBackup(replica) })).rejects.toThrow("the backup's version 2");
  await expect(seed(ensemble, 2, {} as never)).rejects.toThrow("either backup or state, got neither");
});

test("every replica emits each successful call once, with its original arguments", async () => {
  const all = await new Ensemble(3).deployAll(journal);
  const seen = all.map((replica) => {
    const changes: unknown[] = [];
    changesOf(replica).on("change", (change) => {
      if (change.name === "write") expectTypeOf(change.result).toEqualTypeOf<number>();
      changes.push([change.name, change.args, change.result]);
    });
    return changes;
  });
  const keyed = all[1].withOptions({ idempotencyKey: "k" });
  await Promise.allSettled([
    keyed.write(["a"]),
    keyed.write(["a"]),
    all[1].commands.write([]),
    all[1].commands.write(["b"]),
  ]);
  const expected = [
    ["write", [["a"]], 1],
    ["write", [["b"]], 2],
  ];
  await until(() => expect(seen).toEqual([expected, expected, expected]));
});

test("a stale read needs no quorum, but a running replica", async () => {
  const ensemble = new Ensemble(3);
  const [leader, ...others] = await ensemble.deployAll(journal);
  await leader.commands.write(["a"]);
  for (const other of others) await other.close();
  expect(readStale(leader, ({ lines }) => lines)).toEqual(["a"]);
  await leader.close();
  expect(() => readStale(leader, () => 1)).toThrow("[closed]");
});

test("the time of commands is the leader's, and does not go back with a new leader's clock", async () => {
  const ensemble = new Ensemble(1, { stopsOnDifference: true, closeSnapshotMs: 0 });
  const timeAt = async (nowMs: number): Promise<number> =>
    (await ensemble.deployAll(journal, { clock: { ...processClock, nowMs: () => nowMs } }))[0].commands.time();
  expect([await timeAt(5000), await timeAt(3000), await timeAt(7000)]).toEqual([5000, 5000, 7000]);
  expect(() => commandTimeMs()).toThrow("must be called in a command");
});

test("an idempotency key keeps the first outcome for a day, through snapshots", async () => {
  let nowMs = 0;
  const ensemble = new Ensemble(1, { clock: { ...processClock, nowMs: () => nowMs } });
  const [first] = await ensemble.deployAll(journal);
  await first.withOptions({ idempotencyKey: "größe" }).write(["a"]);
  await expect(first.withOptions({ idempotencyKey: "empty" }).write([])).rejects.toThrow("nothing to write");
  await takeSnapshot(first);
  const [second] = await ensemble.deployAll(journal);
  const write = (idempotencyKey: string, lines: string[]) => second.withOptions({ idempotencyKey }).write(lines);
  nowMs = 24 * 3_600_000 - 1;
  expect(await write("größe", ["a"])).toBe(1);
  await expect(write("empty", [])).rejects.toMatchObject({ code: "proposal-rejected", cause: { code: "EMPTY" } });
  await expect(write("größe", ["b"])).rejects.toThrow("belongs to another command or to other arguments");
  nowMs += 1;
  expect(await write("größe", ["a"])).toBe(2);
  expect(() => write("", [])).toThrow("must be a string of 1 to 256 characters");
});

test("propose and reconfigure reject an idempotency key", async () => {
  const machine = { apply: (_: bigint, txn: Uint8Array) => txn, snapshot: () => [], restore: () => undefined };
  const { transport } = createMemoryNetwork();
  const storage = createMemoryDisk();
  await using replica = await openReplica({ id: 1, members: [1], protocol: zab(), machine, storage, transport });
  const cause = "only the commands of a typed machine";
  await expect(async () => replica.propose(Uint8Array.of(1), { idempotencyKey: "k" })).rejects.toThrow(cause);
  await expect(replica.reconfigure({ voters: [1], observers: [2] }, { idempotencyKey: "k" })).rejects.toThrow(cause);
});

test("beyond their limits, keys lose the oldest results, and then the oldest keys", () => {
  const limits = { lifeMs: 100, countMax: 3, answerLengthMax: 4 };
  let keys = new IdempotencyKeys([], limits);
  const answer = Buffer.from("12");
  const added = ["a", "b", "c", "d", "e", "f", "g", "h"].map((key, index) => {
    if (index === 4) keys = new IdempotencyKeys([...keys.tokens()], limits);
    return keys.add(key, index, { call: 0, answer });
  });
  expect(added).toEqual([true, true, true, false, false, false, false, false]);
  expect(["e", "f", "g", "h"].map((key) => keys.find(key, 9)?.answer)).toEqual([
    undefined,
    expiredAnswer,
    answer,
    answer,
  ]);
});

test("a task runs only on the leader, moves with the leadership, and ends with the replica", async () => {
  const all = await new Ensemble(3).deployAll(journal);
  const running = new Set<number>();
  const tasks = all.map((replica) =>
    runAsLeader(replica, async (signal) => {
      const { id } = replica.status();
      running.add(id);
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      running.delete(id);
      signal.throwIfAborted();
    }),
  );
  const [leader, follower] = all;
  for (const [from, to] of [[leader, follower] as const, [follower, leader] as const]) {
    await from.transferLeadership(to.status().id);
    await until(() => expect([...running]).toEqual([to.status().id]));
  }
  await expect(runAsLeader(leader, () => expect.unreachable("broken"))).rejects.toThrow("broken");
  await Promise.all([...all.map((replica) => replica.close()), ...tasks]);
  expect(running.size).toBe(0);
});
