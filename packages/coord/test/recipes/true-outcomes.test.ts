import { describe, expect, test, vi } from "vitest";
import { json } from "../../src/index.ts";
import * as recipes from "../../src/recipes/index.ts";
import { openScriptedWorld } from "../client/scripted-link.ts";

describe("maybeApplied", () => {
  test("is false for a write that was never sent", async () => {
    const { session, link } = await openScriptedWorld();
    const shared = recipes.createSharedValue(session, "/v", json());
    await shared.set(1);
    link.reconnect("down");
    const stop = new AbortController();
    const calls = [
      recipes.createQueue(session, "/q").put("a", { signal: stop.signal }),
      shared.set(2, { signal: stop.signal }),
    ];
    stop.abort();
    for (const call of calls) await expect(call).rejects.toMatchObject({ code: "aborted", maybeApplied: false });
  });

  test("is true if a server gives up on a write, or a part of a subtree is deleted", async () => {
    const { session, link } = await openScriptedWorld();
    link.on("create2", "operationTimeout");
    await expect(session.create("/a")).rejects.toMatchObject({ code: "operation-timeout", maybeApplied: true });
    await session.ensurePath("/a/b");
    link.on("multi", "noNode");
    link.on((request) => request === "delete /a", "quotaExceeded");
    await expect(session.deleteRecursive("/a")).rejects.toMatchObject({ code: "quota-exceeded", maybeApplied: true });
  });
});

test("a shared value stores the result of an asynchronous change", async () => {
  const shared = recipes.createSharedValue((await openScriptedWorld()).session, "/v", json());
  await shared.update(async () => ({ requests: 20 }));
  expect(await shared.get()).toEqual({ requests: 20 });
});

test("retry does not put back an item that an operator has deleted", async () => {
  const { session, other } = await openScriptedWorld();
  const queue = recipes.createQueue(session, "/q");
  await queue.put("job");
  const item = await queue.take();
  await other.delete(`/q/entries/${(await other.children("/q/entries"))[0]}`);
  await item.retry();
  expect([await queue.count(), await session.ephemerals()]).toEqual([0, []]);
});

test.each([
  ["lower", "ok"],
  ["raise", "closed"],
] as const)("lower in a closed session, after %s, ends with %s", async (last, outcome) => {
  const { session } = await openScriptedWorld();
  const barrier = recipes.createBarrier(session, "/gate");
  await barrier.lower();
  await barrier[last]();
  await session.close();
  expect(
    await barrier.lower().then(
      () => "ok",
      (thrown: { code: string }) => thrown.code,
    ),
  ).toBe(outcome);
});

test("a lock whose last response is older than the session timeout is returned only after a new proof", async () => {
  const { session, link } = await openScriptedWorld({ sessionTimeoutMs: 3000 });
  const laterMs = performance.now() + 4000;
  // The process stands still, so no timer runs.
  link.on("getChildren2", () => vi.spyOn(performance, "now").mockReturnValue(laterMs));
  await recipes.createLock(session, "/l").acquire();
  expect(link.requests.at(-1)).toMatch(/^sync /);
});

test("acquireAll gives up its locks and starts again if it loses one while it waits", async () => {
  const { session, other, stateOf } = await openScriptedWorld();
  const rival = await recipes.createLock(other, "/c").acquire();
  const taking = recipes.acquireAll(["/a", "/b", "/c"].map((path) => recipes.createLock(session, path)));
  await stateOf(taking);
  const thief = recipes.createLock(other, "/a").acquire();
  await other.delete((await session.ephemerals("/a"))[0]!);
  await thief;
  expect([await stateOf(taking), await other.children("/b")]).toEqual(["pending", []]);
  await rival.release();
  expect(await stateOf(taking)).toBe("pending");
  await (await thief).release();
  expect((await taking).signal.aborted).toBe(false);
});

test("a free permit goes to a waiter, although a renewed session has created its node without the lock", async () => {
  const { session, other, link, settle, stateOf } = await openScriptedWorld({ renew: true });
  const acquire = (caller = other) => recipes.createSemaphore(caller, "/s", { permitsMax: 1 }).acquire();
  const permit = await acquire();
  link.onOutage = () => undefined;
  link.on("create2 /s/leases/", "lost request");
  const first = acquire(session);
  await settle();
  const second = acquire();
  await link.expire();
  await settle();
  link.reconnect();
  await settle();
  await permit.release();
  expect([await stateOf(second), await stateOf(first)]).toEqual(["ok", "pending"]);
  await (await second).release();
  expect((await first).signal.aborted).toBe(false);
});

describe("tryAcquire of a reentrant lock", () => {
  test("shares its lease with the later calls of its holder", async () => {
    const { session } = await openScriptedWorld();
    const lock = recipes.createReentrantLock(recipes.createLock(session, "/l"));
    const leases = [await lock.tryAcquire(), ...(await Promise.all([lock.tryAcquire(), lock.acquire()]))];
    expect(leases.map((lease) => lease?.path)).toEqual(Array(3).fill((await session.ephemerals())[0]));
    for (const lease of leases) await lease?.release();
    expect(await session.ephemerals()).toEqual([]);
  });

  test("waits neither beside a waiting call nor after a loss", async () => {
    const { session, other, settle } = await openScriptedWorld();
    const lock = recipes.createReentrantLock(recipes.createLock(session, "/l"));
    await other.delete((await lock.acquire()).path);
    const rival = await recipes.createLock(other, "/l").acquire();
    await settle();
    expect(await lock.tryAcquire()).toBeUndefined();
    const waiting = lock.acquire();
    expect(await lock.tryAcquire()).toBeUndefined();
    await rival.release();
    expect((await waiting).path).toBe((await lock.tryAcquire())?.path);
  });
});
