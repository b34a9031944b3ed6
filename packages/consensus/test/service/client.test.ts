import { freePorts, scratchFolder } from "@tutti/testkit";
import { expect, expectTypeOf, test } from "vitest";
import { createBackup, createFileDisk, seedTypedStorage } from "../../src/index.ts";
import { flagsMachine } from "./flags-machine.ts";
import { clientSecret, connect, startOne, startThree, take } from "./service.ts";

test("a client has the types of the commands and queries, and gets every kind of value back", async () => {
  const flags = await connect((await startOne()).address);
  const value = { at: new Date(5), tags: new Set([1n]), bytes: Uint8Array.of(1), none: undefined, text: '",["key",' };
  expectTypeOf(flags.commands.set).toEqualTypeOf<(key: string, value: unknown) => Promise<number>>();
  expectTypeOf(flags.queries.count).toEqualTypeOf<() => Promise<number>>();
  expect(await flags.commands.set("a", value)).toBe(1);
  expect(await flags.queries.get("a")).toStrictEqual(value);
  expect(await flags.queries.repeat(3_000_000)).toHaveLength(3_000_000);
  await expect(flags.queries.repeat(-1)).rejects.toMatchObject({ code: "query-failed", cause: { name: "RangeError" } });
});

test("a query sees the earlier commands of its client, and a reader the later ones, without an await", async () => {
  const flags = await connect((await startOne()).address);
  void flags.commands.set("before", 1);
  const changes = flags.changes();
  const calls = Array.from({ length: 3000 }, (_, index) => flags.commands.set("a", index));
  expect(await flags.queries.get("a")).toBe(2999);
  expect(await Promise.all(calls)).toEqual(calls.map((_, index) => index + 2));
  expect((await take(changes, 3000)).map(({ result }) => result)).toEqual(await Promise.all(calls));
});

test("calls and changes continue in order and once while the leader is replaced", async () => {
  const { addresses, findLeader } = await startThree();
  const leader = await findLeader();
  const flags = await connect(leader.address, { secret: clientSecret });
  const changes = (await connect(addresses.slice(0, 3), { secret: clientSecret })).changes({ after: 0n });
  const calls = Array.from({ length: 2000 }, (_, index) => flags.commands.set("a", index));
  await calls[100];
  await leader.close();
  const counts = calls.map((_, index) => index + 1);
  expect(await Promise.all(calls)).toEqual(counts);
  expect((await take(changes, 2000)).map(({ result }) => result)).toEqual(counts);
});

test("a rejection has the same name, code and fields for its first caller, a retry and a client", async () => {
  const member = await startOne();
  const flags = await connect(member.address);
  await flags.commands.set("a", { since: new Date(1) });
  const key = { idempotencyKey: "k" };
  for (const commands of [member.withOptions(key), member.withOptions(key), flags.withOptions(key), flags.commands]) {
    const cause = {
      name: "Conflict",
      message: "a exists",
      code: "exists",
      status: 409,
      current: { since: new Date(1) },
    };
    await expect(commands.create("a")).rejects.toMatchObject({ code: "proposal-rejected", maybeApplied: false, cause });
  }
});

test("without a quorum, a stale query works, and a command times out with the cause", async () => {
  const { members, findLeader } = await startThree();
  const leader = await findLeader();
  const survivor = members.find((member) => member !== leader)!;
  await survivor.commands.set("a", 1);
  await Promise.all(members.filter((member) => member !== survivor).map((member) => member.close()));
  await expect.poll(() => survivor.checkHealth().isHealthy).toBe(false);
  const flags = await connect(survivor.address, { secret: clientSecret });
  expect(await flags.queriesWith({ isStale: true }).get("a")).toBe(1);
  await expect(flags.withOptions({ timeoutMs: 20 }).set("a", 2)).rejects.toMatchObject({
    code: "timeout",
    maybeApplied: false,
    message: expect.stringMatching(/leader|quorum/) as string,
  });
});

test("a call that was sent and then canceled says that it may have been applied", async () => {
  const flags = await connect((await startOne()).address);
  await flags.queries.count();
  const stop = new AbortController();
  const call = flags.withOptions({ signal: stop.signal }).set("a", 1);
  stop.abort();
  await expect(call).rejects.toMatchObject({ code: "canceled", maybeApplied: true });
  await flags.commands.set("a", 2);
  expect(await flags.queries.get("a")).toBe(2);
});

test("a reader continues after the position of a query, also after a restart of the member", async () => {
  const [port] = await freePorts(1);
  const options = { dataDir: scratchFolder(), port: port!, closeSnapshotMs: 60_000 };
  const member = await startOne(options);
  const flags = await connect(member.address);
  await flags.commands.set("a", 1);
  const { result, position } = await flags.queriesWith({ withPosition: true }).get("a");
  await expect(flags.commands.create("a")).rejects.toThrow("a exists");
  await member.close();
  await startOne(options);
  await flags.commands.set("b", 2);
  const [change] = await take(flags.changes({ after: position }), 1);
  expect([result, change]).toEqual([
    1,
    { position: expect.any(BigInt) as bigint, name: "set", args: ["b", 2], result: 2 },
  ]);
  await expect(flags.changes({ after: 0n }).next()).rejects.toThrow(/\[changes-lost\] .*withPosition/);
  await expect(flags.changes({ after: 2n ** 60n }).next()).rejects.toThrow(/\[changes-lost\] .*another ensemble/);
});

