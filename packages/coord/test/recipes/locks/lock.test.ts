import { once } from "node:events";
import { collectUncaughtErrors } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { acquireAll, createLock, createReadWriteLock, createReentrantLock } from "../../../src/recipes/index.ts";
import { contendersOf } from "../../../src/recipes/locks/contenders.ts";
import { openTappedLink } from "../tapped-link.ts";
import { aborted, codeOf, reaches, realTimeoutMs, World } from "../world.ts";

describe("a lock", () => {
  test("is reported as lost even if another listener throws first", async () => {
    using uncaught = collectUncaughtErrors();
    const world = await World.open();
    const { session, proxy, advanceTo } = await world.link();
    const broken = (): never => {
      throw new Error("a metrics library failed");
    };
    session.events.on("state", broken);
    const lease = await createLock(session, "/l").acquire();
    proxy.silence(true);
    await advanceTo("uncertain");
    expect(await aborted(lease.signal)).toMatchObject({ code: "lease-lost" });
    session.events.off("state", broken);
    expect(uncaught.errors).not.toEqual([]);
  });

  test("has one holder at a time, in the order of the requests, with increasing tokens", async () => {
    const world = await World.open();
    const first = createLock(await world.session(), "/l/one", { id: "0" });
    const held = await first.acquire();
    const order: string[] = [];
    const tokens = [held.fencingToken];
    let holders = 0;
    const runs: Promise<void>[] = [];
    for (const id of ["1", "2", "3"]) {
      const lock = createLock(await world.session(), "/l/one", { id });
      runs.push(
        lock.hold(async (lease) => {
          holders += 1;
          order.push(id);
          tokens.push(lease.fencingToken);
          await lock.contenders();
          expect(holders).toBe(1);
          holders -= 1;
        }),
      );
      while (!(await first.contenders()).includes(id)) await first.contenders();
    }
    expect(order).toEqual([]);
    expect(await first.contenders()).toEqual(["0", "1", "2", "3"]);
    await held.release();
    await Promise.all(runs);
    expect(order).toEqual(["1", "2", "3"]);
    expect(tokens).toEqual(tokens.toSorted((left, right) => (left < right ? -1 : 1)));
  });

  test("that is held is not acquired by tryAcquire, and failed attempts leave no node", async () => {
    const world = await World.open();
    const mine = createLock(await world.session(), "/l");
    const other = createLock(await world.session(), "/l");
    const lease = await mine.acquire();
    expect(await other.tryAcquire()).toBeUndefined();
    expect(await codeOf(other.acquire({ timeoutMs: 30 }))).toBe("timeout");
    const controller = new AbortController();
    const waiting = codeOf(other.acquire({ signal: controller.signal }));
    controller.abort();
    expect(await waiting).toBe("aborted");
    expect(await mine.contenders()).toHaveLength(1);
    await lease.release();
    await lease.release();
    const next = await other.tryAcquire();
    expect(next?.fencingToken).toBeGreaterThan(lease.fencingToken);
  });

  test("whose reply was lost has one node", async () => {
    const world = await World.open();
    const { session, proxy } = await world.link();
    const lock = createLock(session, "/l");
    await session.ensurePath("/l");
    proxy.cutBeforeAnswer();
    const lease = await lock.acquire();
    expect(await lock.contenders()).toHaveLength(1);
    proxy.cutBeforeAnswer();
    await lease.release();
    expect(await lock.contenders()).toHaveLength(0);
  });

  test("notifies its holder of the loss before another client gets it", async () => {
    const world = await World.open();
    const { session, proxy } = await world.link({ sessionTimeoutMs: realTimeoutMs });
    const other = createLock(await world.session(), "/l");
    const lease = await createLock(session, "/l").acquire();
    let isLost = false;
    lease.signal.addEventListener("abort", () => (isLost = true));
    const next = other.acquire();
    proxy.refuse(true);
    await next;
    expect(isLost).toBe(true);
    expect(lease.signal.reason).toMatchObject({ code: "lease-lost" });
    expect((await next).fencingToken).toBeGreaterThan(lease.fencingToken);
  });

  test("survives a short loss of the connection", async () => {
    const world = await World.open();
    const { session, proxy } = await world.link();
    const lease = await createLock(session, "/l").acquire();
    proxy.cut();
    await reaches(session, "suspended");
    await session.sync();
    expect(lease.signal.aborted).toBe(false);
    await lease.release();
  });

  test("is lost if its node is deleted, and guarded writes then fail", async () => {
    const world = await World.open();
    const session = await world.session();
    const vandal = await world.session();
    await session.create("/data", "1");
    const lease = await createLock(session, "/l").acquire();
    await session.transaction().guard(lease.check).set("/data", "2").commit();
    await vandal.delete(lease.path);
    expect(await aborted(lease.signal)).toMatchObject({ code: "lease-lost" });
    const late = session.transaction().guard(lease.check).set("/data", "3").commit();
    expect(await codeOf(late)).toBe("no-node");
  });

  test("is acquired by the next client if one in between gives up", async () => {
    const world = await World.open();
    const first = createLock(await world.session(), "/l");
    const second = createLock(await world.session(), "/l");
    const third = createLock(await world.session(), "/l");
    const held = await first.acquire();
    const controller = new AbortController();
    const middle = codeOf(second.acquire({ signal: controller.signal }));
    while ((await first.contenders()).length < 2) await first.contenders();
    const last = third.acquire();
    while ((await first.contenders()).length < 3) await first.contenders();
    controller.abort();
    expect(await middle).toBe("aborted");
    await held.release();
    await (await last).release();
  });

  test("cannot be acquired after the session has ended", async () => {
    const world = await World.open();
    const session = await world.session();
    const lease = await createLock(await world.session(), "/l").acquire();
    const waiting = codeOf(createLock(session, "/l").acquire());
    while ((await createLock(session, "/l").contenders()).length < 2) await session.sync();
    await session.close();
    expect(await waiting).toBe("closed");
    await lease.release();
  });

  test("sorts contenders by their number only", () => {
    const names = [
      "_c_ffffffff-0000-0000-0000-000000000000-lock-0000000003",
      "00000000000000000000000000000000__lock__0000000002",
      "_c_aaaaaaaa-0000-0000-0000-000000000000-__READ__0000000001",
      "ready",
    ];
    expect(contendersOf(names).map(({ kind, sequence }) => `${kind}${sequence}`)).toEqual([
      "__READ__1",
      "__lock__2",
      "lock-3",
    ]);
    const turn = ["x-2147483647", "x--2147483648", "x-2147483646"].map((name) => name.replace("x-", "lock-"));
    expect(contendersOf(turn).map(({ sequence }) => sequence)).toEqual([2147483646, 2147483647, -2147483648]);
  });
});

