import { collectWarnings, waitFor } from "@tutti/testkit";
import { expect, test } from "vitest";
import { joinGroup, joinPartitions, type Partitions } from "../../../src/recipes/index.ts";
import { atEnd, codeOf, World } from "../world.ts";

const partitions = ["a", "b", "c", "d", "e", "f"];

async function owns(member: Partitions, count: number): Promise<void> {
  await waitFor(
    () => [...member.owned().keys()],
    (owned) => owned.length === count,
    (check) => {
      member.events.on("acquired", check);
      member.events.on("released", check);
    },
  );
}

test("partitions are distributed again when a member joins or is lost, and never have two owners", async () => {
  const world = await World.open();
  const owners = new Map<string, Set<string>>();
  const tokens = new Map<string, bigint>();
  const follow = (id: string, member: Partitions): Partitions => {
    atEnd(() => member.close());
    const take = (partition: string, token: bigint): void => {
      const others = [...(owners.get(partition) ?? [])].filter((other) => other !== id);
      expect(others).toEqual([]);
      expect(token).toBeGreaterThan(tokens.get(partition) ?? 0n);
      tokens.set(partition, token);
      owners.set(partition, new Set([id]));
    };
    for (const [partition, lease] of member.owned()) take(partition, lease.fencingToken);
    member.events.on("acquired", (partition, lease) => {
      if (tokens.get(partition) !== lease.fencingToken) take(partition, lease.fencingToken);
    });
    member.events.on("released", (partition) => owners.get(partition)?.delete(id));
    return member;
  };
  const first = follow("1", await joinPartitions(await world.session(), "/p", { id: "1", partitions }));
  await owns(first, 6);
  const { session, timeOut } = await world.link();
  const second = follow("2", await joinPartitions(session, "/p", { id: "2", partitions }));
  await Promise.all([owns(first, 3), owns(second, 3)]);
  const third = follow("3", await joinPartitions(await world.session(), "/p", { id: "3", partitions }));
  await Promise.all([owns(first, 2), owns(second, 2), owns(third, 2)]);
  await timeOut();
  await Promise.all([owns(first, 3), owns(second, 0), owns(third, 3)]);
  await third.close();
  await owns(first, 6);
});

test("duplicate and invalid names of partitions are rejected", async () => {
  const world = await World.open();
  const session = await world.session();
  expect(await codeOf(joinPartitions(session, "/p", { id: "1", partitions: ["a", "a"] }))).toBe("invalid-options");
  expect(await codeOf(joinPartitions(session, "/p", { id: "1", partitions: ["a/b"] }))).toBe("invalid-options");
});

test("members sort their lists only while all have published a hash, and the orders differ", async () => {
  const session = await (await World.open()).session();
  const join = (id: string, list: readonly string[]): Promise<Partitions> =>
    joinPartitions(session, "/p", { id, partitions: list });
  const expectOwned = (members: readonly Partitions[], wanted: readonly string[]): Promise<void> =>
    expect.poll(() => members.map((member) => [...member.owned().keys()].join()), { interval: 2 }).toEqual(wanted);
  const ann = await join("ann", ["us", "eu"]);
  const bob = await join("bob", ["us", "eu"]);
  await expectOwned([ann, bob], ["us", "eu"]);
  const cay = await join("cay", ["eu", "us"]);
  await expectOwned([ann, bob, cay], ["eu", "us", ""]);
  // Members of 0.1.6 have empty data.
  const old = await joinGroup(session, "/p/members", { id: "old" });
  await expectOwned([ann, bob, cay], ["us", "eu", ""]);
  await Promise.all([old.close(), bob.close()]);
  await expectOwned([ann, cay], ["eu", "us"]);
});

test("the common start of two lists keeps its owners while a deploy adds a partition", async () => {
  const session = await (await World.open()).session();
  const members = [
    await joinPartitions(session, "/p", { id: "ann", partitions: ["b", "c", "a"] }),
    await joinPartitions(session, "/p", { id: "bob", partitions: ["b", "c"] }),
  ];
  const owned = (): readonly string[] => members.map((member) => [...member.owned().keys()].toSorted().join());
  await expect.poll(owned, { interval: 2 }).toEqual(["a,b", "c"]);
});

test("members warn if their lists have different names, but not if only the order differs", async () => {
  const session = await (await World.open()).session();
  const warningsOf = (id: string, partitions: readonly string[]): Promise<readonly string[]> =>
    collectWarnings(() => joinPartitions(session, "/shards", { id, partitions }));
  expect(await warningsOf("ann", ["a", "b"])).toEqual([]);
  expect(await warningsOf("bob", ["b", "a"])).toEqual([]);
  expect(await warningsOf("cy", ["a", "c"])).toEqual([expect.stringContaining("/shards list different partitions")]);
});

test.each(["move", "release", "close"])(
  "the signal of a lease aborts before the %s frees its partition",
  async (end) => {
    const world = await World.open();
    const session = await world.session();
    const partitions = ["a", "b"];
    const ann = await joinPartitions(session, "/shards", { id: "ann", partitions });
    await expect.poll(() => ann.owned().size, { interval: 2 }).toBe(2);
    const lease = ann.owned().get("b")!;
    const { promise: atAbort, resolve } = Promise.withResolvers<unknown>();
    lease.signal.addEventListener("abort", () => resolve(session.exists(lease.path)));
    if (end === "move") await joinPartitions(await world.session(), "/shards", { id: "bob", partitions });
    else await (end === "close" ? ann.close() : lease.release());
    expect([await atAbort, lease.signal.reason]).toMatchObject([{ czxid: lease.fencingToken }, { code: "lease-lost" }]);
  },
);