test("a reader gets its changes from another member if the leader has lost them", async () => {
  const { members, start, findLeader } = await startThree({ closeSnapshotMs: 60_000 });
  const { id } = (await findLeader()).status();
  await members[id - 1]!.commands.set("a", 1);
  await members[id - 1]!.close();
  const restarted = await start(id);
  await expect.poll(async () => (await findLeader()).transferLeadership(id).catch(String)).toEqual({ leader: id });
  await restarted.queries.count();
  const flags = await connect(restarted.address, { secret: clientSecret });
  expect(await take(flags.changes({ after: 0n }), 1)).toMatchObject([{ args: ["a", 1] }]);
});

test("a reader that is too slow is told so", async () => {
  const flags = await connect((await startOne({ changeBytesMax: 10_000 })).address);
  const changes = flags.changes();
  await Promise.all(Array.from({ length: 100 }, () => flags.commands.set("a", "x".repeat(1000))));
  await expect(changes.next()).rejects.toMatchObject({ code: "changes-lost" });
});

test("a reader gets the changes before a migration, and is then told of it", async () => {
  const { members, start, addresses } = await startThree();
  const flags = await connect(addresses.slice(0, 3), { secret: clientSecret });
  const changes = flags.changes();
  await flags.commands.set("a", 1);
  expect(await take(changes, 1)).toMatchObject([{ result: 1 }]);
  const next = changes.next();
  next.catch(() => undefined);
  for (const id of [1, 2, 3]) {
    await members[id - 1]!.close();
    await (await start(id, { machine: { ...flagsMachine, codeVersion: 2 } as never })).queries.count();
  }
  await expect(next).rejects.toThrow(/\[changes-lost\] a migration has changed the state/);
});

test("leaving a loop, a signal and a close each end a reader that waits", async () => {
  const flags = await connect((await startOne()).address);
  const stop = new AbortController();
  const readers = [flags.changes(), flags.changes({ signal: stop.signal }), flags.changes()] as const;
  const [left, canceled, closed] = readers.map((reader) => reader.next());
  await flags.queries.count();
  await readers[0].return?.();
  stop.abort();
  await expect(canceled).rejects.toMatchObject({ code: "canceled" });
  await flags.close();
  expect([await left, await closed]).toMatchObject([{ done: true }, { done: true }]);
  await expect(flags.commands.set("a", 1)).rejects.toMatchObject({ code: "closed", maybeApplied: false });
});

test("a position from before a restore is lost, also when the new ensemble has had as many changes", async () => {
  const member = await startOne();
  const backup = await createBackup(member);
  await member.commands.set("lost", 1);
  const { position } = await (await connect(member.address)).queriesWith({ withPosition: true }).count();
  const dataDir = scratchFolder();
  await seedTypedStorage({ id: 1, storage: createFileDisk(dataDir), machine: flagsMachine, backup });
  const flags = await connect((await startOne({ dataDir })).address);
  const start = await flags.queriesWith({ withPosition: true }).count();
  for (const key of ["a", "b", "c"]) await flags.commands.set(key, 1);
  await expect(flags.changes({ after: position }).next()).rejects.toMatchObject({ code: "changes-lost" });
  expect(await take(flags.changes({ after: start.position }), 1)).toMatchObject([{ args: ["a", 1] }]);
});

test("a client does not continue in a restored ensemble, and a new one does", async () => {
  const [port] = await freePorts(1);
  const member = await startOne({ port: port! });
  const flags = await connect(member.address);
  await flags.commands.set("a", 1);
  const backup = await createBackup(member);
  await member.close();
  const dataDir = scratchFolder();
  await seedTypedStorage({ id: 1, storage: createFileDisk(dataDir), machine: flagsMachine, backup });
  await startOne({ port: port!, dataDir });
  await expect(flags.commands.set("a", 2)).rejects.toThrow(/\[history-mismatch\] .*connect again/);
  expect(await (await connect(member.address)).commands.set("a", 3)).toBe(2);
});

test("a client does not continue in a second restore of the same backup", async () => {
  const [port] = await freePorts(1);
  const backup = await createBackup(await startOne());
  const restore = async () => {
    const dataDir = scratchFolder();
    await seedTypedStorage({ id: 1, storage: createFileDisk(dataDir), machine: flagsMachine, backup });
    const member = await startOne({ port: port!, dataDir });
    await member.commands.set("a", 1);
    return member;
  };
  const first = await restore();
  const flags = await connect(first.address);
  await flags.commands.set("lost", 1);
  await first.close();
  await restore();
  await expect(flags.commands.set("a", 2)).rejects.toThrow(/\[history-mismatch\] .*connect again/);
});

test("a client that reaches nobody names each address, and one with a wrong address says so", async () => {
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  await expect
    .poll(() => connect(address, { timeoutMs: 100 }).catch(String))
    .toMatch(new RegExp(`\\[connect-failed\\] .*${address}: .*ECONNREFUSED`));
  for (const wrong of ["localhost", "http://localhost:7000", ""])
    await expect(connect([wrong])).rejects.toThrow(/\[invalid-options\] the addresses must be/);
});
