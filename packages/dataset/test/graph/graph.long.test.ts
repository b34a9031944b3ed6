import { createPrng } from "@tutti/stdx";
import { afterAll, describe, expect, test } from "vitest";
import { createContext, DatasetError, struct, t, type DatasetErrorCode } from "../../src/index.ts";
import { createGraph } from "../../src/graph/index.ts";

/** Two components: a path of three with a way back, and a pair. */
const rows = [
  { source: "a", target: "b", value: 2 },
  { source: "b", target: "c", value: 3 },
  { source: "c", target: "a", value: 4 },
  { source: "x", target: "y", value: 5 },
];

describe.each([{}, { threads: 2 }])("with %o", (options) => {
  const tutti = createContext(options);
  afterAll(() => tutti.close());
  const edges = tutti.parallelize(rows, { partitionCount: 2 });

  test("messages go to both ends of an edge, with the values of edge and vertices", async () => {
    const vertices = tutti.parallelize(["a", "b", "c", "x", "y"].map((id, value) => ({ id, value })));
    const graph = createGraph({ edges, vertices });
    const sums = await graph.aggregateMessages<number>({
      send(edge, mailbox) {
        if (edge.source === "x") return;
        mailbox.toTarget(edge.value * 100 + edge.sourceValue);
        mailbox.toSource(edge.targetValue * 10_000);
      },
      merge: (left, right) => left + right,
    });
    expect(Object.fromEntries(await sums.collect())).toEqual({ a: 10_402, b: 20_200, c: 301 });
  });

  test("components are those of union-find on random graphs", async () => {
    const prng = createPrng(7);
    for (const edgeCount of [1, 90]) {
      const random = Array.from({ length: edgeCount }, () => ({
        source: Math.floor(prng.nextUnit() * 120),
        target: Math.floor(prng.nextUnit() * 120),
      }));
      const graph = createGraph({ edges: tutti.parallelize(random, { partitionCount: 3 }) });
      expect(new Map(await (await graph.connectedComponents()).collect())).toEqual(componentsOf(random));
      await graph.close();
    }
  });
});

describe("in any context", () => {
  const tutti = createContext();
  afterAll(() => tutti.close());
  const edges = tutti.parallelize(rows, { partitionCount: 2 });

  test("a graph of edges alone has their vertices", async () => {
    const graph = createGraph({ edges });
    expect(await graph.vertexCount()).toBe(5);
    expect(await graph.edgeCount()).toBe(4);
    expect(Object.fromEntries(await (await graph.degrees("out")).collect())).toEqual({ a: 1, b: 1, c: 1, x: 1, y: 0 });
    expect(Object.fromEntries(await (await graph.degrees()).collect())).toEqual({ a: 2, b: 2, c: 2, x: 1, y: 1 });
  });

  test("pregel runs until no vertex receives a message", async () => {
    const graph = createGraph({ edges });
    const distances = await graph.pregel<number, number>({
      start: (id) => (id === "a" ? 0 : Infinity),
      send({ sourceValue, targetValue, value }, mailbox) {
        if (sourceValue + value < targetValue) mailbox.toTarget(sourceValue + value);
      },
      merge: Math.min,
      update: Math.min,
    });
    expect(Object.fromEntries(await distances.collect())).toEqual({ a: 0, b: 2, c: 5, x: Infinity, y: Infinity });
  });

  test("the ranks of pages have the sum that the caller chose", async () => {
    const graph = createGraph({ edges });
    const ranks = await graph.pageRank({ rounds: 3 });
    expect(await ranks.values().sum()).toBeCloseTo(5, 10);
    const shares = new Map(await (await graph.pageRank({ rounds: 3, sum: "one" })).collect());
    for (const [id, rank] of await ranks.collect()) expect(shares.get(id)).toBeCloseTo(rank / 5, 10);
  });

  test("algorithms can run at the same time, and again after the graph was closed", async () => {
    const graph = createGraph({ edges });
    const answers = async (): Promise<unknown> => {
      const [components, triangles] = await Promise.all([graph.connectedComponents(), graph.triangleCount()]);
      return [await components.values().countByValue(), await triangles.values().sum()];
    };
    const expected = [
      new Map([
        ["a", 3],
        ["x", 2],
      ]),
      3,
    ];
    expect(await answers()).toEqual(expected);
    const components = await graph.connectedComponents();
    await graph.close();
    await expect(components.count()).rejects.toMatchObject({ code: "worker-lost" });
    expect(await answers()).toEqual(expected);
  });

  test("frames are as good as RDDs", async () => {
    const Route = struct({ source: t.long, target: t.long, value: t.double });
    const frame = tutti.createDataFrame(
      [
        { source: 1n, target: 2n, value: 0.5 },
        { source: 3n, target: 2n, value: 1 },
      ],
      Route,
    );
    const Place = struct({ id: t.long, value: t.string });
    const places = tutti.createDataFrame(
      [1n, 2n, 3n, 4n].map((id) => ({ id, value: `place ${id}` })),
      Place,
    );
    const graph = createGraph({ edges: frame, vertices: places });
    expect(new Map(await (await graph.connectedComponents()).collect())).toEqual(
      new Map([
        [1n, 1n],
        [2n, 1n],
        [3n, 1n],
        [4n, 4n],
      ]),
    );
  });
});

