import { AsyncLocalStorage } from "node:async_hooks";
import { renameSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { realClock } from "../../src/client/calls/real-timers.ts";
import { createElection, createLock, createReadWriteLock, createSemaphore } from "../../src/recipes/index.ts";
import { aborted, codeOf } from "../recipes/world.ts";
import { firstWarning, join, newDirectory, warningsOf } from "./world.ts";

/** Decides when the second ends that a timeout has to find the holder. */
function setSearchLimit(end: "never" | "at once"): void {
  const after = realClock.after.bind(realClock);
  vi.spyOn(realClock, "after").mockImplementation((delayMs, run, options) => {
    // The timers of the connection have options.
    if (delayMs !== 1000 || options !== undefined) return after(delayMs, run, options);
    if (end === "at once") queueMicrotask(run);
    return () => undefined;
  });
}

test("the timeouts of read-write locks, semaphores and campaigns name a holder, too", async () => {
  const session = await join(newDirectory());
  const { read, write } = createReadWriteLock(session, "/rw");
  const semaphore = createSemaphore(session, "/s", { permitsMax: 1 });
  const election = createElection(session, "/e");
  await Promise.all([read.acquire(), semaphore.acquire(), election.campaign()]);
  setSearchLimit("never");
  const limits = { timeoutMs: 20 };
  for (const wait of [() => write.acquire(limits), () => semaphore.acquire(limits), () => election.campaign(limits)])
    await expect(wait()).rejects.toThrow(`process ${process.pid}, which is this one, holds it`);
});

test("a long wait for a lock warns with its holder, and one for a leadership does not", async () => {
  const { logger, warned } = firstWarning();
  const session = await join(newDirectory(), { logger });
  const lease = await createLock(session, "/a").acquire();
  const leadership = await createElection(session, "/e").campaign();
  const after = realClock.after.bind(realClock);
  vi.spyOn(realClock, "after").mockImplementation((delayMs, ...rest) =>
    after(delayMs === 10_000 ? 0 : delayMs, ...rest),
  );
  const warnings = await warningsOf(async () => {
    const waits = [createElection(session, "/e").campaign(), createLock(session, "/a").acquire()];
    await warned;
    await Promise.all([lease.release(), leadership.release(), ...waits]);
  });
  expect(await warned).toContain("[TUTTI_OPERATION]");
  expect(warnings).toEqual([`lock /a: still waiting after 10 s; process ${process.pid}, which is this one, holds it`]);
});

test("a timeout says so if the host does not name the holder in time", async () => {
  const lock = createLock(await join(newDirectory()), "/a");
  await lock.acquire();
  setSearchLimit("at once");
  await expect(lock.acquire({ timeoutMs: 0 })).rejects.toMatchObject({
    code: "timeout",
    operation: "lock /a",
    message: expect.stringMatching(/does not respond$/) as unknown,
  });
});

test.skipIf(process.platform !== "linux")(
  "a holder excludes others until its function ends, although the directory is removed",
  async () => {
    const directory = newDirectory();
    const session = await join(directory, { renew: true });
    setSearchLimit("never");
    const lock = createLock(session, "/a");
    await createLock(session, "/plain").acquire();
    let next: Promise<string> | undefined;
    // The holder itself may not write after its lease is lost.
    const asOtherCaller = AsyncLocalStorage.snapshot();
    const holding = lock.hold(async ({ signal }) => {
      const newcomer = await join(directory);
      await expect(createLock(newcomer, "/a").acquire({ timeoutMs: 0 })).rejects.toThrow("which is this one, holds it");
      await newcomer.close();
      // A host may write while files are deleted one by one.
      renameSync(directory, `${directory}-removed`);
      await codeOf(session.create("/after"));
      await aborted(signal);
      await asOtherCaller(async () => {
        expect(await lock.tryAcquire()).toBeUndefined();
        expect(await createLock(session, "/plain").tryAcquire()).toBeDefined();
        next = codeOf(lock.acquire());
        await expect(lock.acquire({ timeoutMs: 0 })).rejects.toThrow(`process ${process.pid} has held it since before`);
      });
    });
    await warningsOf(() => expect(holding).rejects.toMatchObject({ code: "lease-lost", operation: "hold" }));
    expect(await next).toBe("ok");
  },
);
