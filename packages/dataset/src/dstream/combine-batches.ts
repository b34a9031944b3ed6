// The streams that combine several batches or slides: windows, states and unions.
import { showValue } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import type { Pairs } from "../rdd/api/pair-transformations.ts";
import type { Key } from "../rdd/key.ts";
import { cacheOf, type KeptRows } from "./keep-rows.ts";
import { PastRows } from "./past-rows.ts";
import { boxState, isBoxed, unboxState, withOwnGraphs } from "./state-graphs.ts";
import type { Memory, StreamGraph } from "./stream-graph.ts";
import { StreamNode, type Slot, type WindowShape } from "./stream-node.ts";
import { WindowBlocks, type Merge } from "./window-blocks.ts";

export interface WindowCall {
  readonly name: string;
  readonly lengthMs: number;
  /** undefined: the slide of the parent. */
  readonly slideMs: number | undefined;
  /** The reduction that follows the window. undefined: its rows must stay as they are. */
  readonly merge?: Merge;
}

export function windowOf(graph: StreamGraph, parent: StreamNode, call: WindowCall): StreamNode {
  const shape = shapeOf(graph, parent, call);
  graph.keep(parent, shape);
  const blocks = call.merge && WindowBlocks.of(shape, parent.slide, call.merge);
  if (blocks !== undefined) graph.releaseAtEnd(blocks);
  const compute = async (_: readonly Slot[], batch: number): Promise<Slot> => {
    const first = batch + 1 - shape.length;
    const slots = await parent.keptSlots(first, batch);
    const parts = graph.mayCopy ? await blocks?.partsOf(slots, first, batch) : undefined;
    return graph.tutti.union(parts ?? slots.map(([, rdd]) => rdd));
  };
  const memory: Memory = { kind: "window", shape, reducedBy: call.merge === undefined ? null : call.name };
  return graph.add(memory, { parents: [parent], slide: shape.slide, compute, ...pastOf(graph) });
}

function shapeOf(graph: StreamGraph, parent: StreamNode, { name, lengthMs, slideMs }: WindowCall): WindowShape {
  const { everyMs } = graph;
  if (name.startsWith("reduce") && (typeof lengthMs === "function" || lengthMs === null))
    throw new DatasetError(
      "invalid-argument",
      `${name} takes no inverse function; call ${name}(fn, lengthMs, slideMs)`,
    );
  const inBatches = (ms: number): number => {
    const batchCount = ms / everyMs;
    if (Number.isInteger(batchCount) && batchCount > 0) return batchCount;
    throw new DatasetError(
      "invalid-argument",
      `${name}: the length and the slide must be positive multiples of the batch interval (${everyMs} ms), got ${showValue(ms)} ms`,
    );
  };
  const shape = { length: inBatches(lengthMs), slide: slideMs === undefined ? parent.slide : inBatches(slideMs) };
  if (shape.length % parent.slide === 0 && shape.slide % parent.slide === 0) return shape;
  const rule = `${name}: the length and the slide must be multiples of the stream's slide (${parent.slide * everyMs} ms)`;
  const got = `got ${lengthMs} ms and ${shape.slide * everyMs} ms`;
  throw new DatasetError("invalid-argument", `${rule}, ${got}`);
}

/** The pairs are collected in each slide, so no lineage grows, and a lost worker loses nothing. */
export function stateOf<V, S>(
  graph: StreamGraph,
  parent: StreamNode,
  update: (values: readonly V[], state: S | undefined) => S | undefined,
): StreamNode {
  const { tutti } = graph;
  const memory: Memory = { kind: "state", pairs: [] };
  let given: KeptRows | undefined;
  const past = new PastRows(graph);
  const compute = async ([input]: readonly Slot[], batch: number, node: StreamNode): Promise<Slot> => {
    if (input === undefined) return undefined;
    const states = tutti.parallelize(memory.pairs) as Pairs<Key, unknown>;
    const pairs = await (input as Pairs<Key, V>)
      .cogroup(states)
      .flatMap(([key, [values, [before]]]): readonly (readonly [Key, unknown])[] => {
        const next = update(values, unboxState(before) as S | undefined);
        return next === undefined ? [] : [[key, boxState(next)]];
      })
      .collect();
    const hasBoxes = pairs.some(([, state]) => isBoxed(state));
    memory.pairs = hasBoxes ? withOwnGraphs(pairs) : pairs;
    const rows = await past.rddOf(memory.pairs, node, batch);
    given?.release();
    // In process, an action returns the very objects of `parallelize`, but copies those of a cache.
    given = graph.host.executor().sharesRows === true ? cacheOf(rows) : undefined;
    const rdd = given?.rdd ?? rows;
    return hasBoxes ? (rdd as Pairs<Key, unknown>).mapValues(unboxState) : rdd;
  };
  const step = { method: "updateStateByKey", fn: update };
  return graph.add(memory, { parents: [parent], slide: parent.slide, compute, step, ...pastOf(graph) });
}

/** With different slides, the union has an RDD whenever one side has. */
export function unionOf(graph: StreamGraph, left: StreamNode, right: StreamNode): StreamNode {
  const compute = ([one, other]: readonly Slot[]): Slot =>
    one === undefined || other === undefined ? (one ?? other) : one.union(other);
  return new StreamNode({
    parents: [left, right],
    slide: greatestCommonDivisor(left.slide, right.slide),
    compute,
    canRepeat: true,
    ...pastOf(graph),
  });
}

/** `rddOf` reaches back as far as the longest window. Each batch keeps a whole state, so with a checkpoint only one. */
export function pastOf(graph: StreamGraph): { readonly keptCountMin: () => number } {
  return { keptCountMin: () => Math.min(graph.checkpoint === undefined ? Infinity : 2, graph.windowLengthMax) };
}

function greatestCommonDivisor(left: number, right: number): number {
  return right === 0 ? left : greatestCommonDivisor(right, left % right);
}
