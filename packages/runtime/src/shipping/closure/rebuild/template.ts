// Functions that a loop creates have the same code, and other values. A thread gets the code once, and the values with
// each call.
import { unflatten, type Flattened } from "../../../codec/flat-values.ts";
import type { ClosureGraph, FunctionNode, GraphNode, NodeId, Slot } from "../graph/graph.ts";

/** By node: the captures of a function of the template, or a node that the template lacks. */
type GraphValues = readonly (readonly Slot[] | GraphNode)[];

/** The values of the last nodes of a template. A flat message delivers them as a list. */
interface PassedValues {
  readonly passed: Flattened | readonly unknown[];
}

export type CapturedValues = GraphValues | PassedValues;

/** More values take less memory and time if they are serialized at once. */
const valueNodesMax = 256;

/** Takes the place of a value, so that all nodes keep their numbers. */
const gap: GraphNode = { kind: "symbol", key: "" };

function isCode(node: GraphNode): boolean {
  if (node.kind !== "function") return node.kind === "import";
  return node.properties.length === 0 && node.prototypeProperties === undefined;
}

/** The bytes of a buffer are not copied yet, and a broadcast must be sent before its function. */
function needsEncoding(node: GraphNode): boolean {
  return node.kind === "broadcast" || (node.kind === "container" && node.body.kind === "buffer");
}

/** Separates the code of a graph from its values. undefined: the graph must be sent whole. */
export function splitGraph(graph: ClosureGraph): { template: ClosureGraph; variables: CapturedValues } | undefined {
  const values = graph.nodes.filter((node) => !isCode(node));
  if (values.length > valueNodesMax || values.some(needsEncoding)) return undefined;
  const nodes = graph.nodes.slice(0, graph.nodes.findLastIndex(isCode) + 1).map((node) => {
    if (!isCode(node)) return gap;
    return node.kind === "function" ? withCaptures(node, []) : node;
  });
  const variables = graph.nodes.map((node) => {
    if (!isCode(node)) return node;
    return node.kind === "function" ? node.captures.map(([, slot]) => slot) : [];
  });
  return { template: { ...graph, nodes }, variables };
}

/** Returns the template of a single function, whose variables `names` are sent as {@link PassedValues}. */
export function withPassedVariables(graph: ClosureGraph, names: readonly string[]): ClosureGraph {
  const isData = ({ kind }: GraphNode): boolean => kind === "container";
  const kept = graph.nodes.slice(1, graph.nodes.findLastIndex((node) => !isData(node)) + 1);
  const root = graph.nodes[0] as FunctionNode;
  const slots = root.captures.map(([name, slot]): Slot =>
    names.includes(name) ? [1 + kept.length + names.indexOf(name)] : slot,
  );
  const others = [...kept.map((node) => (isData(node) ? gap : node)), ...names.map(() => gap)];
  return { ...graph, nodes: [withCaptures(root, slots), ...others] };
}

/** Returns the graph of one call, and the values of the nodes that need not be built. */
export function joinGraph(
  template: ClosureGraph,
  variables: CapturedValues,
): { readonly graph: ClosureGraph; readonly known?: ReadonlyMap<NodeId, unknown> } {
  if ("passed" in variables) {
    const { passed } = variables;
    const values = (Array.isArray(passed) ? passed : unflatten((passed as Flattened).flat)) as readonly unknown[];
    const first = template.nodes.length - values.length;
    return { graph: template, known: new Map(values.map((value, index) => [first + index, value])) };
  }
  const nodes = variables.map((one, id) => {
    if ("kind" in one) return one;
    const node = template.nodes[id]!;
    return node.kind === "function" ? withCaptures(node, one) : node;
  });
  return { graph: { ...template, nodes } };
}

function withCaptures(node: FunctionNode, slots: readonly Slot[]): FunctionNode {
  return { ...node, captures: node.captures.map(([name], index) => [name, slots[index]]) };
}
