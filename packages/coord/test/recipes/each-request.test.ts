// Each call of several steps meets each kind of fault at each of its requests.
import { getEventListeners } from "node:events";
import { describe, expect, test } from "vitest";
import { type CallOptions, type Session, text } from "../../src/index.ts";
import * as recipes from "../../src/recipes/index.ts";
import { type Fault, openScriptedWorld, type ScriptedWorld } from "../client/scripted-link.ts";
import { recipeUses } from "./recipe-uses.ts";
import { codeOf } from "./world.ts";

interface Call {
  readonly prepare?: (other: Session, path: string) => Promise<unknown>;
  readonly run: (session: Session, path: string, limits: CallOptions) => Promise<unknown>;
  readonly result?: unknown;
  /** True if a lost write may fail the call. */
  readonly mayBeLost?: boolean;
}

const web = { name: "web", id: "a", address: "here", port: 80 };
const lease: unknown = expect.objectContaining({ fencingToken: expect.any(BigInt) as unknown });
const handle: unknown = expect.objectContaining({ stopped: expect.any(Promise) as unknown });
const withSeven: NonNullable<Call["prepare"]> = (other, path) => other.create(path, "7", { parents: true });
const withLeader: NonNullable<Call["prepare"]> = (other, path) =>
  recipes.createElection(other, path, { id: "ann" }).campaign();
const withItem: NonNullable<Call["prepare"]> = (other, path) => recipes.createQueue(other, path).put("job");

const calls: Readonly<Record<string, Call>> = {
  ensurePath: { run: (session, path, limits) => session.ensurePath(path, limits), mayBeLost: true },
  "create with parents": {
    run: async (session, path, limits) =>
      (await session.create(path, "abc", { parents: true, isProtected: true, ...limits })).stat.dataLength,
    result: 3,
    mayBeLost: true,
  },
  createOrSet: {
    prepare: withSeven,
    run: (session, path, limits) => session.createOrSet(`${path}/a`, "", limits),
    mayBeLost: true,
  },
  update: {
    prepare: withSeven,
    run: async (session, path, limits) => (await session.update(path, () => "", limits)).version,
    result: 1,
    mayBeLost: true,
  },
  deleteRecursive: {
    prepare: withItem,
    run: (session, path, limits) => session.deleteRecursive(path, limits),
    mayBeLost: true,
  },
  "barrier.raise": { run: (session, path, limits) => recipes.createBarrier(session, path).raise(limits) },
  "barrier.lower": {
    prepare: withSeven,
    run: (session, path, limits) => recipes.createBarrier(session, path).lower(limits),
  },
  "barrier.wait": { run: (session, path, limits) => recipes.createBarrier(session, path).wait(limits) },
  "doubleBarrier.enter": {
    run: (session, path, limits) => recipes.createDoubleBarrier(session, path, { count: 1 }).enter(limits),
  },
  "doubleBarrier.leave": {
    run: (session, path, limits) => recipes.createDoubleBarrier(session, path, { count: 1 }).leave(limits),
  },
  "counter.get": { run: (session, path, limits) => recipes.createCounter(session, path).get(limits), result: 0n },
  "counter.add": {
    prepare: withSeven,
    run: (session, path, limits) => recipes.createCounter(session, path).add(2, limits),
    result: 9n,
  },
  "lock.acquire": { run: (session, path, limits) => recipes.createLock(session, path).acquire(limits), result: lease },
  "lock.tryAcquire": {
    prepare: withSeven,
    run: (session, path, limits) => recipes.createLock(session, path).tryAcquire(limits),
    result: lease,
  },
  "lock.contenders": {
    prepare: withLeader,
    run: (session, path, limits) => recipes.createLock(session, path).contenders(limits),
    result: ["ann"],
  },
  "election.leader": {
    prepare: withLeader,
    run: (session, path, limits) => recipes.createElection(session, path).leader(limits),
    result: "ann",
  },
  "semaphore.acquire": {
    run: (session, path, limits) => recipes.createSemaphore(session, path, { permitsMax: 1 }).acquire(limits),
    result: lease,
  },
  "queue.put": { run: (session, path, limits) => recipes.createQueue(session, path).put("", limits) },
  "queue.count": {
    prepare: withItem,
    run: (session, path, limits) => recipes.createQueue(session, path).count(limits),
    result: 1,
  },
  "queue.take": {
    prepare: withItem,
    run: async (session, path, limits) => (await recipes.createQueue(session, path).take(limits)).priority,
    result: 100,
  },
  "sharedValue.set": {
    run: (session, path, limits) => recipes.createSharedValue(session, path, text).set("a", limits),
  },
  "sharedValue.update": {
    run: (session, path, limits) =>
      recipes.createSharedValue(session, path, text).update((old) => old ?? "first", limits),
    result: "first",
    mayBeLost: true,
  },
  joinGroup: {
    run: async (session, path, limits) => [
      ...(await recipes.joinGroup(session, path, { id: "ann", ...limits })).members(),
    ],
    result: [["ann", ""]],
  },
  registerService: {
    run: (session, path, limits) => recipes.registerService(session, path, web, limits),
    result: handle,
  },
  discoverService: {
    run: (session, path, limits) => recipes.discoverService(session, path, "web", limits),
    result: handle,
  },
};

