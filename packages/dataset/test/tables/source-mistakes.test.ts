import { afterAll, expect, test } from "vitest";
import { createContext, struct, t, type TableSource } from "../../src/index.ts";
import { stream } from "../../src/streaming/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const schema = struct({ id: t.int.nullable() });

/** Returns a source as untyped JavaScript could write it. */
function sourceOf(read: () => unknown, splits: readonly unknown[] = [{ part: 1 }]): TableSource<unknown> {
  return { name: "mine", open: () => ({ schema, scan: () => ({ splits, read }) }) } as never;
}

const rowsOf = (read: () => unknown, splits?: readonly unknown[]): Promise<unknown> =>
  tutti.read.from(sourceOf(read, splits)).collect();

test.each([[[1]], [new Map([["id", 1]])], [1], [null], [Promise.resolve({ id: 1 })]])(
  "a row such as %o is rejected instead of read as NULL",
  async (row) => {
    await expect(rowsOf(() => [[row]])).rejects.toThrow(
      "mine: a row must be an object with a property for each column",
    );
  },
);

test("a property that differs from its column only in case is rejected instead of read as NULL", async () => {
  await expect(rowsOf(() => [[{ ID: 1 }]])).rejects.toThrow('mine: a row must have the property "id", got "ID"');
});

test("a source may reuse its rows after it has yielded them", async () => {
  const rows = await rowsOf(function* () {
    const row = { id: 0 };
    for (; row.id < 3; row.id += 1) yield [row];
  });
  expect(rows).toEqual([{ id: 0 }, { id: 1 }, { id: 2 }]);
});

test("a CSV batch with an open line is rejected instead of merged with the next one", async () => {
  const batches = ["1\n2", "3\n4"].map((lines) => ({ csv: Buffer.from(lines), rowCount: 2 }));
  await expect(rowsOf(() => batches)).rejects.toThrow("mine: csv must have whole lines");
});

test("a split without a part is rejected", async () => {
  await expect(rowsOf(() => [], [{ first: 1 }])).rejects.toThrow("mine: a split must be an object such as { part }");
});

test("read.from rejects options, which belong to the source", () => {
  const read = tutti.read as unknown as { from: (source: unknown, options: unknown) => unknown };
  const source = sourceOf(() => []);
  expect(() => read.from(source, { version: 0 })).toThrow("pass options to the source");
});

test("a table is rejected as the source of a stream", () => {
  const source = sourceOf(() => []) as never;
  expect(() => stream(tutti).schema(schema).from(source)).toThrow("is a table");
});
