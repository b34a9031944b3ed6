import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Benchmark } from "@tutti/testkit";
import { createGraph, type Graph } from "../src/graph/index.ts";
import { createContext, type Context } from "../src/index.ts";
import { startSparkProgram } from "./spark-program.ts";

const edgeCount = 1_000_000;
const rounds = 10;

/**
 * A graph of 100 islands with ten edges for each vertex, on two threads, beside GraphX. Both have the graph in memory, and return a value
 * for each vertex.
 */
export const benchmark: Benchmark = {
  name: "graph",
  async open() {
    const directory = await mkdtemp(path.join(tmpdir(), "tutti-graph-"));
    const edgeFile = path.join(directory, "edges.txt");
    const tutti = createContext({ threads: 2 });
    const rows = await edgesOf(tutti, edgeCount).collect();
    await writeFile(edgeFile, rows.map(({ source, target }) => `${source} ${target}\n`).join(""));
    const graphX = await startSparkProgram("graph-on-spark.java", edgeFile);
    const graph = createGraph({ edges: edgesOf(tutti, edgeCount) });
    const shared = { unit: "edges", unitCount: edgeCount, reference: "GraphX on the JVM", targetRatioMax: 1 };
    return {
      processIds: [graphX.processId],
      cases: [
        {
          ...shared,
          name: `PageRank, ${rounds} rounds`,
          runOurs: () => bestPages(graph),
          runReference: () => graphX.ask(`pageRank ${rounds}`),
        },
        {
          ...shared,
          name: "connected components",
          runOurs: () => sumOfComponents(graph),
          runReference: () => graphX.ask("connectedComponents"),
        },
      ],
      notes: () => compareSizes(tutti),
      async close() {
        await graphX.stop();
        await tutti.close();
        await rm(directory, { recursive: true });
      },
    };
  },
};

/** Each vertex has outgoing edges, and a few vertices of each island have most of the incoming ones. */
function edgesOf(tutti: Context, count: number) {
  const vertexCount = count / 10;
  return tutti.range(count, { partitionCount: 2 }).map((index) => {
    const source = index % vertexCount;
    const chance = (Math.imul(index + 1, 0x9e3779b1) >>> 0) / 0x1_0000_0000;
    return { source, target: Math.floor((chance ** 3 * vertexCount) / 100) * 100 + (source % 100) };
  });
}

async function bestPages(graph: Graph<number, undefined, undefined>): Promise<string> {
  const ranks = await (await graph.pageRank({ rounds })).collect();
  const best = ranks.toSorted(([, left], [, right]) => right - left).slice(0, 5);
  return best.map(([id]) => id).join(" ");
}

async function sumOfComponents(graph: Graph<number, undefined, undefined>): Promise<string> {
  const components = await (await graph.connectedComponents()).collect();
  return String(components.reduce((sum, [, component]) => sum + component, 0));
}

/** Measures whether ten times the edges take more than ten times as long, with the time to build the graph. */
async function compareSizes(tutti: Context): Promise<string[]> {
  const timeOf = async (count: number): Promise<number> => {
    const startedAtMs = performance.now();
    const graph = createGraph({ edges: edgesOf(tutti, count) });
    await bestPages(graph);
    await sumOfComponents(graph);
    await graph.close();
    return performance.now() - startedAtMs;
  };
  const smallMs = await timeOf(edgeCount);
  const largeMs = await timeOf(10 * edgeCount);
  const seconds = (ms: number): string => (ms / 1000).toFixed(1);
  return [
    `graph, PageRank and components: ${seconds(smallMs)} s for a million edges, ${seconds(largeMs)} s for ten million (${(largeMs / smallMs).toFixed(1)} times)`,
  ];
}
