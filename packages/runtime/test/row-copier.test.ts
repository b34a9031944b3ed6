import fc from "fast-check";
import { expect, test } from "vitest";
import { createInProcessExecutor } from "../src/index.ts";
import { copyRows } from "../src/internal.ts";

const copied = <T>(...rows: readonly T[]): T[] => [...copyRows(rows)].flat() as T[];

function objectsIn(root: unknown): ReadonlySet<unknown> {
  const found = new Set<object>([[root]]);
  for (const one of found)
    for (const part of one instanceof Map || one instanceof Set ? one : Object.values(one))
      if (typeof part === "object" && part !== null) found.add(part as object);
  return found;
}

test("copies equal their rows, and share no object with them", () => {
  const value = fc.anything({
    withMap: true,
    withSet: true,
    withDate: true,
    withTypedArray: true,
    withNullPrototype: true,
    withSparseArray: true,
  });
  fc.assert(
    fc.property(fc.array(value), (rows) => {
      const copies = copied(...rows);
      const originals = objectsIn(rows);
      expect(copies).toEqual(rows);
      expect([...objectsIn(copies)].filter((one) => originals.has(one))).toEqual([]);
    }),
    { seed: 1 },
  );
});

test("cycles, long chains, hidden properties and the groups of a match survive", () => {
  const ring: { next?: unknown } = {};
  ring.next = ring;
  const [copy] = copied(ring);
  expect([copy === ring, copy?.next === copy]).toEqual([false, true]);
  expect(copied(Array.from({ length: 20_000 }).reduce((next) => ({ next }), {}))).toHaveLength(1);
  expect(copied(Object.defineProperty({}, "id", { value: 1 }))[0]).toHaveProperty("id", 1);
  expect(copied(/(?<letter>a)/.exec("a"))[0]?.groups).toEqual({ letter: "a" });
});

test("instances, functions and proxies stay themselves, and a large shared part is copied once", () => {
  for (const part of [new URL("https://example.org"), () => 1, new Proxy({}, {})])
    expect(copied({ part })[0]?.part).toBe(part);
  const table = Array.from({ length: 100 }, () => 0);
  const [first, second] = copied({ table }, { table });
  expect([first?.table === table, first?.table === second?.table]).toEqual([false, true]);
});

test("a call in process changes a copy of its argument", async () => {
  const executor = createInProcessExecutor();
  const list = [1];
  expect([await executor.submit((own: number[]) => own.push(2), list), list]).toEqual([2, [1]]);
  await executor.close();
});

test("an object with a method stays itself", () => {
  const counter = { n: 0, add: (): number => (counter.n += 1) };
  expect(copied(counter)[0]).toBe(counter);
  expect(copied(new Set([counter]))[0]?.has(counter)).toBe(true);
});

test("the items of a long group are copied, also with a cycle through the group", () => {
  const group: unknown[] = Array.from({ length: 40 }, (_, id) => ({ id, at: new Date(id), tags: new Set([id]) }));
  group.push({ group });
  const rows = [["key", [group, []]]];
  const copies = [...copyRows(rows, "groups")].flat();
  const originals = objectsIn(rows);
  expect(copies).toEqual(rows);
  expect([...objectsIn(copies)].filter((one) => originals.has(one))).toEqual([]);
});
