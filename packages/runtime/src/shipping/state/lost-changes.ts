// Finds captured objects that functions fill in vain, as in `rows.foreach((row) => bad.push(row))`. Such a write is
// meant for the program, but a thread changes its own copy. An object whose content affects a result or an effect, as
// a memo does, is useful on a thread, too.
import { isNativeText } from "../closure/capture/function-reader.ts";
import type { GraphNode, NodeId } from "../closure/graph/graph.ts";
import { refuse } from "../closure/graph/refusal.ts";
import { holdersOf, idOf, mentionedBy } from "../closure/graph/slots-of.ts";
import { cachedByText } from "../closure/syntax/cached-by-text.ts";
import { functionOf, resultsOf } from "../closure/syntax/syntax-scope.ts";
import { capturedObjectsOf, describeUserFunction, isCopied } from "./captured-objects.ts";
import { contentsOf, isPlain } from "./digest.ts";
import {
  CallTrace,
  derived,
  part,
  syntaxOf,
  unrelated,
  type Invocation,
  type Trace,
  type Variable,
} from "./object-trace.ts";
import type { LiveGraph } from "./reach.ts";

/** An object that needs more calls counts as used. */
const callsMax = 100;

/** A larger object is taken to be like its first values. */
const valuesMax = 1_000;

const plainCall: Invocation = { args: [], isGuarded: false };

/** Throws `cannot-travel` for such a variable. */
export function checkWrites(live: LiveGraph): void {
  for (const { holder, name, id } of capturedObjectsOf(live.graph.nodes)) {
    const subject = mayWrite(holder.source)(name) ? describeUserFunction(holder) : undefined;
    if (subject === undefined || !isFilledInVain(live, id)) continue;
    const finding = `The function writes to the captured object ${name}, which the program would never see`;
    throw refuse("E_WRITE", subject, finding);
  }
}

/** True if the functions change the captured object `id`, also through a local variable or a helper. */
export function isChanged(live: LiveGraph, id: NodeId): boolean {
  const { nodes } = live.graph;
  const isReached = (node: GraphNode): boolean =>
    node.kind === "function" && node.captures.some(([name, slot]) => idOf(slot) === id && mayWrite(node.source)(name));
  if (!nodes.some(isReached)) return false;
  const holders = holdersOf(nodes);
  const leading = new Set(holders[id]);
  for (const one of leading) for (const holder of holders[one]!) leading.add(holder);
  return [...leading].some((one) => {
    // A trace ends at its first use, so each function gets its own.
    const { facts, call } = traceOf(live, new Set([id]), leading);
    call(live.values[one], plainCall);
    return facts.has("written") || facts.has("rearranged");
  });
}

/** Tells from the text alone whether a function writes to a variable, or hands a part of it to other code. */
const mayWrite = cachedByText((text) =>
  cachedByText((name) => {
    const trace: Trace = { facts: new Set(), isPlain: true, call: () => undefined };
    const result = new CallTrace(trace, text, new Map([[name, { value: undefined, relation: part }]])).run(plainCall);
    return result === part || (["written", "rearranged", "passed"] as const).some((fact) => trace.facts.has(fact));
  }),
);

function isFilledInVain(live: LiveGraph, id: NodeId): boolean {
  const { nodes, roots } = live.graph;
  const holders = holdersOf(nodes);
  const parts = new Set([id, ...mentionedBy(nodes[id]!).filter((one) => isCopied(nodes[one]!))]);
  const leading = new Set([...parts].flatMap((one) => holders[one]!).filter((one) => !parts.has(one)));
  // Another object is a second way to it, which the trace does not know.
  if ([...leading].some((one) => nodes[one]!.kind !== "function")) return false;
  for (const one of leading) for (const holder of holders[one]!) leading.add(holder);
  const trace = traceOf(live, parts, leading);
  const { facts } = trace;
  for (const one of leading) {
    const node = nodes[one]!;
    const isRoot = roots.some((root) => idOf(root) === one);
    // Any code may call a function that an object holds.
    if (node.kind !== "function" || (!isRoot && holders[one]!.every((at) => nodes[at]!.kind === "function"))) continue;
    if (trace.call(live.values[one], plainCall) !== unrelated) return false;
    const body = functionOf(syntaxOf(node.source)!)?.body;
    if (body !== undefined && resultsOf(body).length === 0) facts.add("discarded");
  }
  const isPrintedMemo = facts.has("logged") && !facts.has("accumulated");
  const isLoggedOnce = facts.has("guardsLog") && !facts.has("unguarded") && !facts.has("discarded");
  return facts.has("written") && !facts.has("used") && !isPrintedMemo && !isLoggedOnce;
}

/** `leading`: the nodes that reach the `parts` of the object. The first part is the object itself. */
function traceOf({ graph, values }: LiveGraph, parts: ReadonlySet<NodeId>, leading: ReadonlySet<NodeId>): Trace {
  const results = new Map<string, number>();
  const call: Trace["call"] = (fn, invocation) => {
    if (typeof fn !== "function" || trace.facts.has("used")) return undefined;
    const id = values.indexOf(fn);
    const { args, isGuarded, isInner, receiver } = invocation;
    const isRelated = isGuarded || Math.max(receiver?.relation ?? unrelated, ...args) !== unrelated;
    if (!isRelated && !leading.has(id)) return unrelated;
    const node = graph.nodes[id];
    const text = node?.kind === "function" ? node.source : Function.prototype.toString.call(fn);
    const root = isNativeText(text) ? undefined : syntaxOf(text);
    if (root === undefined || (isRelated && functionOf(root) === undefined)) return undefined;
    const key = [id, text, isGuarded, isInner, receiver?.relation, ...args].join();
    if (results.has(key)) return results.get(key);
    if (results.set(key, unrelated).size > callsMax) return void trace.facts.add("used");
    const variables = new Map<string, Variable>(receiver && [["this", receiver]]);
    for (const [name, slot] of node?.kind === "function" ? node.captures : []) {
      const at = idOf(slot) ?? -1;
      const relation = parts.has(at)
        ? part
        : leading.has(at) && graph.nodes[at]!.kind !== "function"
          ? derived
          : unrelated;
      variables.set(name, { value: values[at], relation, leadsThere: relation === unrelated && leading.has(at) });
    }
    // A wrapper of a package, such as that of `mapValues`, only passes the result of the user's function on.
    const isWrapper = node?.kind === "function" && describeUserFunction(node) === undefined;
    const own: Trace = isWrapper ? { ...trace, call: (inner, one) => call(inner, { ...one, isInner: false }) } : trace;
    return results.set(key, new CallTrace(own, text, variables).run(invocation)).get(key);
  };
  const contents = contentsOf(values[[...parts][0]!], valuesMax);
  const isData = (value: unknown): boolean => Object(value) !== value || isPlain(value) || value instanceof Date;
  const trace: Trace = { facts: new Set(), isPlain: contents.every(({ value }) => isData(value)), call };
  return trace;
}
