import { execFileSync } from "node:child_process";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

const tutti = createContext({ threads: 1, heapBytesMax: 48 * 1024 * 1024 });
afterAll(() => tutti.close());

const one = { partitionCount: 1 };
const add = (a: number, b: number) => a + b;
/** 100 MB in one partition. */
const events = (count = 20_000) =>
  tutti.range(count, one).map((id) => ({ id, text: Buffer.alloc(1e8 / count, 65).toString("latin1") }));
const side = tutti.range(1200, one).keyBy(() => "unknown");
function* objects(count: number) {
  for (let id = 0; id < count; id += 1) yield { id };
}
const lists = {
  add: (list: unknown[], value: unknown) => [...list, value],
  merge: (left: unknown[], right: unknown[]) => [...left, ...right],
};

test.each<[string, () => Promise<unknown>, unknown]>([
  [
    "a sort",
    () =>
      events()
        .sortBy(({ id }) => -(id % 5000))
        .map(({ id }) => id)
        .take(3),
    [4999, 9999, 14_999],
  ],
  [
    "a grouping of many small keys",
    () =>
      tutti
        .range(500_000, one)
        .groupBy((n) => n)
        .count(),
    500_000,
  ],
  [
    "lists that grow",
    () =>
      events()
        .keyBy(({ id }) => id % 500)
        .aggregateByKey([] as unknown[], lists)
        .count(),
    500,
  ],
  ["top", async () => (await events().top(2, ({ id }) => id % 10)).map(({ id }) => id), [9, 19]],
  ["takeSample", async () => (await events().takeSample(3)).length, 3],
  ["treeAggregate", () => events().treeAggregate(0, { add: (count) => count + 1, merge: add }), 20_000],
  ["the pairs of one key", () => side.join(side).count(), 1_440_000],
  ["cartesian", () => side.cartesian(side).count(), 1_440_000],
  ["an endless generator", () => tutti.parallelize([Infinity]).flatMap(objects).first(), { id: 0 }],
  [
    "a generator of values",
    () =>
      side
        .flatMapValues(() => objects(Infinity))
        .values()
        .first(),
    { id: 0 },
  ],
  ["a shuffle of large rows", () => events(1000).zipWithUniqueId().repartition(4).count(), 1000],
])("a small heap is enough for %s", async (_, run, expected) => {
  expect(await run()).toEqual(expected);
});

test("the error for a key that does not fit says so, and does not advise more partitions", async () => {
  const message = await events()
    .groupBy(() => 0)
    .count()
    .catch(String);
  expect(message).toContain("All values of one key must fit");
  expect(message).not.toContain("more partitions");
});

test("a shuffle between thousands of tiny partitions fits a small heap", () => {
  const program = `const { createContext } = await import(${JSON.stringify(new URL("../../src/index.ts", import.meta.url))});
    const counts = await createContext().range(4000, { partitionCount: 4000 }).map((n) => n % 2).countByValue();
    process.stdout.write(String(counts.get(1)));`;
  const flags = ["--conditions=@tutti/source", "--max-old-space-size=100", "--input-type=module"];
  expect(execFileSync(process.execPath, [...flags, "--eval", program], { encoding: "utf8" })).toBe("2000");
});
