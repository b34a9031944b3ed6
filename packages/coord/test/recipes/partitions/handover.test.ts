import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import type { Session } from "../../../src/index.ts";
import { joinPartitions, type Lease, type PartitionsOptions, watchPartitions } from "../../../src/recipes/index.ts";
import { openScriptedWorld, stall } from "../../client/scripted-link.ts";
import { codeOf, World } from "../world.ts";

/** A member with the partitions a and b, whose `run` returns only when the test ends it. */
async function joinByHand(session: Session, id: string, options: Partial<PartitionsOptions> = {}) {
  const runs: { partition: string; lease: Lease; leaving: AbortSignal; end: PromiseWithResolvers<void> }[] = [];
  const errors: string[] = [];
  const member = await joinPartitions(session, "/p", {
    id,
    partitions: ["a", "b"],
    drainMs: 1000,
    run(partition, lease, leaving) {
      runs.push({ partition, lease, leaving, end: Promise.withResolvers() });
      return runs.at(-1)!.end.promise;
    },
    onError: (error, partition) => errors.push(`${partition} ${(error as { code?: string }).code ?? String(error)}`),
    ...options,
  });
  const states = (): string[] =>
    runs.map(
      (run) => `${run.partition} ${run.lease.signal.aborted ? "ended" : run.leaving.aborted ? "leaves" : "serves"}`,
    );
  return { member, runs, errors, states };
}

test("the next owner starts after the last guarded write of the old one, and the other partition goes on", async () => {
  const { session, other, advance, settle } = await openScriptedWorld();
  const ann = await joinByHand(other, "ann");
  await settle();
  const bob = await joinByHand(session, "bob");
  await advance(999);
  expect([ann.states(), bob.states()]).toEqual([["a serves", "b leaves"], []]);
  await other.transaction().guard(ann.runs[1]!.lease.check).create("/saved").commit();
  ann.runs[1]!.end.resolve();
  await settle();
  expect([ann.states(), bob.states(), ann.errors]).toEqual([["a serves", "b ended"], ["b serves"], []]);
});

test("an owner keeps serving until the next one waits for the lock", async () => {
  const { session, other, link, settle } = await openScriptedWorld();
  const ann = await joinByHand(other, "ann");
  await settle();
  const gate = Promise.withResolvers<void>();
  link.on("create2 /p/partitions/b", () => gate.promise);
  await joinByHand(session, "bob");
  await settle();
  expect(ann.states()).toEqual(["a serves", "b serves"]);
  gate.resolve();
  await settle();
  expect(ann.states()).toEqual(["a serves", "b leaves"]);
});

test("close waits for each run, but only for drainMs", async () => {
  const { session, advance, settle, stateOf } = await openScriptedWorld();
  const ann = await joinByHand(session, "ann");
  await settle();
  const closing = ann.member.close();
  ann.runs[0]!.end.resolve();
  await advance(999);
  expect([await stateOf(closing), ann.states()]).toEqual(["pending", ["a ended", "b leaves"]]);
  await advance(1);
  expect([await stateOf(closing), ann.errors, await session.ephemerals()]).toEqual(["ok", ["b timeout"], []]);
});

test("a member that closes serves until the next owner asks, but not for long", async () => {
  const { session, other, link, advance } = await openScriptedWorld();
  const ann = await joinByHand(other, "ann");
  link.on("create2 /p/partitions", stall);
  await joinByHand(session, "bob");
  await advance(0);
  void ann.member.close();
  await advance(99);
  expect(ann.states()[0]).toBe("a serves");
  await advance(1);
  expect(ann.states()[0]).toBe("a leaves");
});

test("a lost lease aborts both signals, and a stuck run leaves its partition to others until it ends", async () => {
  const { session, other, advance, settle } = await openScriptedWorld();
  const ann = await joinByHand(session, "ann");
  const bob = await joinByHand(other, "bob", { partitions: ["a"] });
  await settle();
  ann.runs.find(({ partition }) => partition === "a")?.end.resolve();
  await settle();
  await other.delete(bob.runs[0]!.lease.path);
  await settle();
  expect([bob.states(), bob.runs[0]!.leaving.aborted]).toEqual([["a ended"], true]);
  await advance(1000);
  expect([bob.states(), bob.errors, ann.states().at(-1)]).toEqual([["a ended"], ["a timeout"], "a serves"]);
  bob.runs[0]!.end.resolve();
  await settle();
  expect(ann.states().at(-1)).toBe("a leaves");
});

test("a run that throws or returns early is reported, and starts again after a growing delay", async () => {
  const { session, advance, settle } = await openScriptedWorld();
  const ann = await joinByHand(session, "ann");
  await settle();
  for (const delayMs of [100, 200, 400]) {
    const { length } = ann.runs;
    if (delayMs === 200) ann.runs.at(-1)!.end.resolve();
    else ann.runs.at(-1)!.end.reject("broken");
    await advance(delayMs - 1);
    expect(ann.runs).toHaveLength(length);
    await advance(1);
  }
  expect(ann.errors).toEqual(["b broken", "b invalid-options", "b broken"]);
  expect(ann.states()).toEqual(["a serves", "b ended", "b ended", "b ended", "b serves"]);
});

