/**
 * Graphs of frames and RDDs, and algorithms on them.
 *
 * @module
 */
export type { BfsOptions, VertexChoice } from "./bfs.ts";
export type { GraphPath, PathEdge } from "./list-paths.ts";
export { createGraph, type GraphRows, type GraphSource } from "./create-graph.ts";
export type {
  Convergence,
  Graph,
  LabelPropagationOptions,
  MessageFunctions,
  PregelOptions,
  VertexResult,
  VertexValues,
} from "./graph.ts";
export type { Direction } from "./kernels/degrees.ts";
export type { PageRankOptions } from "./page-rank.ts";
export type { GraphRunOptions } from "./run-round.ts";
export type { ShortestPathsOptions } from "./shortest-paths.ts";
export type { Mailbox, MergeFunction, SendFunction, Triplet } from "./triplet.ts";
export type { VertexId } from "./vertex-id.ts";
