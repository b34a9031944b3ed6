import { readFileSync } from "node:fs";
import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { createGraph, type VertexValues } from "../../src/graph/index.ts";

type Answers = readonly (readonly [id: number, value: number])[];

/** The output of `networkx-answers.py`. */
const answers = JSON.parse(readFileSync(new URL("networkx-answers.json", import.meta.url), "utf8")) as {
  readonly edges: readonly (readonly [source: number, target: number, length: number])[];
  readonly pageRank: Answers;
  readonly weightedPageRank: Answers;
  readonly connectedComponents: Answers;
  readonly triangles: Answers;
  readonly hopsFrom7: Answers;
  readonly lengthsTo7: Answers;
  readonly degrees: Answers;
  readonly cliques: readonly (readonly [source: number, target: number])[];
  readonly communities: readonly (readonly number[])[];
};

async function check(values: VertexValues<number, number>, expected: Answers): Promise<void> {
  const own = new Map(await values.collect());
  expect(own.size).toBe(expected.length);
  for (const [id, value] of expected) {
    expect(Math.abs((own.get(id) ?? Number.NaN) - value), `vertex ${id}`).toBeLessThanOrEqual(1e-6 * value);
  }
}

describe("the answers are those of networkx", () => {
  const partitionCount = 3;
  const tutti = createContext();
  afterAll(() => tutti.close());
  const rows = answers.edges.map(([source, target, value]) => ({ source, target, value }));
  const graph = createGraph({ edges: tutti.parallelize(rows, { partitionCount }) });

  test("ranks of pages", async () => {
    await check(await graph.pageRank({ sum: "one", tolerance: 1e-8 }), answers.pageRank);
    const weighted = await graph.pageRank({ sum: "one", tolerance: 1e-8, isWeighted: true });
    await check(weighted, answers.weightedPageRank);
  });

  test("connected components", async () => {
    await check(await graph.connectedComponents(), answers.connectedComponents);
  });

  test("triangles", async () => {
    await check(await graph.triangleCount(), answers.triangles);
  });

  test("degrees", async () => {
    await check(await graph.degrees(), answers.degrees);
  });

  test("shortest paths by edges and by length, in both directions", async () => {
    const distancesOf = (values: VertexValues<number, ReadonlyMap<number, number>>): VertexValues<number, number> =>
      values.flatMap(([id, distances]) => [...distances.values()].map((distance) => [id, distance] as const));
    await check(distancesOf(await graph.shortestPaths({ from: [7] })), answers.hopsFrom7);
    await check(distancesOf(await graph.shortestPaths({ to: [7], isWeighted: true })), answers.lengthsTo7);
  });

  test("communities of cliques", async () => {
    const edges = tutti
      .parallelize(answers.cliques, { partitionCount })
      .map(([source, target]) => ({ source, target }));
    const labels = await createGraph({ edges }).labelPropagation({ rounds: 10 });
    const members = await labels
      .map(([id, label]) => [label, id] as const)
      .groupByKey()
      .values()
      .collect();
    const ids = members.map((own) => own.toSorted((a, b) => a - b)).toSorted(([a = 0], [b = 0]) => a - b);
    expect(ids).toEqual(answers.communities);
  });
});