/** Requests whose outcome no call waits for: the upkeep of watches, and the watch of a lease. */
const unawaited = /^(removeWatches|setWatches|exists .*\d{10}$)/;

/** Runs a trial for each request. `arm` sets the fault, and returns a function that says whether it has happened. */
async function atEachRequest(
  { link, settle }: ScriptedWorld,
  trial: (path: string, arm: (fault: Fault) => () => boolean) => Promise<void>,
): Promise<void> {
  for (let position = 1; ; position += 1) {
    let count = 0;
    await trial(`/at${position}/recipe`, (fault) => {
      link.on((request) => !unawaited.test(request) && (count += 1) === position, fault);
      return () => count >= position;
    });
    link.reset();
    if (count < position) return expect(position).toBeGreaterThan(1);
    await settle();
  }
}

describe.each(Object.entries(calls))("%s", (_, { prepare, run, result, mayBeLost = false }) => {
  test("reports an unexpected error of any request", async () => {
    const world = await openScriptedWorld();
    await atEachRequest(world, async (path, arm) => {
      await prepare?.(world.other, path);
      const hasFailed = arm("quotaExceeded");
      const code = await codeOf(run(world.session, path, {}));
      expect(code, world.link.requests.join()).toBe(hasFailed() ? "quota-exceeded" : "ok");
    });
  });

  test.each(["lost request", "lost response"] as const)("has no other result after any %s", async (fault) => {
    const world = await openScriptedWorld();
    await atEachRequest(world, async (path, arm) => {
      await prepare?.(world.other, path);
      const hasFailed = arm(fault);
      const running = run(world.session, path, {});
      if ((await codeOf(running)) === "connection-lost") expect(mayBeLost && hasFailed(), path).toBe(true);
      else expect(await running, path).toEqual(result);
    });
  });

  test("sends nothing if its signal is aborted, and can be aborted during an outage at any request", async () => {
    const world = await openScriptedWorld();
    const { link, session, other, stateOf, resources } = world;
    expect(await stateOf(run(session, "/a", { signal: AbortSignal.abort() }))).toBe("aborted");
    // A registration starts its node before it looks at the signal.
    expect(link.requests.filter((request) => !request.endsWith("/web/a"))).toEqual([]);
    await atEachRequest(world, async (path, arm) => {
      await prepare?.(other, path);
      const before = await resources();
      const stop = new AbortController();
      const hasFailed = arm(() => {
        stop.abort("enough");
        link.reconnect("down");
      });
      const outcome = await run(session, path, { signal: stop.signal }).catch((thrown: unknown) => thrown);
      expect(getEventListeners(stop.signal, "abort")).toEqual([]);
      if (!hasFailed()) return;
      expect(outcome, path).toMatchObject({ code: "aborted", cause: "enough" });
      link.reconnect();
      await session.sync();
      expect(await resources(), path).toEqual(before);
    });
  });
});

// A schedule needs a clock that runs.
test.each(Object.entries(recipeUses).filter(([name]) => name !== "startSchedule"))(
  "%s leaves no node, watch, listener or timer, whether it ends or is aborted at any request",
  async (_, { use, block }) => {
    const world = await openScriptedWorld();
    const before = await world.resources();
    await atEachRequest(world, async (path, arm) => {
      const unblock = await block?.(world.other, path);
      const stop = new AbortController();
      const hasFailed = arm(() => stop.abort());
      const running = codeOf(use(world.session, path, { signal: stop.signal }));
      if (unblock !== undefined) await world.settle().then(unblock);
      expect(await running, path).toMatch(hasFailed() ? /^(ok|aborted)$/ : /^ok$/);
      expect(await world.resources(), path).toEqual(before);
      expect(getEventListeners(stop.signal, "abort"), path).toEqual([]);
    });
  },
);
