import { DatasetError } from "../base/dataset-error.ts";
import { edgePartOperator } from "./edge-part.ts";
import { distanceMaps } from "./distance-maps.ts";
import { unpackColumn } from "./packed-column.ts";
import { buildVertexPart, endpointsOf, vertexBlockOperator } from "./vertex-part.ts";

/** Functions of this folder that RDD steps call in tasks. */
export interface TaskTools {
  readonly edgePartOperator: typeof edgePartOperator;
  readonly endpointsOf: typeof endpointsOf;
  readonly vertexBlockOperator: typeof vertexBlockOperator;
  readonly buildVertexPart: typeof buildVertexPart;
  readonly unpackColumn: typeof unpackColumn;
  readonly distanceMaps: typeof distanceMaps;
  readonly refuseLost: () => never;
}

/**
 * Functions are sent to workers as text, and a worker on another machine cannot import this file by its path. It has loaded the file with
 * the worker module. So the steps find the functions by a registered symbol on the global object.
 */
export function offerTaskTools(): void {
  const tools: TaskTools = {
    edgePartOperator,
    endpointsOf,
    vertexBlockOperator,
    buildVertexPart,
    unpackColumn,
    distanceMaps,
    refuseLost,
  };
  (globalThis as Record<symbol, unknown>)[Symbol.for("tutti.dataset.graph")] = tools;
}

/** Returns a function that finds the tools in a task. It uses nothing of this file, so that it can travel. */
export function toolFinder(): () => TaskTools {
  return () => (globalThis as Record<symbol, unknown>)[Symbol.for("tutti.dataset.graph")] as TaskTools;
}

function refuseLost(): never {
  throw new DatasetError(
    "worker-lost",
    "the graph result is no longer available, because its worker was lost or the graph was closed; run the algorithm again, and save results that you need later",
  );
}
