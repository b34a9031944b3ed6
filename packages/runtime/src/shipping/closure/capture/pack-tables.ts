// Puts the plain tables of a graph into one piece of V8's format. Detached jobs store the graph. The nodes mean:
//
//     const parts = v8.deserialize(bytes);
//     const users = Reflect.get(parts, 0);
//     const admin = Reflect.get(parts, 1); // an entry of `users` that another variable holds, too
import { Serializer } from "node:v8";
import { deserializeHook, type ClosureGraph, type GraphNode, type NodeId, type Slot } from "../graph/graph.ts";
import type { PlainTables } from "./plain-tables.ts";
import { mentionedBy } from "../graph/slots-of.ts";
import { packOnce } from "../graph/table-snapshot.ts";

/** Returns the node that stands for a table, or for a part of one, until the graph is packed. */
export function tableNode(value: unknown, tables: PlainTables): Extract<GraphNode, { kind: "hooked" }> {
  return { kind: "hooked", of: undefined, data: undefined, valueCount: tables.roots.get(value) ?? 1 };
}

/**
 * Replaces the nodes of all objects within the tables. undefined: the graph must be written without tables. If
 * `onlyRead` returns true, a thread may give the functions the tables of an earlier job.
 */
export function packTables(
  graph: ClosureGraph,
  values: readonly unknown[],
  tables: PlainTables,
  onlyRead: () => boolean,
): ClosureGraph | undefined {
  if (tables.roots.size === 0) return graph;
  const ids = new Set([...values.keys()].filter((id) => tables.has(values[id])));
  if (graph.nodes.some((node, id) => conflicts(node, id, ids))) return undefined;
  // The tables come first, so that the serializer goes no deeper than their search did.
  const parts = [...new Set([...tables.roots.keys(), ...Array.from(ids, (id) => values[id])])];
  const serialize = (): Uint8Array => serializeWithBuffers(parts);
  const packed =
    tables.snapshots.size === tables.roots.size ? packOnce([...tables.snapshots], parts, serialize) : undefined;
  const bytes = packed?.bytes ?? serialize();
  const reuse = packed !== undefined && onlyRead() ? { reuseAs: packed.id } : {};
  const nodes = [...graph.nodes];
  const add = (node: GraphNode): readonly [NodeId] => [nodes.push(node) - 1];
  const hook = add({ kind: "symbol", key: Symbol.keyFor(deserializeHook)! });
  const withHook = (fn: Slot): Slot => add({ kind: "container", body: { kind: "object" }, properties: [[hook, fn]] });

  const buffer = add({ kind: "container", body: { kind: "buffer", bytes }, properties: [] });
  const body = { kind: "view", name: "Uint8Array", buffer, byteOffset: 0, length: bytes.length } as const;
  const view = add({ kind: "container", body, properties: [] });
  const deserialize = add({ kind: "import", module: graph.modules.length, name: "deserialize" });
  const restored = add({ kind: "hooked", of: withHook(deserialize), data: view, ...reuse });
  const get = add({ kind: "intrinsic", path: ["Reflect", "get"] });
  const partAt = withHook(add({ kind: "bound", target: get, receiver: undefined, args: [restored], properties: [] }));

  const positions = new Map(parts.map((part, position) => [part, position]));
  for (const id of ids) nodes[id] = { ...tableNode(values[id], tables), of: partAt, data: positions.get(values[id]) };
  return { ...graph, nodes, modules: [...graph.modules, { specifier: "node:v8", importer: "", load: "import" }] };
}

/** True if a node is an import within a table, or if a reader may need one of its parts before the tables exist. */
function conflicts(node: GraphNode, id: NodeId, packed: ReadonlySet<NodeId>): boolean {
  if (packed.has(id)) return node.kind === "import";
  const isView = node.kind === "container" && node.body.kind === "view";
  const isEarly =
    isView || node.kind === "bound" || node.kind === "hooked" || (node.kind === "function" && node.isClass);
  return isEarly && mentionedBy(node).some((part) => packed.has(part));
}

/** Unlike `v8.serialize`, it keeps the buffers of typed arrays, which several of them may share. */
function serializeWithBuffers(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  const { buffer, byteOffset, length } = serializer.releaseBuffer();
  return new Uint8Array(buffer, byteOffset, length);
}