/** The smallest vertex of each vertex's component. */
function componentsOf(edges: readonly { readonly source: number; readonly target: number }[]): Map<number, number> {
  const roots = new Map<number, number>();
  const rootOf = (id: number): number => {
    const above = roots.get(id) ?? id;
    return above === id ? id : rootOf(above);
  };
  for (const { source, target } of edges) {
    const [low = 0, high = 0] = [rootOf(source), rootOf(target)].toSorted((a, b) => a - b);
    roots.set(low, low);
    roots.set(high, low);
    for (const id of [source, target]) if (!roots.has(id)) roots.set(id, low);
  }
  return new Map([...roots.keys()].map((id) => [id, rootOf(id)]));
}

describe("bad input is refused with a code and a column", () => {
  const tutti = createContext();
  afterAll(() => tutti.close());
  const check = async (run: () => Promise<unknown>, code: DatasetErrorCode, message: RegExp): Promise<void> => {
    const thrown: unknown = await run().catch((error: unknown) => error);
    expect(thrown).toBeInstanceOf(DatasetError);
    expect((thrown as DatasetError).message).toMatch(message);
    expect((thrown as DatasetError).code).toBe(code);
  };
  const edges = tutti.parallelize([{ source: "a", target: "b" }]);

  test.each([
    ["NaN", [{ source: 1, target: Number.NaN }], /column "target" of the edges has NaN/],
    ["null", [{ source: null, target: 1 }], /column "source" of the edges has null/],
    ["no such column", [{ from: 1, target: 1 }], /column "source" of the edges does not exist or has a missing value/],
  ])("%s", async (_, bad, message) => {
    const graph = createGraph({ edges: tutti.parallelize(bad as { source: number; target: number }[]) });
    await check(() => graph.pageRank(), "invalid-value", message);
  });

  test("edges to missing vertices", async () => {
    const graph = createGraph({ edges, vertices: tutti.parallelize([{ id: "a" }]) });
    await check(() => graph.vertexCount(), "invalid-value", /an edge refers to vertex 'b'/);
  });

  test("a vertex with two rows", async () => {
    const graph = createGraph({ edges, vertices: tutti.parallelize([{ id: "a" }, { id: "b" }, { id: "a" }]) });
    await check(() => graph.vertexCount(), "invalid-value", /duplicate vertex id 'a' in column "id" of the vertices/);
  });

  test("lengths that are no numbers", async () => {
    const lengths = edges.map((edge) => ({ ...edge, value: Number.NaN }));
    const run = () => createGraph({ edges: lengths }).shortestPaths({ from: ["a"], isWeighted: true });
    await check(run, "invalid-value", /"value" of the edges must .*, got NaN/);
  });

  test("paths from a vertex that does not exist", async () => {
    await check(
      () => createGraph({ edges }).shortestPaths({ from: ["z"] }),
      "invalid-argument",
      /'z'.* is not in the graph/,
    );
  });

  test("an error in a function of the user", async () => {
    const send = (): void => {
      throw new RangeError("no way");
    };
    const merge = (left: number): number => left;
    await check(() => createGraph({ edges }).aggregateMessages({ send, merge }), "task-failed", /no way/);
  });

  test("no rows", async () => {
    for (const none of [tutti.emptyRdd<{ source: string; target: string }>(), edges.filter(() => false)]) {
      await check(
        () => createGraph({ edges: none }).pageRank(),
        "empty-collection",
        /"source" and "target" of the edges/,
      );
    }
  });
});
