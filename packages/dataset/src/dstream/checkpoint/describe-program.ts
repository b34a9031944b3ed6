import path from "node:path";
import { DatasetError } from "../../base/dataset-error.ts";
import { fileLocation } from "../../streaming/file-location.ts";
import { becomesGlob } from "../../streaming/sources/moved-name.ts";
import type { Memory, StreamGraph } from "../stream-graph.ts";
import type { StreamNode } from "../stream-node.ts";

/** The parts of a program that give a checkpoint its meaning. Streams are known only by their order. */
export interface Program {
  readonly everyMs: number;
  /** The sources, windows and states. */
  readonly streams: readonly StoredStream[];
}

interface StoredStream {
  /** For example "window of 400 ms, every 100 ms, of stream 0". */
  readonly text: string;
  /** The place that a source reads. undefined: it names none. */
  readonly location?: string | undefined;
  /** That place relative to the checkpoint, which stays the same if both move together. */
  readonly relative?: string | undefined;
}

export function describeProgram(graph: StreamGraph, checkpoint: string): Program {
  const { everyMs, neededMemories } = graph;
  const indexes = new Map([...neededMemories.keys()].map((node, index) => [node, index]));
  const streams = Array.from(neededMemories, ([node, memory]): StoredStream => {
    const origin = `every ${node.slide * everyMs} ms, of stream ${parentsOf(node, indexes).join(" and ")}`;
    switch (memory.kind) {
      case "queue":
        return { text: "queueStream" };
      case "state":
        return { text: `state, ${origin}` };
      case "window":
        return { text: `window of ${memory.shape.length * everyMs} ms, ${origin}` };
      case "source":
        return describeSource(memory, checkpoint);
    }
  });
  return { everyMs, streams };
}

function describeSource({ reader }: Extract<Memory, { kind: "source" }>, checkpoint: string): StoredStream {
  const { location, isReplayable } = reader.source;
  const text = isReplayable ? `${reader.name} with positions` : reader.name;
  if (!isReplayable || location === undefined) return { text };
  // The locations of topics begin with the addresses of their servers, which may change.
  if (typeof location !== "string") return { text, location: String(location.map((one) => path.basename(one)).sort()) };
  return { text, location, relative: path.posix.relative(`/${fileLocation(checkpoint)}`, `/${location}`) };
}

/** Returns the indexes of the nearest sources, windows and states from which a stream is computed. */
function parentsOf(node: StreamNode, indexes: ReadonlyMap<StreamNode, number>): readonly number[] {
  const found: number[] = [];
  const ancestors = new Set(node.parents);
  for (const ancestor of ancestors) {
    const index = indexes.get(ancestor);
    if (index !== undefined) found.push(index);
    else for (const parent of ancestor.parents) ancestors.add(parent);
  }
  return found.sort((left, right) => left - right);
}

/** Throws `schema-mismatch` unless the positions, states and windows of a checkpoint fit a program. */
export function checkProgram(checkpoint: string, stored: Program, program: Program): void {
  const difference = differenceOf(stored, program);
  if (difference === undefined) return;
  throw new DatasetError(
    "schema-mismatch",
    `checkpoint ${checkpoint} belongs to another program: ${difference}; undo the change, or start with another checkpoint directory`,
  );
}

function differenceOf(stored: Program, program: Program): string | undefined {
  if (stored.everyMs !== program.everyMs) return `everyMs was ${stored.everyMs}, and is ${program.everyMs}`;
  for (let index = 0; index < Math.max(stored.streams.length, program.streams.length); index += 1) {
    const before = stored.streams[index];
    const now = program.streams[index];
    if (before !== undefined && before.text === now?.text && readsSamePlace(before, now)) continue;
    return `its stream ${index} was ${textOf(before)}, and is ${textOf(now)}`;
  }
  return undefined;
}

/** True also if the place has moved with the checkpoint, or if a directory has become a glob within it. */
function readsSamePlace(before: StoredStream, now: StoredStream): boolean {
  if (before.location === now.location) return true;
  if (before.relative !== undefined && before.relative === now.relative) return true;
  return before.location !== undefined && becomesGlob({ from: before.location, to: now.location ?? "" });
}

function textOf(stream: StoredStream | undefined): string {
  if (stream === undefined) return "missing";
  return stream.location === undefined ? `"${stream.text}"` : `"${stream.text}" on ${stream.location}`;
}
