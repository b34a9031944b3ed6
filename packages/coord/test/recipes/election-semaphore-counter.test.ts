import { expect, test } from "vitest";
import { createCounter, createElection, createSemaphore } from "../../src/recipes/index.ts";
import { aborted, codeOf, reaches, realTimeoutMs, World } from "./world.ts";

test("a disconnected leader is notified before the next one leads, and tokens increase", async () => {
  const world = await World.open();
  const { session, proxy } = await world.link({ sessionTimeoutMs: realTimeoutMs });
  const first = createElection(session, "/e", { id: "first" });
  const second = createElection(await world.session(), "/e", { id: "second" });
  const leadership = await first.campaign();
  expect(await second.leader()).toBe("first");
  const next = second.campaign();
  while ((await first.participants()).length < 2) await first.participants();
  expect(await first.participants()).toEqual(["first", "second"]);
  proxy.refuse(true);
  const follower = await next;
  expect(leadership.signal.aborted).toBe(true);
  expect(follower.fencingToken).toBeGreaterThan(leadership.fencingToken);
  expect(await second.leader()).toBe("second");
});

test("run leads again and again until its signal is aborted", async () => {
  const world = await World.open();
  const stop = new AbortController();
  const terms: string[] = [];
  const runs = await Promise.all(
    ["a", "b"].map(async (id) => {
      const election = createElection(await world.session(), "/e", { id, names: "selector" });
      return election.run(
        async () => {
          terms.push(id);
          if (terms.length >= 6) stop.abort();
          await Promise.resolve();
        },
        { signal: stop.signal },
      );
    }),
  );
  expect(runs).toHaveLength(2);
  expect(new Set(terms)).toEqual(new Set(["a", "b"]));
});

test("a semaphore has at most permitsMax holders", async () => {
  const world = await World.open();
  let held = 0;
  let most = 0;
  await Promise.all(
    Array.from({ length: 6 }, async () => {
      const semaphore = createSemaphore(await world.session(), "/s", { permitsMax: 2 });
      const permit = await semaphore.acquire();
      held += 1;
      most = Math.max(most, held);
      await semaphore.count();
      held -= 1;
      await permit.release();
    }),
  );
  expect(most).toBeLessThanOrEqual(2);
  const session = await world.session();
  const pair = createSemaphore(session, "/s", { permitsMax: 2 });
  const both = [await pair.acquire(), await pair.acquire()];
  expect(await pair.count()).toBe(2);
  for (const permit of both) await permit.release();
  const semaphore = createSemaphore(session, "/s", { permitsMax: 1 });
  const permit = await semaphore.acquire();
  expect(await codeOf(semaphore.acquire({ timeoutMs: 30 }))).toBe("timeout");
  expect(await semaphore.count()).toBe(1);
  await permit.release();
  expect(() => createSemaphore(session, "/s", { permitsMax: 0 })).toThrow(
    "permitsMax must be a positive integer, got 0",
  );
});

test("the permit of a lost client is free again", async () => {
  const world = await World.open();
  const { session, timeOut } = await world.link();
  const permit = await createSemaphore(session, "/s", { permitsMax: 1 }).acquire();
  await timeOut();
  const next = await createSemaphore(await world.session(), "/s", { permitsMax: 1 }).acquire();
  expect(await aborted(permit.signal)).toMatchObject({ code: "lease-lost" });
  await next.release();
});

test("concurrent additions to a counter are exact, even if replies are lost", async () => {
  const world = await World.open();
  const clientCount = 4;
  const addCount = 25;
  let hasEnded = false;
  const clients = await Promise.all(Array.from({ length: clientCount }, () => world.link()));
  let faults = 0;
  const breakLinks = async (): Promise<void> => {
    // On a slow machine, endless faults would cut each connection before its first response.
    for (let turn = 0; !hasEnded && turn < 200; turn += 1) {
      const { proxy, session } = clients[turn % clientCount] as (typeof clients)[number];
      // Wait for a connection before the next fault. Otherwise slow servers would end the session.
      await reaches(session, "connected");
      if (turn % 2 === 0) proxy.cutBeforeAnswer();
      else proxy.cut();
      faults += 1;
      await new Promise((resolve) => setTimeout(resolve, 3));
    }
  };
  const breaking = breakLinks();
  const counters = clients.map(({ session }) => createCounter(session, "/count"));
  await Promise.all(
    counters.map(async (counter) => {
      for (let count = 0; count < addCount; count += 1) await counter.add(1);
    }),
  );
  hasEnded = true;
  await breaking;
  expect(faults).toBeGreaterThan(10);
  expect(await createCounter(await world.session(), "/count").get()).toBe(BigInt(clientCount * addCount));
});

test("a counter supports numbers of any size, and rejects other data", async () => {
  const world = await World.open();
  const session = await world.session();
  const counter = createCounter(session, "/big");
  expect(await counter.get()).toBe(0n);
  expect(await counter.add(2n ** 64n)).toBe(2n ** 64n);
  expect(await counter.compareAndSet(5n, 6n)).toBe(false);
  expect(await counter.compareAndSet(2n ** 64n, -6n)).toBe(true);
  expect(await counter.add(1)).toBe(-5n);
  await counter.close();
  expect(await session.children("/big")).toEqual([]);
  await session.set("/big", "many");
  expect(await codeOf(counter.add(1))).toBe("malformed-record");
});

test("with onError, a candidate whose task fails leads again in a new term", async () => {
  const world = await World.open();
  const stop = new AbortController();
  const errors = [] as unknown[];
  const tokens = new Set<bigint>();
  await createElection(await world.session(), "/failing").run(
    async ({ fencingToken }) => {
      if (tokens.add(fencingToken).size === 3) stop.abort();
      throw new Error(`term ${tokens.size}`);
    },
    { signal: stop.signal, onError: (error) => errors.push(error) },
  );
  expect(errors).toEqual([new Error("term 1"), new Error("term 2")]);
});
