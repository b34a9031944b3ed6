import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { createLock, createReentrantLock, type Lock } from "../../../src/recipes/index.ts";
import { codeOf, World } from "../world.ts";

async function openLocks(...paths: readonly string[]): Promise<readonly Lock[]> {
  const session = await (await World.open()).session();
  return paths.map((path) => createReentrantLock(createLock(session, path)));
}

test("concurrent calls of hold exclude each other, and the calls within each share its lease", async () => {
  const [lock, other] = (await openLocks("/a", "/b")) as [Lock, Lock];
  let balance = 0;
  const deposit = (): Promise<number> =>
    lock.hold(async (outer) => {
      const before = balance;
      const nested = await other.hold(() => lock.hold(async (lease) => lease));
      await using acquired = await lock.acquire();
      await using tried = await lock.tryAcquire();
      balance = before + 1;
      return new Set([outer, nested, acquired, tried].map((lease) => lease?.fencingToken)).size;
    });
  expect([await Promise.all([deposit(), deposit(), deposit()]), balance]).toEqual([[1, 1, 1], 3]);
  expect(await lock.contenders()).toEqual([]);
});

test("a running hold is not joined from outside, nor by work that an ended hold has started", async () => {
  const [lock] = (await openLocks("/a")) as [Lock];
  const [entered, end] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const enter = async (): Promise<void> => {
    entered.resolve();
    await end.promise;
  };
  const { holding, late } = await lock.hold(async () => {
    const released = Promise.withResolvers<void>();
    return {
      holding: { start: released.resolve, done: released.promise.then(() => lock.hold(enter)) },
      late: entered.promise.then(() => lock.tryAcquire()),
    };
  });
  holding.start();
  expect([await late, await lock.tryAcquire()]).toEqual([undefined, undefined]);
  expect(await codeOf(lock.acquire({ timeoutMs: 1 }))).toBe("timeout");
  end.resolve();
  await holding.done;
});

test("hold joins a lease of acquire until its release", async () => {
  const [lock] = (await openLocks("/a")) as [Lock];
  const lease = await lock.acquire();
  await lock.hold(async ({ fencingToken }) => expect(fencingToken).toBe(lease.fencingToken));
  await lease.release();
  const tokens = await Promise.all([1, 2].map(() => lock.hold(async ({ fencingToken }) => fencingToken)));
  expect(new Set(tokens).size).toBe(2);
});

/** Returns a function that adds 1 to a balance under the lock, with a round trip between the read and the write. */
function createDeposit(lock: Lock): () => Promise<number> {
  let balance = 0;
  return async () => {
    await using outer = await lock.acquire();
    const before = balance;
    await lock.contenders();
    await using inner = await lock.acquire();
    expect(inner.fencingToken).toBe(outer.fencingToken);
    return (balance = before + 1);
  };
}

test("concurrent calls of acquire exclude each other, and each caller can acquire the lock again", async () => {
  const [lock] = (await openLocks("/a")) as [Lock];
  const deposit = createDeposit(lock);
  expect(await Promise.all([deposit(), deposit(), deposit()])).toEqual([1, 2, 3]);
  expect(await lock.contenders()).toEqual([]);
});

test("a request of a server does not get the lock that another request has acquired", async () => {
  const [lock] = (await openLocks("/a")) as [Lock];
  const [acquired, end] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const respond = async (url: string | undefined): Promise<string> => {
    if (url === "/try") return (await lock.tryAcquire()) === undefined ? "busy" : "shared";
    if (url === "/hold") return codeOf(lock.hold(async () => undefined, { timeoutMs: 1 }));
    if (url === "/acquire") return codeOf(lock.acquire({ timeoutMs: 1 }));
    await using _lease = await lock.acquire();
    acquired.resolve();
    await end.promise;
    return "done";
  };
  await using server = createServer(({ url }, response) => void respond(url).then((body) => response.end(body)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const get = async (path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`)).text();
  const first = get("/first");
  await acquired.promise;
  const others = [await get("/try"), await get("/hold"), await get("/acquire")];
  end.resolve();
  expect([await first, ...others]).toEqual(["done", "busy", "timeout", "timeout"]);
});

test("a caller that has found the lock busy does not join the holder that began just before it", async () => {
  const [lock] = (await openLocks("/a")) as [Lock];
  const first = lock.acquire();
  const tryTwice = async (): Promise<unknown> => {
    await (await lock.tryAcquire())?.release();
    await first;
    return lock.tryAcquire();
  };
  expect(await tryTwice()).toBeUndefined();
});

test("a caller that acquires two locks at once holds both", async () => {
  const locks = await openLocks("/a", "/b");
  const outer = await Promise.all(locks.map((lock) => lock.acquire()));
  const inner = await Promise.all(locks.map((lock) => lock.tryAcquire()));
  expect(inner.map((lease) => lease?.path)).toEqual(outer.map(({ path }) => path));
});