test("readers share a lock, a writer excludes all others, and requests are served in order", async () => {
  const world = await World.open();
  const make = async (): Promise<ReturnType<typeof createReadWriteLock>> =>
    createReadWriteLock(await world.session(), "/rw");
  const one = await make();
  const two = await make();
  const three = await make();
  const four = await make();
  const readers = [await one.read.acquire(), await two.read.acquire()];
  const line = async (count: number): Promise<void> => {
    while ((await one.read.contenders()).length < count) await one.read.contenders();
  };
  const order: string[] = [];
  const writing = three.write.acquire().then((lease) => (order.push("write"), lease));
  await line(3);
  const reading = four.read.acquire().then((lease) => (order.push("read"), lease));
  await line(4);
  for (const reader of readers) await reader.release();
  await (await writing).release();
  await (await reading).release();
  expect(order).toEqual(["write", "read"]);
});

test("a reentrant lock is released with its last lease", async () => {
  const world = await World.open();
  const session = await world.session();
  const lock = createReentrantLock(createLock(session, "/l"));
  const [outer, inner] = [await lock.acquire(), await lock.acquire()];
  expect(await session.children("/l")).toHaveLength(1);
  await outer.release();
  await outer.release();
  expect(await session.children("/l")).toHaveLength(1);
  await inner.release();
  expect(await session.children("/l")).toHaveLength(0);
});

test("tryAcquire of a reentrant lock shares it with a short acquire that its holder began just before", async () => {
  const session = await (await World.open()).session();
  await session.ensurePath("/l");
  const lock = createReentrantLock(createLock(session, "/l"));
  // The holder has lost its lease, so both of its calls need a new one.
  const lost = await lock.acquire();
  await Promise.all([once(lost.signal, "abort"), session.delete(lost.path)]);
  const short = lock.acquire().then((first) => first.release().then(() => first.fencingToken));
  const [token, lease] = await Promise.all([short, lock.tryAcquire()]);
  expect(lease?.fencingToken).toBe(token);
  await lease?.release();
  expect(await session.children("/l")).toEqual([]);
});

test("acquireAll acquires all locks or none", async () => {
  const world = await World.open();
  const session = await world.session();
  const other = await world.session();
  const locks = ["/a", "/b"].map((path) => createLock(session, path));
  const taken = await createLock(other, "/b").acquire();
  expect(await codeOf(acquireAll(locks, { timeoutMs: 30 }))).toBe("timeout");
  expect(await session.children("/a")).toHaveLength(0);
  await taken.release();
  const all = await acquireAll(locks);
  await other.delete(all.leases[1]?.path ?? "");
  expect(await aborted(all.signal)).toMatchObject({ code: "lease-lost" });
  await all.release();
});

test("a waiter whose node was deleted does not get the lock", async () => {
  const world = await World.open();
  const other = await world.session();
  const held = await createLock(other, "/lock").acquire();
  const link = await openTappedLink(world);
  const waiting = codeOf(createLock(link.session, "/lock").acquire());
  await link.nextWatch();
  const name = (await other.children("/lock")).find((one) => !held.path.endsWith(one));
  await other.delete(`/lock/${name}`);
  await held.release();
  expect(await waiting).toBe("lease-lost");
});
