import { expect, test } from "vitest";
import { createLock, createReentrantLock, type Lease } from "../../../src/recipes/index.ts";
import { World } from "../world.ts";

test("a caller that may wait for its own lease fails with the remedy, unless it has a timeout", async () => {
  const session = await (await World.open()).session();
  const lock = createReentrantLock(createLock(session, "/a"));
  const acquireLater = async (): Promise<Lease> => {
    await session.sync("/");
    return lock.acquire();
  };
  const lease = await acquireLater();
  const patient = lock.hold(async () => "held", { timeoutMs: 60_000 });
  await expect(lock.acquire()).rejects.toThrow(/\[timeout\].*use hold/);
  await lease.release();
  expect([await patient, await lock.contenders()]).toEqual(["held", []]);
}, 60_000);