test("a failed save causes a warning, but the abort of a wait does not", async () => {
  const { session, settle } = await openScriptedWorld();
  const member = await joinPartitions(session, "/p", {
    id: "ann",
    partitions: ["waits", "saves"],
    async run(partition, _, leaving) {
      if (partition === "waits") return await sleep(2 ** 30, undefined, { signal: leaving });
      await once(leaving, "abort");
      throw new Error("the disk is full");
    },
  });
  await settle();
  expect(await collectWarnings(() => member.close())).toEqual([
    expect.stringContaining("the partition saves: the disk is full"),
  ]);
});

test("a save that the loss of its lease aborts causes a warning", async () => {
  const { session, other, settle } = await openScriptedWorld();
  const member = await joinPartitions(session, "/p", {
    id: "ann",
    partitions: ["a"],
    async run(_, { check, signal }, leaving) {
      await once(leaving, "abort");
      await session.transaction().guard(check).create("/saved").commit({ signal });
    },
  });
  await settle();
  expect(await collectWarnings(() => other.delete(member.owned().get("a")!.path).then(settle))).toEqual([
    expect.stringMatching(/the partition a: .*its node was deleted/),
  ]);
  await member.close();
});

test("routes follow a handover without a request for a lookup, and wait while there is no owner", async () => {
  const { session, other, link, settle, stateOf } = await openScriptedWorld();
  const routes = await watchPartitions(session, "/p");
  const first = routes.ownerOf("b");
  expect(await stateOf(first)).toBe("pending");
  const ann = await joinByHand(other, "ann", { data: "http://ann/" });
  expect(await first).toEqual({ id: "ann", data: "http://ann/" });
  await joinByHand(other, "bob");
  await settle();
  link.reset();
  expect([(await routes.ownerOf("b")).id, link.requests]).toEqual(["ann", []]);
  ann.runs[1]!.end.resolve();
  await settle();
  expect(await routes.ownerOf("b")).toEqual({ id: "bob", data: "" });
  const stop = new AbortController();
  const waits = [routes.ownerOf("c", { signal: stop.signal }), routes.ownerOf("c")].map(codeOf);
  stop.abort();
  await routes.close();
  expect([await Promise.all(waits), await routes.stopped]).toEqual([["aborted", "closed"], undefined]);
});

test("only numbered partitions have keys, and a key is no partition", async () => {
  const session = await (await World.open()).session();
  await using routes = await watchPartitions(session, "/p");
  expect(() => routes.partitionOf("lobby")).toThrow("/p has no number of partitions");
  await using _ = await joinPartitions(session, "/p", { id: "ann", partitions: 3 });
  await routes.ownerOf("0");
  await expect(routes.ownerOf("lobby")).rejects.toThrow("for a key, call partitionOf first");
  expect(() => routes.partitionOf(7 as never)).toThrow("the key must be a string, got 7");
});

test("the work of a lost session cannot write in the renewed one", async () => {
  const { session, link, settle } = await openScriptedWorld({ renew: true });
  const gate = Promise.withResolvers<void>();
  const outcome = Promise.withResolvers<string>();
  const run = async (): Promise<never> => {
    outcome.resolve(gate.promise.then(() => codeOf(session.create("/late"))));
    return await stall();
  };
  await joinPartitions(session, "/p", { id: "ann", partitions: ["a"], run, onError: () => undefined });
  await settle();
  link.reconnect("down");
  await link.expire();
  link.reconnect();
  await session.sync().catch(() => session.sync());
  gate.resolve();
  expect(await outcome.promise).toBe("lease-lost");
});

test("a run that releases its lease before it fails also starts again after a delay", async () => {
  const { session, advance } = await openScriptedWorld();
  let startCount = 0;
  const run = async (_: string, lease: Lease): Promise<never> => {
    if ((startCount += 1) < 9) await lease.release();
    throw new Error("broken");
  };
  await joinPartitions(session, "/p", { id: "ann", partitions: ["a"], run, onError: () => undefined });
  await advance(100);
  expect(startCount).toBe(2);
});

test("partitions that become free together start at the member's pace", async () => {
  const world = await World.open();
  const [session, gate] = [await world.session(), Promise.withResolvers<void>()];
  const ann = await joinPartitions(session, "/p", {
    id: "ann",
    partitions: 62,
    run: () => gate.promise,
    onError: () => undefined,
  });
  await expect.poll(() => ann.owned().size, { interval: 2 }).toBe(62);
  const bob = await joinPartitions(await world.session(), "/p", { id: "bob", partitions: 62 });
  const countWaiting = async (): Promise<number> => {
    const lines = await Promise.all([...ann.owned().keys()].map((name) => session.children(`/p/partitions/${name}`)));
    return lines.filter(({ length }) => length > 1).length;
  };
  await expect.poll(countWaiting, { interval: 2 }).toBe(31);
  const startedMs = performance.now();
  gate.resolve();
  await expect.poll(() => bob.owned().size, { interval: 2 }).toBe(31);
  expect(performance.now() - startedMs).toBeGreaterThan(145);
});
