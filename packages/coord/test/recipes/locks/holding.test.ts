import { collectWarnings } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { acls, connect } from "../../../src/index.ts";
import {
  createElection,
  createLock,
  createReentrantLock,
  createSemaphore,
  discoverService,
  joinGroup,
  registerService,
} from "../../../src/recipes/index.ts";
import { startTestServer } from "../../../src/testing/index.ts";
import { aborted, codeOf, World } from "../world.ts";

const often = { interval: 2 };

test("released locks, semaphores and elections remove their own nodes, but no ancestors or nodes that existed", async () => {
  await using own = await startTestServer({ reapIntervalMs: 2 });
  await using session = await connect(own.server);
  await session.ensurePath("/kept/lock");
  await createLock(session, "/kept/lock").hold(async () => undefined);
  for (let order = 0; order < 20; order += 1) await createLock(session, `/orders/${order}`).hold(async () => undefined);
  await (await createSemaphore(session, "/permits/a", { permitsMax: 1 }).acquire()).release();
  await (await createElection(session, "/kept/leader").campaign()).release();
  await createLock(session, "/app/locks/a").hold(() => session.set("/app", "settings"));
  for (const path of ["/orders", "/permits", "/app/locks"])
    await expect.poll(() => session.children(path), often).toEqual([]);
  expect(new TextDecoder().decode((await session.get("/app")).data)).toBe("settings");
  await expect.poll(() => session.children("/kept"), often).toEqual(["lock"]);
});

test("children that only end with ten digits do not contend, but those of other libraries do", async () => {
  const session = await (await World.open()).session();
  const hash = "0123456789abcdef".repeat(2);
  for (const name of ["4155550123", "0000000000", "block-0000000001", `${hash}0000000002`])
    await session.ensurePath(`/l/${name}`);
  for (const name of ["run-1701234567890", "host-1700000000"])
    await session.create(`/l/${name}`, "", { mode: "ephemeral" });
  const lock = createLock(session, "/l");
  expect(await lock.contenders()).toEqual([]);
  await lock.hold(async () => undefined);
  await session.create("/l/x-17-", "other", { mode: "ephemeralSequential" });
  expect(await lock.contenders()).toEqual(["other"]);
  expect(await lock.tryAcquire()).toBeUndefined();
});

test("a contender of another library blocks a lock even if its prefix ends with a digit", async () => {
  const session = await (await World.open()).session();
  await session.ensurePath("/l");
  await session.create("/l/worker1", "", { mode: "ephemeralSequential" });
  expect(await createLock(session, "/l").tryAcquire()).toBeUndefined();
});

describe("hold", () => {
  test.each([
    ["a lock", createLock],
    ["a reentrant lock", (...given: Parameters<typeof createLock>) => createReentrantLock(createLock(...given))],
  ])("of %s rejects if its node was deleted, even before the signal aborts", async (_name, create) => {
    const world = await World.open();
    const session = await world.session();
    const other = await world.session();
    expect(await codeOf(create(session, "/l").hold(({ path }) => other.delete(path)))).toBe("lease-lost");
  });

  test("rejects if the session ended while the function ran, but not if it ends during the release", async () => {
    const world = await World.open();
    const holdUntil = async (end: (signal: AbortSignal) => Promise<unknown>, path: string): Promise<string> => {
      const { session, timeOut } = await world.link();
      let ending: Promise<void> | undefined;
      const code = await codeOf(
        createLock(session, path).hold(({ signal }) => {
          // It starts in a later turn, so a function that returns at once ends first.
          ending = timeOut();
          return end(signal);
        }),
      );
      await ending;
      return code;
    };
    expect(await Promise.all([holdUntil(aborted, "/a"), holdUntil(async () => undefined, "/b")])).toEqual([
      "lease-lost",
      "ok",
    ]);
  });

  test("passes its signal to the function only on request", async () => {
    const lock = createLock(await (await World.open()).session(), "/l");
    for (const passSignal of [false, true]) {
      const stop = new AbortController();
      const isAborted = await lock.hold(async ({ signal }) => (stop.abort(), signal.aborted), {
        signal: stop.signal,
        passSignal,
      });
      expect(isAborted).toBe(passSignal);
    }
  });
});

describe("an election", () => {
  test("is observed without a candidacy, also when one id leads twice", async () => {
    const world = await World.open();
    const stop = new AbortController();
    const seen: (string | undefined)[] = [];
    const observer = createElection(await world.session(), "/e");
    const observing = (async () => {
      for await (const leader of observer.observe({ signal: stop.signal })) seen.push(leader?.id);
    })();
    const sees = (...ids: (string | undefined)[]): Promise<void> => expect.poll(() => seen, often).toEqual(ids);
    await sees(undefined);
    const candidate = createElection(await world.session(), "/e", { id: "ann" });
    const first = await candidate.campaign();
    const second = candidate.campaign();
    await sees(undefined, "ann");
    await expect.poll(() => observer.participants(), often).toEqual(["ann", "ann"]);
    await first.release();
    await sees(undefined, "ann", "ann");
    await (await second).release();
    await sees(undefined, "ann", "ann", undefined);
    stop.abort();
    await observing;
  });

  test("finds its leader although later candidates cannot be read", async () => {
    const session = await (await World.open()).session();
    await createElection(session, "/e", { id: "ann" }).campaign();
    const writeOnly = acls.open.map((acl) => ({ ...acl, perms: 2 }));
    createElection(session.withAcl(writeOnly), "/e")
      .campaign()
      .catch(() => undefined);
    await expect.poll(async () => (await session.children("/e")).length, often).toBe(2);
    expect(await createElection(session, "/e").leader()).toBe("ann");
  });

  test("pauses between terms whose task returns at once", async () => {
    const stop = new AbortController();
    const startsMs: number[] = [];
    const task = async (): Promise<void> => void (startsMs.push(performance.now()) === 2 && stop.abort());
    await createElection(await (await World.open()).session(), "/e").run(task, { signal: stop.signal });
    expect((startsMs[1] ?? 0) - (startsMs[0] ?? 0)).toBeGreaterThan(95);
  });
});

describe("lists of instances and members", () => {
  const instance = (id: string) => ({ name: "web", id, address: id, port: 80 });

  test("leave out an unreadable node with a warning, and follow the others", async () => {
    const world = await World.open();
    const session = await world.session();
    const owner = await world.session();
    owner.addAuth("digest", "team:example");
    const old = await registerService(owner, "/s", instance("old"));
    await registerService(owner.withAcl(acls.creatorOnly), "/s", instance("private"));
    const warnings = await collectWarnings(async () => {
      await using services = await discoverService(session, "/s", "web");
      await using group = await joinGroup(session, "/s/web", { id: "ann" });
      await old.close();
      await registerService(owner, "/s", instance("new"));
      await expect.poll(() => services.all().map(({ id }) => id), often).toEqual(["new"]);
      await expect.poll(() => [...group.members().keys()].toSorted(), often).toEqual(["ann", "new"]);
    });
    expect(warnings).toEqual(["/s/web has nodes that this session may not read; they are left out"]);
  });
});
