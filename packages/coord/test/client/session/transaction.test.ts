import { createPrng } from "@tutti/stdx";
import { expect, test } from "vitest";
import type { Transaction } from "../../../src/index.ts";
import { codeOf, World } from "../../recipes/world.ts";

type AnyTransaction = Transaction<readonly unknown[]>;

const statements: Readonly<Record<string, (transaction: AnyTransaction) => unknown>> = {
  create: (transaction) => transaction.create("/b").create("/c"),
  set: (transaction) => transaction.set("/missing", ""),
  delete: (transaction) => transaction.delete("/a"),
  check: (transaction) => transaction.check("/missing"),
  guard: (transaction) => transaction.guard({ path: "/missing" }),
};

test.each(Object.entries(statements))("%s as a statement makes each later commit fail", async (name, run) => {
  const session = await (await World.open()).session();
  const transaction = session.transaction().create("/a");
  run(transaction);
  for (const committed of [transaction, transaction, transaction.create("/d").create("/e")])
    await expect(committed.commit()).rejects.toThrow(new RegExp(`invalid-options.*a call of ${name},`));
  expect(await session.children("/")).toEqual([]);
});

test("transactions share a start if they are committed in the order of their creation", async () => {
  const session = await (await World.open()).session();
  const start = session.transaction().guard({ path: "/" });
  start.guard();
  await start.commit();
  const [first, second] = [start.create("/a").create("/b"), start.delete("/a")];
  await Promise.all([first.commit(), second.commit()]);
  await start.commit();
  expect(await session.children("/")).toEqual(["b"]);
});

test("a chain with an invalid argument, or whose commit has failed, leaves its start usable", async () => {
  const session = await (await World.open()).session();
  const start = session.transaction().guard({ path: "/" });
  expect(() => start.create("/a").set("no path", "")).toThrow(/invalid-path/);
  expect(await codeOf(start.delete("/missing").commit())).toBe("no-node");
  await start.create("/b").commit();
  expect(await session.children("/")).toEqual(["b"]);
});

test("any mix of statements and assignments commits all its steps, or none", async () => {
  const session = await (await World.open()).session();
  const chance = createPrng(1);
  for (let round = 0; round < 40; round += 1) {
    const { path } = await session.create(`/${round}`);
    const isAssigned = Array.from({ length: 1 + chance.nextBelow(4) }, () => chance.nextUnit() < 0.7);
    let transaction: AnyTransaction = session.transaction();
    for (const [index, assigns] of isAssigned.entries()) {
      const next = transaction.create(`${path}/${index}`);
      if (assigns) transaction = next;
    }
    const outcome = [await codeOf(transaction.commit()), (await session.children(path)).length];
    expect(outcome).toEqual(isAssigned.every(Boolean) ? ["ok", isAssigned.length] : ["invalid-options", 0]);
  }
});

test.each(Object.entries(statements))("%s on an empty start makes an earlier chain fail", async (name, run) => {
  const session = await (await World.open()).session();
  const start = session.transaction();
  const write = start.create("/a");
  run(start);
  await expect(write.commit()).rejects.toThrow(new RegExp(`invalid-options.*a call of ${name},`));
  expect(await session.children("/")).toEqual([]);
});

test("conditions on a shared start make an earlier chain fail, unless a write continues them", async () => {
  const session = await (await World.open()).session();
  const start = session.transaction().check("/");
  const write = start.create("/a");
  const guarded = start.guard({ path: "/" }).check("/");
  await expect(write.commit()).rejects.toThrow(/invalid-options.*a call of guard,/);
  const second = guarded.create("/a/b");
  await Promise.all([write.commit(), second.commit()]);
  start.check("/missing");
  await expect(write.commit()).rejects.toThrow(/invalid-options.*a call of check,/);
});
