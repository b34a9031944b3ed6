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
