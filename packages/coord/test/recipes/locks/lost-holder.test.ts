// A renewed session does not let the task of a lost lease write.
import { describe, expect, test } from "vitest";
import { type Session, text } from "../../../src/index.ts";
import * as recipes from "../../../src/recipes/index.ts";
import { codeOf, type Link, World } from "../world.ts";

type Task = () => Promise<void>;

const holders: Readonly<Record<string, (session: Session, task: Task) => Promise<unknown>>> = {
  "a lock": (session, task) => recipes.createLock(session, "/lock").hold(task),
  "a reentrant lock": (session, task) => recipes.createReentrantLock(recipes.createLock(session, "/lock")).hold(task),
  withLock: (session, task) => recipes.withLock(session, "/lock", task),
  "an election": (session, task) => {
    const stop = new AbortController();
    const lead = (): Promise<void> => task().finally(() => stop.abort());
    return recipes.createElection(session, "/lock", { id: "ann" }).run(lead, { signal: stop.signal });
  },
  "a schedule": (session, task) => {
    const run = (): Promise<void> => task().finally(() => void schedule.close());
    const schedule = recipes.startSchedule(session, "/lock", { intervalMs: 5, run });
    return schedule.stopped;
  },
};

async function renew({ session, proxy, timeOut }: Link): Promise<void> {
  await timeOut();
  proxy.refuse(false);
  await session.sync();
}

describe.each(Object.entries(holders))("the task of %s", (_, hold) => {
  test("cannot write after an expiry, while other callers can", async () => {
    const link = await (await World.open()).link();
    const { session } = link;
    await session.create("/data", "first");
    const [renewed, written] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
    void renewed.promise.then(() => written.resolve(codeOf(session.create("/other"))));
    const codes: string[] = [];
    const task = async (): Promise<void> => {
      await session.set("/data", "held");
      link.proxy.refuse(true);
      await link.advanceTo("suspended");
      const waiting = codeOf(session.set("/data", "waiting"));
      await renew(link);
      renewed.resolve();
      codes.push(await waiting, await written.promise);
      codes.push(await codeOf(session.set("/data", "late")));
      codes.push(await codeOf(session.transaction().delete("/data").commit()));
      codes.push(await session.getAs("/data", text));
    };
    await codeOf(hold(session, task));
    expect(codes).toEqual(["lease-lost", "ok", "lease-lost", "lease-lost", "held"]);
  });
});

test("work that outlasts its task writes in the next session", async () => {
  const link = await (await World.open()).link();
  const renewed = Promise.withResolvers<void>();
  const { later } = await recipes.withLock(link.session, "/lock", () => ({
    later: renewed.promise.then(() => codeOf(link.session.create("/later"))),
  }));
  await renew(link);
  await recipes.withLock(link.session, "/lock", async () => {
    renewed.resolve();
    expect(await later).toBe("ok");
  });
});

test("a schedule and a group that a lost task has started continue", async () => {
  const link = await (await World.open()).link();
  const { session } = link;
  const holding = recipes.withLock(session, "/lock", async () => {
    let code = "";
    const run = async (): Promise<void> => void (code = await codeOf(session.createOrSet("/tick", "")));
    await using _schedule = recipes.startSchedule(session, "/schedule", { intervalMs: 5, run });
    await recipes.joinGroup(session, "/group", { id: "ann" });
    await renew(link);
    code = "";
    await expect.poll(() => code, { interval: 2 }).toBe("ok");
    await expect.poll(() => session.children("/group"), { interval: 2 }).toHaveLength(1);
  });
  expect(await codeOf(holding)).toBe("lease-lost");
});

test("a counter rejects the addition of a lost task, but not that of a concurrent caller", async () => {
  const link = await (await World.open()).link();
  const counter = recipes.createCounter(link.session, "/count");
  const renewed = Promise.withResolvers<void>();
  const other = renewed.promise.then(() => codeOf(counter.add(1)));
  let codes: readonly string[] = [];
  await codeOf(
    recipes.withLock(link.session, "/lock", async () => {
      await renew(link);
      renewed.resolve();
      codes = await Promise.all([codeOf(counter.add(10)), other, codeOf(counter.add(100))]);
    }),
  );
  expect([...codes, await link.session.getAs("/count", text)]).toEqual(["lease-lost", "ok", "lease-lost", "1"]);
});
