import { DatasetError } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { findPlan } from "../frame/frame-plan.ts";
import { isNumeric, type DataType } from "../plan/data-type.ts";
import { RddHandle } from "../rdd/rdd-handle.ts";
import type { Rdd } from "../rdd/rdd.ts";
import type { EdgeRow } from "./edge-part.ts";
import type { VertexRow } from "./vertex-part.ts";

/** The rows of a graph, with one type of integers as ids. */
export interface GraphInput {
  readonly edges: Rdd<EdgeRow>;
  readonly vertices: Rdd<VertexRow> | undefined;
  /** True if a column of a frame has bigints as ids. Whole numbers then name the same vertices, as in a join. */
  readonly hasBigIds: boolean;
}

/** Checks the edges and the vertices. Returns the function that reads the types of their ids. */
export function graphInputOf(edgeRows: unknown, vertexRows: unknown): () => Promise<GraphInput> {
  const edges = rowsOf(edgeRows, "edges") as Rdd<EdgeRow>;
  const vertices = vertexRows === undefined ? undefined : (rowsOf(vertexRows, "vertices") as Rdd<VertexRow>);
  return async () => {
    const types = [...(await typesOf(edgeRows, ["source", "target"])), ...(await typesOf(vertexRows, ["id"]))];
    const hasBigIds = types.some(isBig);
    if (!hasBigIds || !types.some((type) => isNumeric(type) && !isBig(type))) return { edges, vertices, hasBigIds };
    const widen = <K>(id: K): K | bigint => (Number.isInteger(id) ? BigInt(id as number) : id);
    return {
      edges: edges.map(({ source, target, value }) => ({ source: widen(source), target: widen(target), value })),
      vertices: vertices?.map(({ id, value }) => ({ id: widen(id), value })),
      hasBigIds,
    };
  };
}

function isBig(type: DataType): boolean {
  return type.kind === "long" && type.asNumber !== true;
}

async function typesOf(rows: unknown, names: readonly string[]): Promise<DataType[]> {
  if (findPlan(rows) === undefined) return [];
  return (await (rows as DataFrame).schema()).filter(({ name }) => names.includes(name)).map(({ type }) => type);
}

function rowsOf(rows: unknown, name: string): Rdd<unknown> {
  const rdd: unknown = rows instanceof RddHandle ? rows : (rows as { readonly rdd?: unknown } | undefined)?.rdd;
  if (rdd instanceof RddHandle) return rdd as unknown as Rdd<unknown>;
  throw new DatasetError("invalid-argument", `createGraph: ${name} must be an RDD or a frame, got ${shorten(rows)}`);
}
